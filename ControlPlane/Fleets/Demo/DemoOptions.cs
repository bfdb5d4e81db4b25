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

    /// <summary>Model days of generated history, 1..28. Each day delays the first plan by about a second.</summary>
    public int Days { get; set; } = 8;

    /// <summary>Cap on the request rate of the background load, which covers all segments, 1..10000.</summary>
    public double BaseOpsPerSecond { get; set; } = 10_000;

    /// <summary>Mean CPU of the background load, over all leaders, 1..10000.</summary>
    public double BaseMillicores { get; set; } = 54;

    /// <summary>Peak CPU of the hot segments, over all leaders, 1..10000.</summary>
    public double BandMillicores { get; set; } = 115;

    /// <summary>Cap on the request rate of the hot segments, 1..50000.</summary>
    public double MaxBandOpsPerSecond { get; set; } = 30_000;

    /// <summary>Share of writes, 0..1.</summary>
    public double WriteShare { get; set; } = 0.002;

    /// <summary>String keys per segment, 1..10000. Each segment also has a bitmap of 64 KiB.</summary>
    public int KeysPerSegment { get; set; } = 20;

    /// <summary>Size of a value, 1..65536.</summary>
    public int ValueBytes { get; set; } = 100;

    /// <summary>Requests in flight, 1..10000. Further ones are skipped.</summary>
    public int MaxInFlight { get; set; } = 2048;

    /// <summary>Share of the hot load that goes to all other segments, 0..1.</summary>
    public double HeatElsewhere { get; set; } = 0.02;

    /// <summary>Share of requests that form co-access patterns, 0..1.</summary>
    public double BasketShare { get; set; } = 0.02;

    /// <summary>Real seconds over which the cost of a request is measured before the history is generated, 1..60.</summary>
    public int MeasureSeconds { get; set; } = 4;

    /// <summary>All that is wrong with these options, one sentence each.</summary>
    public IEnumerable<string> Problems()
    {
        if (Days is < 1 or > 28)
        {
            yield return $"Demo:Days {Days} is outside 1..28.";
        }

        if (BaseOpsPerSecond is not (>= 1 and <= 10_000))
        {
            yield return $"Demo:BaseOpsPerSecond {BaseOpsPerSecond} is outside 1..10000.";
        }

        if (BaseMillicores is not (>= 1 and <= 10_000))
        {
            yield return $"Demo:BaseMillicores {BaseMillicores} is outside 1..10000.";
        }

        if (BandMillicores is not (>= 1 and <= 10_000))
        {
            yield return $"Demo:BandMillicores {BandMillicores} is outside 1..10000.";
        }

        if (MaxBandOpsPerSecond is not (>= 1 and <= 50_000))
        {
            yield return $"Demo:MaxBandOpsPerSecond {MaxBandOpsPerSecond} is outside 1..50000.";
        }

        if (WriteShare is not (>= 0 and <= 1))
        {
            yield return $"Demo:WriteShare {WriteShare} is outside 0..1.";
        }

        if (KeysPerSegment is < 1 or > 10_000)
        {
            yield return $"Demo:KeysPerSegment {KeysPerSegment} is outside 1..10000.";
        }

        if (ValueBytes is < 1 or > 65_536)
        {
            yield return $"Demo:ValueBytes {ValueBytes} is outside 1..65536.";
        }

        if (MaxInFlight is < 1 or > 10_000)
        {
            yield return $"Demo:MaxInFlight {MaxInFlight} is outside 1..10000.";
        }

        if (HeatElsewhere is not (>= 0 and <= 1))
        {
            yield return $"Demo:HeatElsewhere {HeatElsewhere} is outside 0..1.";
        }

        if (BasketShare is not (>= 0 and <= 1))
        {
            yield return $"Demo:BasketShare {BasketShare} is outside 0..1.";
        }

        if (MeasureSeconds is < 1 or > 60)
        {
            yield return $"Demo:MeasureSeconds {MeasureSeconds} is outside 1..60.";
        }
    }
}
