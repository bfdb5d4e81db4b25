using ShardConsole.NodeAgent.Raft;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// Keeps leadership off disks that are full, stalled or hung, and from going to a node that is still catching up on any shard. It runs
/// on the Raft loop's thread.
/// </summary>
/// <param name="probeDisk">Writes and syncs a few bytes. It is called on the writer's thread.</param>
/// <param name="warnPeers">Makes each peer call <see cref="PeerDisks.Warn"/>.</param>
internal sealed class DiskGuard(RaftLoop loop, ShardServices services, SnapshotReceiver snapshots, Action probeDisk, Action warnPeers)
{
    private const int WarningPeriodMs = 500;

    /// <summary>Applying this much takes some tens of milliseconds, for which a new leader would serve no client.</summary>
    private const long MaxBacklogBytes = 4 << 20;

    private readonly DiskWatch watch = new(services.Options.TickMs);
    private long nextWarning;

    public void Tick(long now)
    {
        var writer = services.Writer;
        watch.Tick(new DiskWrite(loop.Batches, loop.IsWriting && !writer.IsDiskFull, writer.PendingBytes));
        services.Disk = watch.State;
        var isImpaired = watch.State != DiskState.Healthy || writer.IsDiskFull;
        if (!isImpaired && snapshots.CatchUpBytes + loop.Groups.Sum(static group => group.BacklogBytes) <= MaxBacklogBytes)
        {
            return;
        }

        if (now >= nextWarning)
        {
            nextWarning = now + WarningPeriodMs;
            warnPeers();
            if (isImpaired && !loop.IsWriting)
            {
                loop.Write(new StoreStep(0, _ => probeDisk(), static () => { }));
            }
        }

        if (watch.State >= DiskState.Stalled || writer.IsDiskFull)
        {
            LeaveGroups(now);
        }
    }

    private void LeaveGroups(long now)
    {
        foreach (var group in loop.Groups)
        {
            _ = Succession.Begin(group.Core, now, peer => !services.PeerDisks.IsImpaired(new NodeId(peer), now));

            // A replica applies only what it has stored, so these clients would never get a reply.
            if (watch.State == DiskState.Hung && group.Core.Role != RaftRole.Leader && group.WaitingCount > 0)
            {
                group.FailWaiting();
            }
        }
    }
}

/// <summary>The peers that have lately reported a slow or full disk, or a backlog. Only for the Raft loop's thread.</summary>
internal sealed class PeerDisks
{
    private const int ValidMs = 2000;
    private readonly Dictionary<NodeId, long> impairedUntil = [];

    public void Warn(NodeId peer, long now) => impairedUntil[peer] = now + ValidMs;

    public bool IsImpaired(NodeId peer, long now) => impairedUntil.TryGetValue(peer, out var until) && now < until;
}
