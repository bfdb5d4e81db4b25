namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

/// <summary>What a run cost. The unit is a slow second: one second of a server with one core, at its full capacity.</summary>
/// <param name="Harm">Slow seconds from load and from stalls.</param>
internal readonly record struct ControlScore(double Harm, long Bytes, int Moves)
{
    private const double Comfort = 0.7;

    /// <summary>A second of copying counts as one, and so does each move, which redirects clients and splits a slot range.</summary>
    public double Total => Harm + (Bytes / CopyCost.BytesPerSecond) + Moves;

    /// <summary>Nothing within the comfort zone, quadratic up to the capacity, and at that slope for demand beyond it.</summary>
    public static double HarmOf(double millicores, double capacity)
    {
        var excess = Math.Max(0, (millicores / capacity) - Comfort) / (1 - Comfort);
        return capacity / 1000 * (excess > 1 ? (2 * excess) - 1 : excess * excess);
    }
}

/// <summary>Valkey's costs, as the benchmark real-size measured them.</summary>
internal static class CopyCost
{
    public const double BytesPerSecond = 12e6, SaturatedBytesPerSecond = 5e6;
    public const int BytesPerKey = 535;

    /// <summary>The deletion that one job may add up to.</summary>
    public const double JobDeleteMs = 120;

    /// <summary>The CPU that a job takes on both of its servers.</summary>
    public const double Millicores = 100;

    public static double ForkMs(double serverBytes) => 30 * serverBytes / 1e9;

    public static double DeleteMs(long bytes) => 1.2e-3 * bytes / BytesPerKey;
}
