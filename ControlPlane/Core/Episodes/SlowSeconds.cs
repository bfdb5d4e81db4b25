using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Episodes;

/// <summary>The common unit of harm and of prices: one second of a node at its full CPU capacity.</summary>
internal static class SlowSeconds
{
    /// <summary>The price of any plan, so that a short, mild excess moves nothing.</summary>
    public const double PerPlan = 10;

    /// <summary>The price of copying while all other nodes are full too. It falls to 0 with their excess.</summary>
    public const double InFullCluster = 240;

    /// <summary>The harm per second: none within the comfort zone, quadratic up to 1 at the capacity, and at that slope beyond.</summary>
    public static double Rate(double utilisation, double comfortZone)
    {
        // A very low or high comfort zone still has to mean something.
        var span = Math.Max(PlanLimits.Margin / 2, Math.Min(1 - comfortZone, comfortZone / 2));
        var excess = utilisation > comfortZone ? (utilisation - comfortZone) / span : 0;
        return excess > 1 ? (2 * excess) - 1 : excess * excess;
    }

    /// <summary>One for each action, which redirects clients, and one for each second of copying or of a stall.</summary>
    public static double Of(Plan plan, IReadOnlyDictionary<SegmentId, MoveStall> stalls, PlanningOptions options) =>
        plan.ActionCount + plan.Moves.Sum(move =>
            (move.Bytes / options.CopyBytesPerSecond) + (stalls.GetValueOrDefault(move.Segment)?.DeleteMs / 1000 ?? 0));
}
