using System.Collections.Frozen;
using ShardConsole.NodeAgent.Membership;
using ShardConsole.NodeAgent.Membership.Core;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// The cluster as this node knows it: the newest map and member list that it has applied (as voter of the meta group) or fetched, and the
/// replicas it hosts. Immutable snapshots swapped whole; safe for concurrent use.
/// </summary>
internal sealed class ClusterKnowledge(NodeId self, IMembership membership) : INodeView
{
    private readonly Lock gate = new();
    private volatile Known known = Known.Nothing;
    private volatile Hosted hosted = Hosted.Nothing;
    private volatile TaskCompletionSource change = NewChange();
    private volatile Located? located;
    private PeerHub? hub;

    /// <inheritdoc/>
    public NodeId Self => self;

    /// <inheritdoc/>
    public ShardMap Map => known.Map;

    /// <inheritdoc/>
    public IReadOnlyDictionary<NodeId, Member> Members => Locate().Members;

    /// <summary>All that is known; null before the cluster is founded. MetaLeader in it is empty: ask <see cref="MetaLeader"/>.</summary>
    public ClusterState? State => Locate().State;

    /// <summary>Digest of the map.</summary>
    public ulong MapDigest => known.Digest;

    /// <summary>Leader of the meta group as far as this node knows, with its term.</summary>
    public (NodeId Node, ulong Term) MetaLeader => hosted.Meta?.Leader is { IsNone: false } leader
        ? (leader, hosted.Meta.Term)
        : membership.View.MetaLeader() ?? default;

    /// <inheritdoc/>
    public ulong MetaTerm => hosted.Meta?.Term ?? MetaLeader.Term;

    /// <inheritdoc/>
    public IReadOnlyList<IShardReplica> Replicas => hosted.Shards.Values;

    /// <inheritdoc/>
    public int CommandLevel => known.State?.CommandLevel ?? 1;

    /// <inheritdoc/>
    public int CutOverLimitMs => (known.State?.Limits ?? MigrationLimits.Default).CutOverLimitMs;

    /// <inheritdoc/>
    public Task NextChange => change.Task;

    /// <inheritdoc/>
    public IReadOnlyList<(NodeId Node, long SendBufferBytes, long ConnectedSinceMs)> Links =>
        [.. (hub?.Links ?? []).Where(l => l.Link.ConnectedSinceMs != 0).Select(l => (l.Peer, l.Link.QueuedBytes, l.Link.ConnectedSinceMs))];

    /// <summary>A member's name, or the id of a node that is not a member.</summary>
    public string NameOf(NodeId node) => Members.GetValueOrDefault(node)?.Name ?? node.ToString();

    /// <summary>Gives the links to peers; once, at the start.</summary>
    public void Use(PeerHub peers) => hub = peers;

    /// <inheritdoc/>
    public bool IsAlive(NodeId node) => node == self || membership.View.IsAlive(node);

    /// <summary>What a node announces about itself in gossip, or null while it is unreachable.</summary>
    public Member? Announced(NodeId node) => MemberDirectory.Announced(membership.View, node);

    /// <inheritdoc/>
    public IShardReplica? Replica(ShardId shard) => hosted.Shards.GetValueOrDefault(shard);

    /// <inheritdoc/>
    public NodeId LeaderOf(ShardId shard)
    {
        if (hosted.Shards.TryGetValue(shard, out var replica) && !replica.Leader.IsNone)
        {
            return replica.Leader;
        }

        return membership.View.LeaderOf(shard)?.Node ?? known.Map.Find(shard)?.PreferredLeader ?? default;
    }

    /// <summary>Takes over a newer state; one of a lower epoch, or of another cluster, is refused. True when it was taken.</summary>
    public bool Learn(ClusterState state)
    {
        lock (gate)
        {
            var old = known.State;
            if (old is not null && (old.ClusterId != state.ClusterId || state.Map.Epoch < old.Map.Epoch))
            {
                return false;
            }

            known = new Known(state, state.Map, state.Map.Digest());
        }

        SignalChange();
        return true;
    }

    /// <summary>Somebody who waits for a segment or a leader should look again.</summary>
    public void SignalChange() => Interlocked.Exchange(ref change, NewChange()).TrySetResult();

    /// <summary>Says which replicas this node hosts.</summary>
    public void Host(IMetaView? meta, IEnumerable<IShardReplica> shards) => hosted = new Hosted(meta, shards.ToFrozenDictionary(s => s.Shard));

    private static TaskCompletionSource NewChange() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The state with the members' current addresses. Cached until the state or gossip changes.</summary>
    private Located Locate()
    {
        var (recorded, view) = (known.State, membership.View);
        if (located is { } cached && ReferenceEquals(cached.Recorded, recorded) && ReferenceEquals(cached.View, view))
        {
            return cached;
        }

        var members = MemberDirectory.Current(recorded?.Members ?? [], view);
        var state = recorded is null || members == recorded.Members ? recorded : recorded with { Members = members };
        return located = new Located(recorded, view, state, MemberDirectory.WithoutDisplaced(members, view).ToDictionary(m => m.Id));
    }

    private sealed record Located(ClusterState? Recorded, MembershipView View, ClusterState? State, IReadOnlyDictionary<NodeId, Member> Members);

    private sealed record Known(ClusterState? State, ShardMap Map, ulong Digest)
    {
        public static readonly Known Nothing = new(null, ShardMap.Empty, 0);
    }

    private sealed record Hosted(IMetaView? Meta, FrozenDictionary<ShardId, IShardReplica> Shards)
    {
        public static readonly Hosted Nothing = new(null, FrozenDictionary<ShardId, IShardReplica>.Empty);
    }
}

/// <summary>What other threads may ask of this node's replica of the meta group.</summary>
internal interface IMetaView
{
    /// <summary>Leader as known here; the absent node where none is.</summary>
    NodeId Leader { get; }

    /// <summary>Raft term.</summary>
    ulong Term { get; }
}
