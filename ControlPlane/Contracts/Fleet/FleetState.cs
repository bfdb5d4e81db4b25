using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>The cluster at one moment. Immutable.</summary>
/// <param name="ClusterId">Empty until a cluster was seen.</param>
/// <param name="Nodes">Members, ascending by name.</param>
/// <param name="MetaLeader">The absent node where none is known.</param>
/// <param name="Migrations">Migrations that the cluster still knows, ended ones too, ascending by id.</param>
/// <param name="AnsweredAt">When a node last answered or reported, real time; null before the first.</param>
internal sealed record FleetState(
    string ClusterId, ShardMap Map, IReadOnlyList<FleetNode> Nodes, MigrationLimits Limits, bool Halted, string HaltedBy, NodeId MetaLeader,
    IReadOnlyList<MigrationStatus> Migrations, DateTimeOffset? AnsweredAt)
{
    /// <summary>Before anything was heard.</summary>
    public static readonly FleetState Unknown = new("", ShardMap.Empty, [], MigrationLimits.Default, false, "", default, [], null);

    /// <summary>When moves were halted, real time; null while they are not.</summary>
    public DateTimeOffset? HaltedAt { get; init; }

    // Found out once for each list of nodes, which is immutable: every page asks for the leader of every shard.
    private static readonly ConditionalWeakTable<IReadOnlyList<FleetNode>, Dictionary<ShardId, NodeId>> Leaders = new();

    /// <summary>Nodes that hold a replica of the meta group, ascending; empty while unknown.</summary>
    public IReadOnlyList<NodeId> MetaReplicas { get; init; } = [];

    /// <summary>Members that are being emptied, ascending.</summary>
    public IReadOnlyList<NodeId> Draining { get; init; } = [];

    /// <summary>Shards that go with the node that leads them as soon as they own nothing, ascending.</summary>
    public IReadOnlyList<ShardId> Retiring { get; init; } = [];

    /// <summary>Changes of replicas that the cluster still knows, ended ones too, newest first.</summary>
    public IReadOnlyList<ReplicaChangeStatus> ReplicaChanges { get; init; } = [];

    /// <summary>Nodes that gossip knows and the member list does not, ascending by name.</summary>
    public IReadOnlyList<Stranger> Strangers { get; init; } = [];

    /// <summary>What is known of the replicas' equality.</summary>
    public FleetIntegrity Integrity { get; init; } = FleetIntegrity.Unknown;

    /// <summary>The fleet's own grouping of slots into segments; null where segments are equal runs of slots.</summary>
    public SlotLayout? OwnLayout { get; init; }

    /// <summary>The slots of each segment. Only valid once the map has segments.</summary>
    public SlotLayout Layout => OwnLayout ?? SlotLayout.Even(Map.SegmentCount);

    /// <summary>Why plans are advice that an operator carries out with other tools; null if the fleet executes them.</summary>
    public string? AdviceOnly { get; init; }

    /// <summary>Why some primary cannot give slots away, so that no new primary could be filled evenly; otherwise null.</summary>
    public string? BlockedSource { get; init; }

    /// <summary>Only the flag --allow-moves keeps plans from running.</summary>
    public bool NeedsAllowMoves { get; init; }

    /// <summary>A Valkey or Redis Cluster shows a migration by any tool, or a slot without an owner.</summary>
    public bool IsResharding { get; init; }

    /// <summary>Why the load of some segments is estimated from their node's; null if all of it is measured.</summary>
    public string? LoadEstimated { get; init; }

    /// <summary>Problems that only the fleet can see.</summary>
    public IReadOnlyList<FleetAlert> Alerts { get; init; } = [];

    /// <summary>Hot keys from the servers' own tracking, hottest first; null if no server offers that.</summary>
    public IReadOnlyList<ServerHotKey>? HotKeys { get; init; }

    /// <summary>What moving each segment would cost its source. Empty for our nodes; a segment of unknown size is missing.</summary>
    public IReadOnlyDictionary<SegmentId, MoveStall> Stalls { get; init; } = ImmutableDictionary<SegmentId, MoveStall>.Empty;

    /// <summary>Why the engine's checks would refuse to move a segment to a shard.</summary>
    public IReadOnlyDictionary<(SegmentId Segment, ShardId To), string> RefusedTargets { get; init; } =
        ImmutableDictionary<(SegmentId, ShardId), string>.Empty;

    /// <summary>The bytes per second at which each Valkey or Redis primary is expected to copy.</summary>
    public IReadOnlyDictionary<ShardId, double> CopyRates { get; init; } = ImmutableDictionary<ShardId, double>.Empty;

    /// <summary>Set only while the meta group's leader cannot be reached.</summary>
    public MigrationGossip? MigrationGossip { get; init; }

    /// <summary>The CPU capacity of the largest node in millicores; NaN without a node.</summary>
    public double LargestCpu => Nodes.Max(node => (double?)node.Member.Capacity.CpuMillicores) ?? double.NaN;

    /// <summary>The node, or null when it is no member.</summary>
    public FleetNode? Find(NodeId node) => Nodes.FirstOrDefault(n => n.Id == node);

    /// <summary>The node that leads a shard now; its preferred leader where no node says that it leads; the absent node for an unknown shard.</summary>
    public NodeId LeaderOf(ShardId shard) => ClaimedLeaderOf(shard) ?? Map.Find(shard)?.PreferredLeader ?? default;

    /// <summary>The serving node that says that it leads a shard, the newest term where several do; null where none does.</summary>
    public NodeId? ClaimedLeaderOf(ShardId shard) => Leaders.GetValue(Nodes, LeadersIn).TryGetValue(shard, out var leader) ? leader : null;

    /// <summary>
    /// The leader to show to users: unlike <see cref="LeaderOf"/>, never a node that is down or that reports another role.
    /// The absent node where there is none.
    /// </summary>
    public NodeId ActingLeaderOf(ShardId shard) =>
        Find(LeaderOf(shard)) is { Health: NodeHealth.Alive } node && (ClaimedLeaderOf(shard) is not null || node.Replicas.All(r => r.Shard != shard)) ? node.Id : default;

    /// <summary>The meta group's leader, if it and a majority of the group are up; otherwise null.</summary>
    public FleetNode? ActingMetaLeader =>
        Find(MetaLeader) is { Health: NodeHealth.Alive } leader && 2 * MetaReplicas.Count(n => Find(n)?.Health != NodeHealth.Alive) < Math.Max(1, MetaReplicas.Count) ? leader : null;

    private static Dictionary<ShardId, NodeId> LeadersIn(IReadOnlyList<FleetNode> nodes)
    {
        var found = new Dictionary<ShardId, (NodeId Node, ulong Term)>();
        foreach (var node in nodes.Where(n => n.IsServing))
        {
            foreach (var replica in node.Replicas.Where(FleetNode.Leads))
            {
                if (!found.TryGetValue(replica.Shard, out var best) || replica.Term >= best.Term)
                {
                    found[replica.Shard] = (node.Id, replica.Term);
                }
            }
        }

        return found.ToDictionary(f => f.Key, f => f.Value.Node);
    }
}

/// <summary>A member at one moment.</summary>
/// <param name="RoundTripMicros">Measured round trips to other members, microseconds, by their id.</param>
/// <param name="HeardAt">When the node last answered or reported, real time.</param>
internal sealed record FleetNode(
    Member Member, NodeHealth Health, NodeUse Use, long ConnectedClients, string Version, IReadOnlyList<ReplicaStatus> Replicas,
    IReadOnlyDictionary<NodeId, int> RoundTripMicros, DateTimeOffset? HeardAt)
{
    /// <summary>Whether a replica says that it leads its shard.</summary>
    public static bool Leads(ReplicaStatus replica) => replica.Role == ReplicaRole.Leader;

    /// <summary>The member's id.</summary>
    public NodeId Id => Member.Id;

    /// <summary>The node's 40-digit id in a Valkey or Redis Cluster; empty for our nodes.</summary>
    public string ServerId { get; init; } = "";

    /// <summary>Changes with each start; empty while it is unknown.</summary>
    public string RunId { get; init; } = "";

    /// <summary>Every "host:port" under which a Valkey or Redis server is announced or reached.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>Null for a simulated node, and where <see cref="NoAccount"/> says why.</summary>
    public ServerAccount? Account { get; init; }

    public string? NoAccount { get; init; }

    /// <summary>Null without an account, and while a server is down or loading.</summary>
    public ServerVitals? Vitals { get; init; }

    /// <summary>The machine on which it runs, as far as that is known.</summary>
    public string Host => Account?.Host ?? Member.Addresses.Host;

    /// <summary>A server without maxmemory or a stated limit. Its capacity is then only an upper bound.</summary>
    public bool LacksMemoryLimit { get; init; }

    /// <summary>Null for our nodes.</summary>
    public ClientState? ClientState { get; init; }

    /// <summary>A Valkey or Redis server that is configured with I/O threads.</summary>
    public bool HasIoThreads { get; init; }

    /// <summary>What gossip says of it at the nodes that answer, itself included.</summary>
    public IReadOnlyList<MemberOpinion> Opinions { get; init; } = [];

    /// <summary>What the node last reported as needing an operator.</summary>
    public IReadOnlyList<NodeProblem> Problems { get; init; } = [];

    /// <summary>It answers polls with an error, which <see cref="Problems"/> explains.</summary>
    public bool RefusesPolls { get; init; }

    /// <summary>It responds, if only with an error.</summary>
    public bool IsRunning => Health == NodeHealth.Alive || RefusesPolls;

    /// <summary>The bytes that one plan may make it evict; 0 if the operator has not allowed that.</summary>
    public long MayEvictBytes { get; init; }

    /// <summary>The capacity without the measured limits that <see cref="Member"/> includes; null if there are none.</summary>
    public NodeCapacity? ConfiguredCapacity { get; init; }

    /// <summary>Which limits were measured, in words; null if none.</summary>
    public string? CapacityNote { get; init; }

    /// <summary>The server evicts keys at its memory limit by design, so being full is not an overload.</summary>
    public bool Evicts { get; init; }

    /// <summary>The utilisation above which it refuses moves as the meta leader, whatever the control plane allows; 0 for none.</summary>
    public int OwnComfortPercent { get; init; }

    /// <summary>Whether the node can be asked for something.</summary>
    public bool IsServing => Health is NodeHealth.Alive or NodeHealth.Suspect;
}

/// <summary>What one node's gossip says of another.</summary>
/// <param name="State">Unknown for a member that has left.</param>
/// <param name="Incarnation">By which the member last refuted a suspicion.</param>
internal readonly record struct MemberOpinion(NodeId By, NodeHealth State, ulong Incarnation);

/// <summary>A reachable node that is no member.</summary>
/// <param name="KnowsMap">It has the cluster's map: it was a member and left. Else it waits to be taken in.</param>
internal sealed record Stranger(NodeId Id, string Name, bool KnowsMap);
