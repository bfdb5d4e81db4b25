using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>Narrows a planner's input to the hot spots and nodes that may be acted on.</summary>
internal static class SearchScope
{
    public static PlanningInput Holding(this PlanningInput input, IEnumerable<CheckedHotSpot> spots) =>
        input with { Held = input.Held.Concat(spots.Select(spot => (spot.Subject.Name, spot.Subject.Resource))).ToHashSet() };

    /// <summary>Nothing leaves these nodes, not even to make room for another's load.</summary>
    public static PlanningInput Restraining(this PlanningInput input, IEnumerable<Restraint> restraints)
    {
        var (map, nodes) = (input.Scores.Map, restraints.Select(restraint => restraint.Node).ToHashSet());
        var alive = Placement.Alive(input.Scores.Members);
        var shards = map.Shards.Where(shard => nodes.Contains(Placement.LeaderOf(shard, alive))).Select(shard => shard.Id).ToHashSet();
        var segments = input.Scores.Segments.Select(score => score.Segment).Where(segment => shards.Contains(map.OwnerOf(segment)));
        return input with
        {
            Pinned = input.Pinned.Concat(segments).ToHashSet(),
            ReplicasChanging = input.ReplicasChanging.Concat(shards).ToHashSet(),
        };
    }

    /// <summary>A primary that a SCAN or the like fills at the moment takes nothing, although its outlook has room.</summary>
    public static PlanningInput SparingBusyTargets(this PlanningInput input)
    {
        var busy =
            from node in input.Scores.Members
            let capacity = node.Member.Capacity.CpuMillicores
            where node.TakesLoad && capacity > 0 && node.PassingMillicores > PlanLimits.Far * capacity
            where node.Use?.CpuMillicores > input.Scores.ComfortZone * capacity
            select node.Member.Id;
        return input with { Excluded = input.Excluded.Concat(busy).ToHashSet() };
    }

    public static bool Offloads(this PlanningInput input, Plan plan, NodeId node)
    {
        var alive = Placement.Alive(input.Scores.Members);
        return plan.Moves.Any(move => input.Scores.Map.Find(move.From) is { } source && Placement.LeaderOf(source, alive) == node)
            || plan.Transfers.Any(transfer => transfer.From == node);
    }
}
