using ShardConsole.NodeAgent.Platform.Probes;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// Checks, in a soak, that a restart would give each replica the state that it has in memory. A stale checkpoint would otherwise show
/// only if the node died before the next round replaced it. Runs on the loop's thread.
/// </summary>
internal sealed class StoreAudit(RaftLoop loop, ShardServices services)
{
    /// <summary>The meta group is cheap to check, and rewrites its whole state so often that a wrong one lasts only a tick.</summary>
    private const int MetaPeriodMs = 10, ShardPeriodMs = 300;

    /// <summary>Replaying more would stall the loop.</summary>
    private const long MaxLogBytes = 1 << 20;

    private long metaDue;
    private long shardDue;
    private int turn;

    /// <exception cref="InvalidDataException">The store and the memory differ.</exception>
    public void Run(Genesis? genesis)
    {
        if (loop.IsWriting || genesis is null)
        {
            return;
        }

        if (loop.Now >= metaDue && loop.Find(GroupId.Meta) is { } meta)
        {
            Check(meta, genesis);
            metaDue = loop.Now + MetaPeriodMs;
        }

        if (loop.Now >= shardDue && loop.Groups.OfType<ShardReplica>().OrderBy(shard => shard.Id.Value).ToList() is [_, ..] shards)
        {
            Check(shards[turn++ % shards.Count], genesis);
            shardDue = loop.Now + ShardPeriodMs;
        }
    }

    private void Check(GroupReplica group, Genesis genesis)
    {
        Probe.IsMuted = true;
        var difference = group.Log.Bytes < MaxLogBytes ? Difference(group, genesis) : null;
        Probe.IsMuted = false;
        if (difference is not null)
        {
            throw new InvalidDataException($"The store holds another state of group {group.Id} than the memory: {difference}.");
        }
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
