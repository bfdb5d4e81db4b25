using ShardConsole.NodeAgent.Platform.Probes;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.Store.Failpoints;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// Keeps a shard's log bounded: when it outgrows the segments that it keeps alive, these are written as checkpoints, a few at a time, each as of the
/// index at which it is taken; then the mark of the round's beginning becomes the snapshot's and the log before it goes. On the loop's thread.
/// </summary>
internal sealed class CheckpointRound(ShardReplica replica, RaftLoop loop, ShardServices services)
{
    /// <summary>Copied buckets postpone a round only while the log is smaller than this, because a restart reads the whole log.</summary>
    public const long MaxCopyLogBytes = 256 << 20;

    private const int CopyLogFactor = 4;

    private readonly Queue<SegmentReplica> todo = new();
    private SnapshotMark? mark;
    private byte[] record = [];
    private int pending;
    private long ahead;
    private long copiedBefore;
    private int generation;
    private int replaced;

    // The log at which a round is due, as a percentage of the data that it would write.
    private static int DuePercent => Probe.Threshold(100, least: 1);

    /// <summary>Checkpoints written so far.</summary>
    public long Written { get; private set; }

    /// <summary>Segments that the running round has yet to write. From any thread, and then approximate.</summary>
    public int Pending => todo.Count + pending;

    // One of the loop's groups is the meta group.
    private long MinLogBytes => services.Options.MinLogBytesWith(loop.Groups.Count - 1);

    /// <summary>Begins a round where one is due; goes on with the one under way.</summary>
    public void Tick()
    {
        if (mark is null && IsDue())
        {
            Probe.Hit(RarePath.Checkpoint);
            mark = new SnapshotMark(replica.Applied, replica.Log.TermOf(replica.Applied) ?? 0, replica.Core.Configuration);
            record = replica.RecordNow();
            copiedBefore = replica.Machine.CopiedBytes;
            foreach (var segment in replica.Machine.Segments.Where(s => s.DirtySince != 0 && s.DirtySince <= replica.Applied).OrderBy(s => s.DirtySince))
            {
                todo.Enqueue(segment);
            }
        }

        Pump();
    }

    /// <summary>
    /// Whether a log has outgrown the segments that it changed. A log that is mostly a migration's buckets is as compact, and as fast to
    /// replay, as their checkpoints would be. It is rewritten only once most of it is obsolete.
    /// </summary>
    public static bool Outgrows(long logBytes, long copiedBytes, long dirtyBytes) =>
        logBytes >= dirtyBytes * (2 * copiedBytes > logBytes && logBytes < MaxCopyLogBytes ? CopyLogFactor : 1);

    /// <summary>Gives the round up: a snapshot has replaced what it was about.</summary>
    public void Abandon()
    {
        Probe.HitIf(mark is not null, RarePath.CheckpointAbandoned);
        todo.Clear();
        mark = null;
        (pending, ahead, copiedBefore) = (0, 0, replica.Machine.CopiedBytes);
        generation++;
    }

    /// <summary>
    /// A snapshot goes into the batch that is being filled, or the copy was closed: what is still queued here is older than that and must not be written over it, nor into a group that is
    /// deleted. From any thread.
    /// </summary>
    public void Replaced() => Interlocked.Increment(ref replaced);

    private bool IsDue()
    {
        var (held, isForced) = (replica.Log.Bytes, replica.Log.Snapshot.Index < replica.Machine.LeastMark);
        if ((held < MinLogBytes && !isForced) || replica.Log.Snapshot.Index >= replica.Applied || replica.Log.TermOf(replica.Applied) is null)
        {
            return false;
        }

        var kept = replica.Machine.Segments.Where(s => s.DirtySince != 0).Sum(s => s.Table?.DataBytes ?? 0);
        return isForced || Outgrows(held, replica.Machine.CopiedBytes - copiedBefore, kept * DuePercent / 100);
    }

    private void Pump()
    {
        // Until a received snapshot is installed, memory holds the old segments, and their checkpoints would overwrite its own.
        if (mark is null || replica.Core.IsInstallingSnapshot)
        {
            Probe.HitIf(mark is not null, RarePath.CheckpointDuringInstall);
            return;
        }

        while (ahead < services.Options.CheckpointBytesAhead && todo.TryDequeue(out var segment))
        {
            using var timed = replica.Work.Time(NodeWork.Checkpoints);
            Write(replica.Encode(segment, services.Options.CheckpointPieceBytes));
        }

        if (pending == 0 && todo.Count == 0)
        {
            Finish(mark);
        }
    }

    /// <summary>Piece by piece, so that no commit of clients waits for a whole segment.</summary>
    private void Write(SnapshotPart part)
    {
        Failpoint.Hit("checkpoint.write");
        var (round, seen) = (generation, Volatile.Read(ref replaced));
        var writer = services.Store.BeginCheckpoint(replica.Id, part.Segment);
        pending++;
        ahead += part.Bytes;
        foreach (var chunk in part.Chunks)
        {
            loop.Write(new StoreStep(chunk.Length, batch => writer.Stage(batch, chunk), () => ahead -= round == generation ? chunk.Length : 0));
        }

        loop.Write(new StoreStep(
            part.State.Length,
            batch =>
            {
                if (seen == Volatile.Read(ref replaced))
                {
                    writer.Finish(batch, part.AppliedIndex, part.State);
                }
                else
                {
                    writer.Abandon(batch);
                }
            },
            () =>
            {
                if (round != generation)
                {
                    return;
                }

                Written++;
                pending--;
                ahead -= part.State.Length;
                replica.Machine.Checkpointed(part.Segment, part.AppliedIndex);
                Pump();
            }));
    }

    private void Finish(SnapshotMark finished)
    {
        var (round, written) = (generation, record);
        var firstKept = FirstKept(finished);
        var termBefore = replica.Log.TermOf(firstKept - 1) ?? finished.Term;
        var seen = Volatile.Read(ref replaced);
        mark = null;
        pending = 0;
        loop.Write(new StoreStep(
            written.Length,
            batch =>
            {
                if (seen != Volatile.Read(ref replaced))
                {
                    return;
                }

                batch.SetRecord(replica.Id, written);
                batch.SetSnapshot(replica.Id, finished);
                batch.TruncateBefore(replica.Id, firstKept, termBefore);
            },
            () =>
            {
                if (round == generation)
                {
                    replica.UseRecord(written);
                    replica.Log.SetSnapshot(finished);
                    replica.Log.TruncateBefore(firstKept);
                }
            }));
    }

    /// <summary>Followers that are only a little behind are spared a snapshot, as long as that keeps no more than a few times the least log.</summary>
    private ulong FirstKept(SnapshotMark finished)
    {
        var first = finished.Index + 1;
        if (replica.Log.Bytes > MinLogBytes * services.Options.MaxLogFactor)
        {
            return first;
        }

        foreach (var peer in replica.Core.Status().Peers)
        {
            // Who is being sent a snapshot goes on behind its mark.
            var held = Math.Max(peer.Match, peer.PendingSnapshot);
            if (peer.RecentlyActive && held != 0 && peer.Id != replica.Core.Id)
            {
                first = Math.Min(first, held + 1);
            }
        }

        return Math.Max(first, replica.Log.FirstIndex);
    }
}
