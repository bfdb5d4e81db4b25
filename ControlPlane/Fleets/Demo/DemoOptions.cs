using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>The load that --demo generates.</summary>
internal sealed class DemoOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Demo";

    /// <summary>CPU capacity of a demo primary.</summary>
    public const int ValkeyNodeMillicores = 125;

    /// <summary>CPU capacity of a demo node. It is small, so that a laptop can overload one.</summary>
    public const int NodeMillicores = 115;

    /// <summary>Fewer segments than usual make the first forecast quick.</summary>
    public const int Segments = 256;

    /// <summary>Random seed.</summary>
    public int Seed { get; set; } = 1;

    /// <summary>Model days of generated history. Each day delays the first plan by about a second.</summary>
    [Range(1, 28)]
    public int Days { get; set; } = 8;

    /// <summary>Cap on the request rate of the background load, which covers all segments.</summary>
    [Range(1.0, 10_000)]
    public double BaseOpsPerSecond { get; set; } = 10_000;

    /// <summary>Mean CPU of the background load, over all leaders.</summary>
    [Range(1.0, 10_000)]
    public double BaseMillicores { get; set; } = 54;

    /// <summary>Peak CPU of the hot segments, over all leaders.</summary>
    [Range(1.0, 10_000)]
    public double BandMillicores { get; set; } = 115;

    /// <summary>Cap on the request rate of the hot segments.</summary>
    [Range(1.0, 50_000)]
    public double MaxBandOpsPerSecond { get; set; } = 30_000;

    /// <summary>Share of writes.</summary>
    [Range(0.0, 1)]
    public double WriteShare { get; set; } = 0.002;

    /// <summary>String keys per segment. Each segment also has a bitmap of 64 KiB.</summary>
    [Range(1, 10_000)]
    public int KeysPerSegment { get; set; } = 20;

    /// <summary>Size of a value.</summary>
    [Range(1, 65_536)]
    public int ValueBytes { get; set; } = 100;

    /// <summary>Requests in flight. Further ones are skipped.</summary>
    [Range(1, 10_000)]
    public int MaxInFlight { get; set; } = 2048;

    /// <summary>Share of the hot load that goes to all other segments.</summary>
    [Range(0.0, 1)]
    public double HeatElsewhere { get; set; } = 0.02;

    /// <summary>Share of requests that form co-access patterns.</summary>
    [Range(0.0, 1)]
    public double BasketShare { get; set; } = 0.02;

    /// <summary>Real seconds over which the cost of a request is measured before the history is generated.</summary>
    [Range(1, 60)]
    public int MeasureSeconds { get; set; } = 4;

    /// <summary>The client password that the local nodes inherit; null if they have none.</summary>
    internal string? Password { get; set; }
}
