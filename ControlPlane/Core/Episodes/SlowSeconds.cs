using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.ControlPlane.Core.Episodes;

/// <summary>The common unit of harm and of prices: one second of a node at its full CPU capacity.</summary>
internal static class SlowSeconds
{
    /// <summary>Less harm than this is noise around a limit.</summary>
    public const double Felt = 10;

    /// <summary>The harm per second: none within the comfort zone, quadratic up to 1 at the capacity, and at that slope beyond.</summary>
    public static double Rate(double utilisation, double comfortZone)
    {
        var excess = utilisation > comfortZone ? (utilisation - comfortZone) / Span(comfortZone) : 0;
        return excess > 1 ? (2 * excess) - 1 : excess * excess;
    }

    /// <summary>The excess at which the rate is 1. A very low or high comfort zone still has to mean something.</summary>
    public static double Span(double comfortZone) => Math.Max(PlanLimits.Margin / 2, Math.Min(1 - comfortZone, comfortZone / 2));
}
