using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Sharding.WhatIf;

/// <summary>What-if replays.</summary>
internal sealed class WhatIfOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "WhatIf";

    /// <summary>Queued replays.</summary>
    [Range(1, 100)]
    public int MaxWaiting { get; set; } = 8;

    /// <summary>Replays that are retained.</summary>
    [Range(1, 1000)]
    public int MaxKept { get; set; } = 20;

    /// <summary>Interval between forecasts within a replay. Shorter intervals make a replay slower.</summary>
    [Range(5, 1440)]
    public int ForecastMinutes { get; set; } = 60;

    /// <summary>Series that a replay forecasts. Beyond that, the lightest segments are pooled.</summary>
    [Range(2, 16_384)]
    public int MaxSeries { get; set; } = 192;

    /// <summary>Service time of a request in the latency model, above 0.</summary>
    [Range(0, double.PositiveInfinity, MinimumIsExclusive = true)]
    public double ServiceMs { get; set; } = 0.2;

    /// <summary>Target for p99 latency.</summary>
    public double TargetMs { get; set; } = 5;

    /// <summary>Assumed CPU cost of copying.</summary>
    [Range(0, double.PositiveInfinity)]
    public double CopyMillisecondsPerMegabyte { get; set; } = 4;

    /// <summary>All that is wrong with these options, one sentence each.</summary>
    public IEnumerable<string> Problems()
    {
        if (!(TargetMs > Math.Log(100) * ServiceMs))
        {
            yield return $"WhatIf:TargetMs {TargetMs} must be above {Math.Log(100) * ServiceMs:0.###}, the p99 of an idle server.";
        }
    }
}
