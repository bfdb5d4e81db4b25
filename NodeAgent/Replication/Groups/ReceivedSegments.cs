using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// The segments of an incoming snapshot. They are stored and decoded as they arrive, because all shards of a node share one writer and
/// one loop. The old checkpoints stand until <see cref="AddTo"/>. On the loop's thread, unless stated.
/// </summary>
/// <param name="write">Queues a step for the store, in order.</param>
internal sealed class ReceivedSegments(GroupId group, NodeStore store, Action<StoreStep> write, WorkLog work)
{
    private readonly Dictionary<SegmentId, Segment> segments = [];

    // Pooled, because the garbage of a gigabyte of chunks would add a quarter of that to the process.
    private readonly List<RentedBytes> chunks = [];
    private Segment? current;

    // Only the writer's thread uses this.
    private bool isInstalled;

    public IReadOnlyDictionary<SegmentId, Segment> All => segments;

    /// <summary>Returns false if this segment is repeated or unreadable, or if the previous one is damaged.</summary>
    public bool TryBegin(SegmentId id, ulong appliedIndex, ReadOnlyMemory<byte> state)
    {
        if (!TryEndSegment() || segments.ContainsKey(id) || !SegmentStateCodec.TryDecode(state.Span, new SegmentReplica(id)))
        {
            return false;
        }

        current = segments[id] = new Segment(appliedIndex, state, store.BeginCheckpoint(group, id));
        return true;
    }

    /// <summary>Adds a chunk to the current segment. Returns false if there is none.</summary>
    public bool TryAdd(ReadOnlySpan<byte> content)
    {
        if (current is not { Writer: var writer })
        {
            return false;
        }

        chunks.Add(RentedBytes.CopyOf(content));
        var chunk = chunks[^1].Written;
        write(new StoreStep(chunk.Length, batch => writer.Stage(batch, chunk), () => { }));
        return true;
    }

    /// <summary>Decodes the current segment, whose size is known only now. Returns false if it is damaged.</summary>
    public bool TryEndSegment()
    {
        if (current is null || chunks.Count == 0)
        {
            return true;
        }

        using var timed = work.Time(NodeWork.Migrations);
        var decoder = new TableChunkDecoder(chunks.Count);
        current.Table = new SegmentTable();
        for (var i = 0; i < chunks.Count; i++)
        {
            var expected = i == chunks.Count - 1 ? ChunkOutcome.Complete : ChunkOutcome.Taken;
            if (decoder.Feed(chunks[i].Written.Span, current.Table) != expected)
            {
                return false;
            }
        }

        current = null;
        chunks.ForEach(chunk => WhenStored(chunk.Return));
        chunks.Clear();
        return true;
    }

    /// <summary>Runs an action once all chunks so far are durable.</summary>
    public void WhenStored(Action action) => write(new StoreStep(0, _ => { }, action));

    /// <summary>Replaces the old checkpoints. On the writer's thread, after all chunks are stored.</summary>
    public void AddTo(StoreBatch batch)
    {
        isInstalled = true;
        foreach (var segment in segments.Values)
        {
            segment.Writer.Finish(batch, segment.AppliedIndex, segment.State);
        }
    }

    /// <summary>Frees the tables and the stored chunks. Not after the replica has taken the tables.</summary>
    public void Discard()
    {
        foreach (var segment in segments.Values)
        {
            segment.Table?.Dispose();
            segment.Table = null;
        }

        write(new StoreStep(0, Abandon, () => { }));
    }

    private void Abandon(StoreBatch batch)
    {
        if (isInstalled)
        {
            return;
        }

        foreach (var segment in segments.Values)
        {
            segment.Writer.Abandon(batch);
        }
    }

    internal sealed record Segment(ulong AppliedIndex, ReadOnlyMemory<byte> State, CheckpointWriter Writer)
    {
        /// <summary>Null if the shard holds no data of the segment.</summary>
        public SegmentTable? Table { get; set; }
    }
}
