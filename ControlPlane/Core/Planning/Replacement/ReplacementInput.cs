using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning.Replacement;

/// <summary>What a plan that takes all replicas off one node is made from.</summary>
/// <param name="Map">The map in force.</param>
/// <param name="Members">All members, with who is alive.</param>
/// <param name="Leaving">The node whose replicas go.</param>
/// <param name="Cause">Why they go: a dead node, or one that is to be empty.</param>
/// <param name="Why">The same in words, the beginning of each reason: "n3 has been dead for 2 minutes".</param>
internal sealed record ReplacementInput(ShardMap Map, IReadOnlyList<MemberLoad> Members, NodeId Leaving, ReplacementCause Cause, string Why)
{
    /// <summary>Newest scores; null until something was measured: then nobody's load is judged.</summary>
    public ScoreBoard? Scores { get; init; }

    /// <summary>Nodes that take nothing on because they are being emptied themselves.</summary>
    public IReadOnlySet<NodeId> Draining { get; init; } = new HashSet<NodeId>();

    /// <summary>What operators have forbidden.</summary>
    public IReadOnlyList<PlanConstraint> Constraints { get; init; } = [];

    /// <summary>Replicas to which changes under way lead, by shard: these shards are left alone, and the replicas count for who holds the fewest.</summary>
    public IReadOnlyDictionary<ShardId, IReadOnlyList<NodeId>> Changing { get; init; } = new Dictionary<ShardId, IReadOnlyList<NodeId>>();

    /// <summary>Bytes of keys and values of a shard, as far as they were reported.</summary>
    public Func<ShardId, long> BytesOf { get; init; } = _ => 0;
}

/// <summary>A replacement that was looked at and not taken, and why. To: null where it is about the shard itself.</summary>
internal sealed record ReplacementRefusal(ShardId Shard, NodeId From, NodeId? To, string Reason);

/// <summary>The replacements found, with what they would do.</summary>
/// <param name="Replacements">Those with the fewest living replicas first; numbered from 1.</param>
/// <param name="Refusals">Per shard: the other targets, each with what spoke against it.</param>
/// <param name="Nodes">Predicted CPU peak ÷ capacity per member without and with them; NaN where unknown.</param>
internal sealed record ReplacementResult(IReadOnlyList<ReplicaReplacement> Replacements, IReadOnlyList<ReplacementRefusal> Refusals, IReadOnlyList<NodeRatioEffect> Nodes);
