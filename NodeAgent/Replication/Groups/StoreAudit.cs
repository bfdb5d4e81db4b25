using ShardConsole.NodeAgent.Platform.Probes;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// Checks, in a soak, that a restart would give each replica the state that it has in memory. A stale checkpoint would otherwise show
/// only if the node died before the next round replaced it. Runs on the loop's thread, one group at a time.
/// </summary>
internal sealed class StoreAudit(RaftLoop loop, ShardServices services)
{
    private const int PeriodMs = 300;

    /// <summary>Replaying more would stall the loop.</summary>
    private const long MaxLogBytes = 1 << 20;

    private long due;
    private int turn;

    /// <exception cref="InvalidDataException">The store and the memory differ.</exception>
    public void Run(Genesis? genesis)
    {
        if (loop.Now < due || loop.IsWriting || loop.Groups.Count == 0 || genesis is null)
        {
            return;
        }

        var group = loop.Groups.OrderBy(replica => replica.Id.Value).ElementAt(turn++ % loop.Groups.Count);
        Probe.IsMuted = true;
        var difference = group.Log.Bytes < MaxLogBytes ? Difference(group, genesis) : null;
        Probe.IsMuted = false;
        if (difference is not null)
        {
            throw new InvalidDataException($"The store holds another state of group {group.Id} than the memory: {difference}.");
        }

        due = loop.Now + PeriodMs;
    }

    private string? Difference(GroupReplica group, Genesis genesis)
    {
        var image = services.Store.LoadGroup(group.Id);
        var (stored, held) = ((image.Log.Snapshot.Index, image.Log.LastIndex), (group.Log.Snapshot.Index, group.Log.LastIndex));
        return image.Damages is [var damage, ..] ? damage.Message
            : stored != held ? $"its snapshot and last index are {stored}, not {held}"
            : !image.Record.IsEmpty && !image.Record.Span.SequenceEqual(group.SnapshotRecord.Span) ? "the group records differ"
            : group is ShardReplica shard && stored.Index > 0 ? Difference(shard, image, genesis) : null;
    }

    private string? Difference(ShardReplica shard, GroupImage image, Genesis genesis)
    {
        if (GroupOpener.Restore(services.Store, genesis, image, services.Executor, out var problem) is not { } restarted)
        {
            return problem;
        }

        foreach (var entry in image.Log.Read(image.Log.Snapshot.Index + 1, shard.Applied + 1, long.MaxValue))
        {
            _ = restarted.Apply(entry, 2, null);
        }

        foreach (var (stored, held) in restarted.Segments.Zip(shard.Machine.Segments))
        {
            lock (shard.Gate(held.Id))
            {
                problem ??= Summary(stored) == Summary(held) ? null : $"segment {held.Id} is {Summary(stored)}, not {Summary(held)}";
            }

            stored.Table?.Dispose();
        }

        return problem;
    }

    private static string Summary(SegmentReplica segment) =>
        $"{segment.State} with {segment.Table?.Count ?? 0} keys and the digest {(segment.Table?.Digest(0, 1) ?? default).Low:x16}";
}
