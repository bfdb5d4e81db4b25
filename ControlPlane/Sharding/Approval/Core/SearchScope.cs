using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>Narrows a planner's input to the hot spots and nodes that may be acted on.</summary>
internal static class SearchScope
{
    /// <summary>
    /// The nodes that a plan is offloading, or on which it may be missing its promise. Their next plan needs a new measurement.
    /// </summary>
    public static List<NodeId> Settling(PlanFacts facts)
    {
        // A restraint begins only with the first move.
        var starting = facts.Open.Where(open => open is { State: PlanState.Approved or PlanState.Running }
            && open.Plan.Kind is Planner.Predictive or Planner.Reactive && facts.Input.Now - open.Plan.MadeAt < LoadWindow.DefaultLasting);
        var offloaded = facts.Input.Scores.Members.Where(node => facts.Episodes.Of(node.Member.Name) is { IsOver: true })
            .Select(node => node.Member.Id).Where(node => starting.Any(open => facts.Input.Offloads(open.Plan, node)));
        return [.. facts.Restraints.Where(restraint => !restraint.IsMiss).Select(restraint => restraint.Node).Union(offloaded)];
    }

    /// <summary>A plan for the subjects whose overload is measured now; null if there are none.</summary>
    public static PlanningInput? ForOverloadedNow(this PlanningInput input)
    {
        var over = input.Episodes?.Open.Where(episode => episode.IsOver).Select(episode => episode.Subject).ToHashSet();
        return over is { Count: > 0 } ? input with { Sources = over } : null;
    }

    /// <summary>Nothing leaves these nodes, not even to make room for another's load.</summary>
    public static PlanningInput Restraining(this PlanningInput input, IEnumerable<NodeId> restrained)
    {
        var (map, nodes) = (input.Scores.Map, restrained.ToHashSet());
        var alive = Placement.Alive(input.Scores.Members);
        var shards = map.Shards.Where(shard => nodes.Contains(Placement.LeaderOf(shard, alive))).Select(shard => shard.Id).ToHashSet();
        var segments = input.Scores.Segments.Select(score => score.Segment).Where(segment => shards.Contains(map.OwnerOf(segment)));
        return input with
        {
            Pinned = input.Pinned.Concat(segments).ToHashSet(),
            ReplicasChanging = input.ReplicasChanging.Concat(shards).ToHashSet(),
        };
    }

    public static bool Offloads(this PlanningInput input, Plan plan, NodeId node)
    {
        var alive = Placement.Alive(input.Scores.Members);
        return plan.Moves.Any(move => input.Scores.Map.Find(move.From) is { } source && Placement.LeaderOf(source, alive) == node)
            || plan.Transfers.Any(transfer => transfer.From == node);
    }
}
