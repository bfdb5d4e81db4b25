using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Platform.Runtime;

/// <summary>Recurring background jobs.</summary>
internal sealed class JobsOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Jobs";

    /// <summary>Model minutes between forecasts.</summary>
    [Range(1.0, 1440)]
    public double ForecastMinutes { get; set; } = 5;

    /// <summary>Minimum real time between forecasts, which matters with a fast clock.</summary>
    [Range(5, 3600)]
    public int ForecastMinSeconds { get; set; } = 15;

    /// <summary>Concurrent jobs.</summary>
    [Range(1, 16)]
    public int Workers { get; set; } = 2;

    /// <summary>Real minutes between deletions of data past its retention.</summary>
    [Range(1, 1440)]
    public int TrimMinutes { get; set; } = 10;
}
