using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>Everything that a manual move is judged by.</summary>
internal sealed record ManualFacts(FleetState Cluster, PlanningInput Input, ClusterTerms Terms)
{
    /// <summary>The id of the approved plan that will move a segment.</summary>
    public ILookup<SegmentId, string> Planned { get; init; } = Array.Empty<string>().ToLookup(_ => default(SegmentId));

    /// <summary>Why the engine's own checks refuse a move from one shard to another, with the remedy; null if they do not.</summary>
    public Func<ShardId, ShardId, string?> EngineRefusal { get; init; } = static (_, _) => null;
}

/// <summary>
/// What refuses a manual move: a risk to the data, or a constraint. Load and cooldowns never do, because the operator may know better.
/// Each check returns the refusal with its remedy, or null.
/// </summary>
internal sealed class ManualRules(ManualFacts facts)
{
    private readonly FleetState cluster = facts.Cluster;
    private readonly ClusterTerms terms = facts.Terms;
    private readonly ShardMap map = facts.Input.Scores.Map;
    private readonly PlanConstraints constraints = new(facts.Input.Constraints);
    private readonly Dictionary<ShardId, int> zones = facts.Input.Scores.Map.Shards.Select(shard => shard.Id)
        .Zip(Placement.Zones(facts.Input.Scores.Map, facts.Input.Scores.Members)).ToDictionary();

    /// <summary>Why a segment cannot move to any target.</summary>
    public Outcome? WhyStays(SegmentId segment)
    {
        Outcome Refuse(string code, string why) => new(code, $"{Show.Sentence(terms.Segment(segment.Value))} cannot move: {why}");

        if (constraints.WhyPinned(segment) is { } pinned)
        {
            return Refuse("pinned", $"{pinned}. Remove or disable that constraint first.");
        }

        if (cluster.Migrations.LastOrDefault(m => m.Segment == segment && !m.Phase.IsEnded() && m.RetriedBy == 0) is { } migration)
        {
            return Refuse("moving", migration.Phase.IsRetained()
                ? $"migration {migration.Id} is in its rollback window. Roll it back, end its window on the Migrations page, or wait."
                : $"migration {migration.Id} to {terms.Shard(migration.To)} is in progress. Wait for it, or cancel it.");
        }

        if (facts.Planned[segment].FirstOrDefault() is { } plan)
        {
            return Refuse("moving", $"plan {plan[..4]} is approved to move the same data. Wait for it, or reject or stop it.");
        }

        if (cluster.Stalls.GetValueOrDefault(segment)?.WhyRefused() is { } stall)
        {
            return Refuse("unsafe", $"{stall}.");
        }

        return WhyDown(map.OwnerOf(segment)) is { } down ? Refuse("source-down", $"{down}. Restore the source first.") : null;
    }

    /// <summary>Why the one target of a plan's moves cannot take them.</summary>
    public Outcome? WhyNot(Plan plan)
    {
        var target = plan.Moves[0].To;
        if (WhyDown(target) is { } down)
        {
            return new Outcome("target-down", $"The target {down}. Restore it, or choose another target.");
        }

        if (ReplicasOf(target).Find(node => cluster.Draining.Contains(node.Id)) is { } draining)
        {
            return Draining(terms.HasPrimaries ? draining.Member.Name : $"{target} has a replica on {draining.Member.Name}, which");
        }

        if (plan.Moves.SelectMany(move => PlanPreconditionCheck.Forbidden(plan, move.Number, map, constraints)).FirstOrDefault() is { } no)
        {
            var named = cluster.Nodes.Aggregate(no, (text, node) => text.Replace($"{node.Id}", node.Member.Name, StringComparison.Ordinal));
            return new Outcome("constraint", $"{Show.Sentence(named)}. Change the selection, the target or that constraint.");
        }

        if (facts.Input.LeadersStay && PlanSlots.LastSlots(plan, cluster).FirstOrDefault() is { } last)
        {
            return new Outcome("unsafe", $"{Show.Sentence(last)}.");
        }

        var risk = plan.Moves.Select(move => move.From).Distinct()
            .Select(source => WhyLessRedundant(source, target) ?? facts.EngineRefusal(source, target))
            .Concat(plan.Moves.Select(move => facts.Input.RefusedTargets.GetValueOrDefault((move.Segment, target))))
            .FirstOrDefault(why => why is not null) ?? WhyNoMemory(plan, target);
        return risk is null ? null : new Outcome("unsafe", risk);
    }

    /// <summary>Why a node that was named as the target cannot be one.</summary>
    public Outcome? WhyNot(FleetNode node)
    {
        if (!node.IsServing)
        {
            return new Outcome("target-down", $"The target {node.Member.Name} is down. Restore it, or choose another target.");
        }

        return cluster.Draining.Contains(node.Id) ? Draining(node.Member.Name) : null;
    }

    private static Outcome Draining(string subject) =>
        new("target-draining", $"The target {subject} is draining. Cancel the drain, or choose another target.");

    private List<FleetNode> ReplicasOf(ShardId shard) => [.. (map.Find(shard)?.Replicas ?? []).Select(cluster.Find).OfType<FleetNode>()];

    private int CopiesOf(ShardId shard) => ReplicasOf(shard).Count(node => node.IsServing);

    private string? WhyDown(ShardId shard)
    {
        if (map.Find(shard) is not { } info)
        {
            return $"{shard} is not in the cluster";
        }

        if (facts.Input.LeadersStay)
        {
            return cluster.Find(cluster.LeaderOf(shard)) is { IsServing: true } ? null : $"{terms.Shard(shard)} is down";
        }

        return 2 * CopiesOf(shard) > info.Replicas.Length ? null : $"{shard} has {CopiesOf(shard)} of {info.Replicas.Length} replicas up";
    }

    private string? WhyLessRedundant(ShardId source, ShardId target)
    {
        if (CopiesOf(target) < CopiesOf(source))
        {
            return $"The data would have fewer live copies: {CopiesOf(target)} on {terms.Shard(target)}, against {CopiesOf(source)} on "
                + $"{terms.Shard(source)}. Add or restore the target's replicas, or choose another target.";
        }

        if (zones[target] < zones.GetValueOrDefault(source))
        {
            return $"The data would span fewer failure zones: {zones[target]} on {terms.Shard(target)}, against {zones[source]} on "
                + $"{terms.Shard(source)}. Spread the target's replicas, or choose another target.";
        }

        return null;
    }

    // The sizes are the present ones, since a scheduled plan's data may have grown. What other moves bring counts too.
    private string? WhyNoMemory(Plan plan, ShardId target)
    {
        var input = facts.Input;
        var needed = plan.Moves.Sum(move => input.SegmentBytes[move.Segment.Value]);
        foreach (var node in ReplicasOf(target))
        {
            var incoming = input.UnderWay.Where(move => !move.HasArrived && map.Find(move.To)?.Replicas.Contains(node.Id) == true)
                .Sum(move => input.SegmentBytes[move.Segment.Value]);
            if (input.Scores.Nodes.FirstOrDefault(score => score.Node == node.Id)?.MemoryHeadroomBytes - incoming is { } free
                && needed > free)
            {
                var evict = node.Evicts && input.LeadersStay ? "let it evict more with --allow-eviction, " : "";
                return $"{node.Member.Name} has {Words.Bytes((long)Math.Max(0, free))} of memory left for moves, and the move "
                    + $"needs {Words.Bytes(needed)}. Raise its memory limit, {evict}move less, or choose another target.";
            }
        }

        return null;
    }
}
