using System.Buffers;
using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Commands.Jobs;

/// <summary>
/// A private, copy-on-write view of a held segment at a fixed time. Commands run on it with their ordinary handlers, and its writes are
/// recorded for the log. A key's row is copied before its first write; the pages of a collection are copied only as they change.
/// The segment's lock is held for one command at a time. Not thread-safe.
/// </summary>
internal sealed class SegmentDraft : IDisposable
{
    // Drafts do not count towards the memory limit of data.
    private static readonly NativeArena Arena = new();

    private readonly JobWorker worker;
    private readonly IShardReplica replica;
    private readonly SegmentHold hold;
    private readonly SegmentTable? stored;
    private readonly ulong lastIndex;
    private readonly SegmentTable changed;
    private readonly HashSet<byte[]>.AlternateLookup<ReadOnlySpan<byte>> copied =
        new HashSet<byte[]>(ByteStringComparer.Instance).GetAlternateLookup<ReadOnlySpan<byte>>();

    public SegmentDraft(JobWorker worker, IShardReplica replica, SegmentHold hold)
    {
        (this.worker, this.replica, this.hold) = (worker, replica, hold);
        lock (Gate)
        {
            (stored, lastIndex) = (Segment.Table, Segment.LastIndex);
        }

        changed = new SegmentTable(Arena) { Underlay = stored };
        NowMs = Math.Max(replica.GroupTimeMs, worker.Services.NowMs);
        Writes = new WriteBatch(NowMs);
    }

    /// <summary>Unix milliseconds. No key expires while a job runs.</summary>
    public long NowMs { get; }

    public WriteBatch Writes { get; }

    /// <summary>The memory that the copied and changed rows take.</summary>
    public long Bytes => changed.DataBytes;

    /// <summary>The processor time of the write handlers so far, in clock ticks: about what applying them will take.</summary>
    public long WriteTicks { get; private set; }

    public ulong Term => hold.Term;

    public SegmentId SegmentId => hold.Segment;

    private Lock Gate => replica.Gate(hold.Segment);

    private SegmentReplica Segment => replica.Segment(hold.Segment);

    /// <exception cref="JobInterruptedException">The hold is no longer valid.</exception>
    public void CheckHold()
    {
        if (!hold.IsValid)
        {
            throw new JobInterruptedException();
        }
    }

    /// <summary>Whether this is a draft of that table, in that epoch of ownership.</summary>
    public bool IsOf(SegmentTable table, ulong epoch)
    {
        lock (Gate)
        {
            return Stored_NeedsGate() == table && Segment.Epoch == epoch;
        }
    }

    /// <summary>Whether a key exists. One that has expired is deleted, as by any read.</summary>
    public bool Has(byte[] key)
    {
        lock (Gate)
        {
            var table = Stored_NeedsGate();
            if (!(copied.Contains(key) ? changed : table).TryGet(key, out var value))
            {
                return false;
            }

            if (value.ExpiresAtMs == 0 || value.ExpiresAtMs > NowMs)
            {
                return true;
            }
        }

        Delete(key);
        return false;
    }

    /// <summary>Runs a read. Returns the keys that it met expired, which the caller must <see cref="Delete"/>.</summary>
    public List<byte[]> Read(CommandSpec spec, CommandArgs args, RespWriter reply)
    {
        var (context, keys) = (worker.Reads, CommandKeys.Indexes(spec, args)!);
        try
        {
            lock (Gate)
            {
                var table = Stored_NeedsGate();
                context.Begin(IsAnyCopied(args, keys) ? Copy_NeedsGate(args, keys) : table, NowMs);
                context.WorkLeft = long.MaxValue;
                spec.Read!(context, args, reply);
            }

            _ = context.Check();
            if (context.Carried is { } carried)
            {
                spec.Finish!(carried, reply);
            }

            worker.Services.Stats.Add(new ServerStats.Batch { Hits = context.Hits, Misses = context.Misses });
            return context.Expired;
        }
        finally
        {
            (context.Carried as IDisposable)?.Dispose();
            context.Carried = null;
        }
    }

    /// <summary>Runs and records a write.</summary>
    public void Write(CommandSpec spec, CommandArgs args, int protocol, IBufferWriter<byte>? reply)
    {
        if (worker.Prepares.Prepare(spec, args, NowMs, new RespWriter(reply, protocol)) is not { } command)
        {
            return;
        }

        lock (Gate)
        {
            var table = Stored_NeedsGate();
            _ = Copy_NeedsGate(args, CommandKeys.Indexes(spec, args)!);

            // A transaction later in this batch must see that its watched keys were written.
            changed.Watched = table.Watched;
            var began = worker.Services.Clock.GetTimestamp();
            worker.Executor.Execute(command, changed, NowMs, protocol, reply);
            WriteTicks += ProcessorTime.Of(worker.Services.Clock.GetTimestamp() - began);
            changed.Watched = null;
        }

        Writes.Add(command);
    }

    /// <summary>Deletes a key that was seen expired: a later leader, whose clock is behind, must not find it alive.</summary>
    public void Delete(byte[] key) => Write(
        worker.Services.Commands.Find("del"u8)!, DecodedCommand.Of(new CommandEncoder().Add("DEL"u8).Add(key).ToArray()), 2, reply: null);

    /// <inheritdoc/>
    public void Dispose() => changed.Dispose();

    /// <summary>The real table, as it was when the draft began. A new leader's entries can be applied before the hold is told.</summary>
    private SegmentTable Stored_NeedsGate()
    {
        CheckHold();
        return Segment is { State: SegmentState.Owned, Table: { } table } segment && table == stored && segment.LastIndex == lastIndex
            ? table
            : throw new JobInterruptedException();
    }

    private bool IsAnyCopied(CommandArgs args, List<int> keys)
    {
        foreach (var i in keys)
        {
            if (copied.Contains(args[i]))
            {
                return true;
            }
        }

        return false;
    }

    private SegmentTable Copy_NeedsGate(CommandArgs args, List<int> keys)
    {
        foreach (var i in keys)
        {
            if (copied.Add(args[i]) && stored!.TryGet(args[i], out var value))
            {
                changed.SetRow(args[i], value.Kind, value.Bytes, value.ExpiresAtMs);
                JobLimits.CheckDraft(Bytes);
            }
        }

        return changed;
    }
}
