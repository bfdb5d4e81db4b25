using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>Keeps the limits by which our nodes accept a move in step with those by which it was planned.</summary>
internal static class NodeLimits
{
    public static TargetLimits For(Move move, FleetState state, double comfortZone)
    {
        var isCache = state.Find(state.LeaderOf(move.To)) is { Evicts: true };
        return new TargetLimits(comfortZone, isCache ? null : Math.Max(comfortZone, PlanLimits.Full));
    }

    /// <summary>Says that the meta leader has a limit of its own, and how to lift it; null if it follows the control plane.</summary>
    public static string? OwnLimit(FleetState state) => state.Find(state.MetaLeader) is { OwnComfortPercent: > 0 } leader
        ? $"The meta leader {leader.Member.Name} applies its own limit to a move's target. "
            + "Finish upgrading the nodes, and run them without --comfort-percent."
        : null;

    /// <summary>Warns if the meta leader's own limit is lower than what a plan needs.</summary>
    public static IEnumerable<string> Warnings(Plan plan, IReadOnlyList<NodeFinding> effects, FleetState state)
    {
        if (state.Find(state.MetaLeader) is not { OwnComfortPercent: > 0 and var percent })
        {
            return [];
        }

        var targets = plan.Moves.Where(move => state.LeaderOf(move.From) != state.LeaderOf(move.To))
            .Select(move => state.LeaderOf(move.To).ToString()).ToHashSet();
        return effects.Any(node => targets.Contains(node.Node) && 100 * node.After > percent)
            ? [$"The nodes may refuse this plan, since a target exceeds {percent} % of its CPU. {OwnLimit(state)}"]
            : [];
    }
}
