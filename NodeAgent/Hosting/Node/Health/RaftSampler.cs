using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Hosting.Node.Health;

/// <summary>How many log entries a replica lacks, as its leader sees it.</summary>
internal readonly record struct ReplicaLag(GroupId Group, NodeId Replica, ulong Entries);

/// <summary>The node's Raft groups at one moment. Immutable.</summary>
/// <param name="AtMs">On the clock of the Raft loop.</param>
/// <param name="NoQuorum">Null unless a group has been without a leader for longer than an election takes.</param>
internal sealed record RaftSample(
    long AtMs, bool HasStarted, NodeProblem? NoQuorum, int Leaderless, long Elections, IReadOnlyList<ReplicaLag> Lags);

/// <summary>Samples the Raft groups on the loop's thread, which owns them, and publishes the sample to other threads.</summary>
internal sealed class RaftSampler(NodeHost host, ClusterKnowledge knowledge, NodeOptions options)
{
    private const int PeriodMs = 500;

    // An election takes up to two timeouts, and a split vote repeats it.
    private readonly LeaderWatch leaders = new(Math.Max(3000, 4L * options.TickMs * options.ElectionTicks));
    private volatile RaftSample? latest;

    /// <summary>Null until the node has opened its groups.</summary>
    public RaftSample? Latest => latest;

    public void Start() => host.Loop.Post(() => host.Loop.Ticked += OnTick);

    private void OnTick(long now)
    {
        if (host.Genesis is null || (latest is { HasStarted: true } last && now - last.AtMs < PeriodMs))
        {
            return;
        }

        // A replica that is being added or was removed may hear of no leader although its group is well.
        var members = host.Loop.Groups.Where(group => IsMemberOf(group.Id));
        leaders.Observe([.. members.Select(group => new Leadership(group.Id, group.Core.Term, group.Core.Leader != 0))], now);
        List<ReplicaLag> lags = [.. host.Loop.Groups.SelectMany(LagsOf)];
        latest = new RaftSample(now, leaders.HasStarted, leaders.Problem, leaders.Leaderless.Count, leaders.Elections, lags);
    }

    private bool IsMemberOf(GroupId group) => group == GroupId.Meta
        ? knowledge.State?.MetaReplicas is { IsDefault: false } replicas && replicas.Contains(knowledge.Self)
        : knowledge.Map.Find(group.Shard)?.Replicas.Contains(knowledge.Self) == true;

    private static IEnumerable<ReplicaLag> LagsOf(GroupReplica group)
    {
        var status = group.Core.Status();
        return status.Peers.Where(peer => peer.Id != status.Id)
            .Select(peer => new ReplicaLag(group.Id, new NodeId(peer.Id), status.Commit - Math.Min(peer.Match, status.Commit)));
    }
}
