using System.Buffers.Binary;
using ShardConsole.NodeAgent.Platform.Probes;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>Expiry, snapshots and the group record.</summary>
internal sealed partial class ShardReplica
{
    private ReadOnlyMemory<byte> record;
    private StagedSnapshot? staged;
    private ulong expiringUntil;
    private uint expireFrom;
    private ExpiryPace? expiryPace;

    /// <inheritdoc/>
    public override ReadOnlyMemory<byte> SnapshotRecord => record;

    /// <summary>The group record as it has to be written with a mark made now.</summary>
    public byte[] RecordNow()
    {
        var bytes = new byte[9];
        bytes[0] = 1;
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1), machine.GroupTimeMs);
        return bytes;
    }

    /// <summary>Reads a group record; an empty one is time 0. False for anything else.</summary>
    public static bool TryReadRecord(ReadOnlySpan<byte> record, out long groupTimeMs)
    {
        groupTimeMs = record.Length == 9 ? BinaryPrimitives.ReadInt64LittleEndian(record[1..]) : 0;
        return record.IsEmpty || (record.Length == 9 && record[0] == 1);
    }

    /// <summary>The record of a new snapshot mark is durable.</summary>
    public void UseRecord(ReadOnlyMemory<byte> written) => record = written;

    /// <inheritdoc/>
    public override IEnumerable<SnapshotPart> SnapshotParts()
    {
        for (var i = 0; i < machine.Segments.Count; i++)
        {
            var segment = machine.Segments[i];
            if (segment.State != SegmentState.Absent || segment.Fence != 0)
            {
                yield return Encode(segment);
            }
        }
    }

    /// <summary>
    /// A segment as it is now, as of the index at which it stands. On the loop's thread, where nothing is being applied. The log need not be replayed yet: a commit index is written
    /// only with the next entries, so a restarted leader may send a snapshot before it has committed again what its checkpoints hold.
    /// </summary>
    public SnapshotPart Encode(SegmentReplica segment, int chunkBytes = TableChunkCodec.DefaultChunkBytes)
    {
        var chunks = new List<ReadOnlyMemory<byte>>();
        lock (Gate(segment.Id))
        {
            if (segment.Table is { } table)
            {
                TableChunkCodec.EncodeTable(table, chunkBytes, chunk => chunks.Add(chunk.ToArray()));
            }

            return new SnapshotPart(segment.Id, machine.CheckpointIndex(segment), SegmentStateCodec.Encode(segment), chunks);
        }
    }

    /// <inheritdoc/>
    public override bool Stage(SnapshotMark mark, ReadOnlyMemory<byte> received, ReceivedSegments parts)
    {
        if (!TryReadRecord(received.Span, out var time) || parts.All.Keys.Any(segment => segment.Value >= machine.Segments.Count))
        {
            return false;
        }

        Unstage();
        staged = new StagedSnapshot(mark, received, time, parts);
        return true;
    }

    /// <inheritdoc/>
    public override void AddSnapshotTo(StoreBatch batch, SnapshotMark mark)
    {
        var snapshot = StagedFor(mark);
        checkpoints.Replaced();
        foreach (var segment in machine.Segments.Where(segment => !snapshot.Segments.All.ContainsKey(segment.Id)))
        {
            batch.RemoveCheckpoint(Id, segment.Id);
        }

        snapshot.Segments.AddTo(batch);
        batch.SetRecord(Id, snapshot.Record);
    }

    /// <inheritdoc/>
    protected override void OnSnapshotInstalled(SnapshotMark mark)
    {
        var snapshot = StagedFor(mark);
        staged = null;
        record = snapshot.Record;
        checkpoints.Abandon();
        var absent = SegmentStateCodec.Encode(new SegmentReplica(default));
        foreach (var old in machine.Segments.ToList())
        {
            var received = snapshot.Segments.All.GetValueOrDefault(old.Id);
            lock (Gate(old.Id))
            {
                // A reader that still holds the old object must not find it served.
                old.State = SegmentState.Absent;
                if (!machine.TryRestore(old.Id, (received?.State ?? absent).Span, received?.Table, received?.AppliedIndex ?? mark.Index))
                {
                    throw new InvalidDataException($"The state of segment {old.Id} of {Shard} was readable when it was received and is no longer.");
                }

                old.Table = null;
            }
        }

        machine.RestoreGroup(mark.Index, snapshot.GroupTimeMs);
        services.Knowledge.SignalChange();
    }

    /// <inheritdoc/>
    public override void Close()
    {
        Volatile.Write(ref servingTerm, 0);
        Volatile.Write(ref leaseEnd, long.MinValue);
        Volatile.Write(ref freshUntil, 0);
        Volatile.Write(ref leader, 0);
        Leading?.OnTerm(0, loop.Now);
        Leading = null;
        Checking?.OnTerm(0, loop.Now);
        Checking = null;
        RefuseHeldBack();
        checkpoints.Replaced();
        checkpoints.Abandon();
        Unstage();
        foreach (var segment in machine.Segments)
        {
            lock (Gate(segment.Id))
            {
                segment.State = SegmentState.Absent;
                segment.Table?.Dispose();
                segment.Table = null;
            }
        }
    }

    /// <inheritdoc/>
    protected override void Unstage()
    {
        staged?.Segments.Discard();
        staged = null;
    }

    private StagedSnapshot StagedFor(SnapshotMark mark) => staged is { } snapshot && snapshot.Mark.Index == mark.Index && snapshot.Mark.Term == mark.Term
        ? snapshot
        : throw new InvalidOperationException($"Raft takes a snapshot of {Shard} at {mark.Index}, whose data were not received.");

    private static bool HasExpiring(IReadOnlyList<SegmentReplica> owned)
    {
        for (var i = 0; i < owned.Count; i++)
        {
            if (owned[i].Table is { ExpiringCount: > 0 })
            {
                return true;
            }
        }

        return false;
    }

    private void ExpireActively()
    {
        // One batch at a time: what it names is gone before the next is looked for.
        if (servingTerm == 0 || Checking is { IsHolding: true } || Applied < expiringUntil || WaitingCount > MaxWaiting / 2)
        {
            return;
        }

        var owned = machine.Owned;
        if (!HasExpiring(owned))
        {
            return;
        }

        using var timed = Work.Time(NodeWork.Expiry);
        expiryPace ??= new ExpiryPace(services.Options.ExpirePerTick, services.Options.MaxExpirePerTick);
        var limit = expiryPace.PerTick;

        var now = Math.Max(GroupTimeMs, services.Time.GetUtcNow().ToUnixTimeMilliseconds());
        var entries = new List<byte[]>();
        for (var i = 0; i < owned.Count && entries.Count < limit; i++)
        {
            var segment = owned[(int)((expireFrom + (uint)i) % (uint)owned.Count)];
            if (segment.Table is not { ExpiringCount: > 0 } || Holds.IsGranted(segment.Id))
            {
                continue;
            }

            lock (Gate(segment.Id))
            {
                _ = segment.Table.VisitExpired(now, limit - entries.Count, (key, in _) =>
                {
                    entries.Add(ShardEntryCodec.Expire(segment.Id, key));
                    return true;
                });
            }
        }

        Probe.HitIf(entries.Count > 0, RarePath.ExpirySweep);
        expiryPace.Found(entries.Count);
        expireFrom++;
        foreach (var entry in entries)
        {
            if (!TryProposeControl(entry))
            {
                break;
            }
        }

        expiringUntil = entries.Count > 0 ? Core.LastIndex : 0;
    }

    private sealed record StagedSnapshot(SnapshotMark Mark, ReadOnlyMemory<byte> Record, long GroupTimeMs, ReceivedSegments Segments);
}
