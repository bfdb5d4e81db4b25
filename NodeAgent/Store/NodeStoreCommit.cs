using System.Text;
using ShardConsole.NodeAgent.Platform.Probes;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Shared.Cluster;
using SQLitePCL;

namespace ShardConsole.NodeAgent.Store;

/// <summary>Writing: one transaction for everything that all groups owe.</summary>
internal sealed partial class NodeStore
{
    private readonly HashSet<ushort> touched = [];
    private StoreBatch? underWay;
    private Action? executeBatch;
    private Action? writeBatch;
    private bool groupsChanged;
    private int owedChunks;
    private long owedBytes;

    /// <summary>Writes a batch in one transaction with one fsync: all of it or nothing. Not allocating beyond what SQLite needs.</summary>
    public StoreResult Commit(StoreBatch batch)
    {
        if (batch.IsEmpty)
        {
            return StoreResult.Success;
        }

        lock (gate)
        {
            underWay = batch;
            writeBatch ??= () => InTransaction_NeedsLock(executeBatch ??= ExecuteBatch_NeedsLock);
            var result = Guard_NeedsLock(writeBatch, batch);
            if (result.Succeeded)
            {
                EndStaging_NeedsLock(batch);
            }

            return result;
        }
    }

    private void ExecuteBatch_NeedsLock()
    {
        touched.Clear();
        foreach (var operation in underWay!.Operations)
        {
            Execute_NeedsLock(operation);
            if (operation.Kind is StoreOperationKind.Chunk or StoreOperationKind.Checkpoint)
            {
                owedChunks += options.GarbageChunksPerStagedChunk;
                owedBytes += (long)options.GarbageChunksPerStagedChunk * operation.Data.Length;
            }
        }

        foreach (var group in touched)
        {
            // With each append too: it says which rows the log has, and a log that lost its last ones is seen by the last index in here.
            var rows = groups[group];
            statements.HardState.Write(group, StoreCodec.HardState(blob, group, rows.HardState, rows.Last, rows.Ends, rows.Held));
        }

        if (groupsChanged)
        {
            WriteIdentity_NeedsLock(identity);
        }

        if (owedBytes >= options.GarbageBytesAtOnce)
        {
            DeleteGarbage_NeedsLock(owedChunks);
            (owedChunks, owedBytes) = (0, 0);
        }

        DeleteSurplus_NeedsLock();
    }

    private void Execute_NeedsLock(in StoreOperation operation)
    {
        var group = operation.Group.Value;
        switch (operation.Kind)
        {
            case StoreOperationKind.HardState:
                Touch_NeedsLock(group).HardState = new HardState(operation.A, operation.B, operation.C);
                break;
            case StoreOperationKind.Append:
                Append_NeedsLock(group, operation.Entries.InPlace());
                break;
            case StoreOperationKind.Truncate:
                Truncate_NeedsLock(group, operation.A, operation.B);
                break;
            case StoreOperationKind.Snapshot:
                var marked = Touch_NeedsLock(group);
                marked.SnapshotIndex = operation.Mark!.Index;
                marked.Held = marked.Held with { SnapshotMark = true };
                statements.SnapshotMark.Write(group, StoreCodec.Mark(blob, group, operation.Mark!));
                break;
            case StoreOperationKind.Install:
                Install_NeedsLock(group, operation.Mark!);
                break;
            case StoreOperationKind.Record:
                var recorded = Touch_NeedsLock(group);
                recorded.Held = recorded.Held with { Record = true };
                statements.GroupRecord.Write(group, StoreCodec.Record(blob, group, operation.Data.Span));
                break;
            case StoreOperationKind.RemoveGroup:
                RemoveGroup_NeedsLock(group);
                break;
            case StoreOperationKind.ClusterId:
                SetClusterId_NeedsLock(operation.Text);
                break;
            default:
                ExecuteCheckpoint_NeedsLock(operation);
                break;
        }
    }

    private void Append_NeedsLock(ushort group, ReadOnlySpan<Entry> entries)
    {
        var rows = Touch_NeedsLock(group);
        var next = 0;
        while (next < entries.Length)
        {
            var from = next;
            var bytes = 0L;
            while (next < entries.Length && (next == from || bytes + entries[next].Data.Length <= options.MaxLogRowBytes))
            {
                bytes += entries[next].Data.Length + StoreCodec.EntryHeaderBytes;
                next++;
            }

            Probe.HitIf(from > 0, RarePath.LogRowSplit);
            AppendRow_NeedsLock(group, rows, entries[from..next]);
        }
    }

    private void AppendRow_NeedsLock(ushort group, GroupRows rows, ReadOnlySpan<Entry> entries)
    {
        var first = entries[0].Index;
        if (first < rows.FirstKept || first > rows.Last + 1)
        {
            throw new InvalidOperationException($"Entry {first} of group {new GroupId(group)} does not fit its persisted log of {rows.FirstKept} to {rows.Last}.");
        }

        var termBefore = TermOf_NeedsLock(group, rows, first - 1);
        StoreCodec.BeginLogRow(blob, group, first, entries.Length, termBefore);
        for (var i = 0; i < entries.Length; i++)
        {
            if (entries[i].Index != first + (ulong)i)
            {
                throw new InvalidOperationException($"Entry {entries[i].Index} of group {new GroupId(group)} does not follow the one before it.");
            }

            StoreCodec.Entry(blob, entries[i]);
        }

        ref readonly var last = ref entries[^1];
        var data = blob.Finish();
        var (slot, capacity, isNew) = slots.Take(SlotHeader.Bytes + data.Length);
        if (isNew)
        {
            statements.AddSlot.Bind(1, slot).Bind(2, capacity).Run();
        }

        Span<byte> header = stackalloc byte[SlotHeader.Bytes];
        new SlotHeader(nextSequence, group, entries.Length, first, last.Term, data.Length).Write(header);
        statements.Slots.Write(slot, 0, header);
        statements.Slots.Write(slot, SlotHeader.Bytes, data);
        rows.Add(new LogRow(nextSequence, first, last.Index, last.Term, slot, capacity), freeRow);
        nextSequence++;
    }

    /// <summary>After a burst much more may be free than is ever used again.</summary>
    private void DeleteSurplus_NeedsLock()
    {
        for (var bytes = 0L; bytes < options.LogBytesDeletedPerCommit && slots.TakeSurplus(options.MaxFreeLogBytes) is { } slot; bytes += slot.Capacity)
        {
            Probe.Hit(RarePath.FreeLogDeleted);
            statements.DeleteSlot.Bind(1, slot.Id).Run();
        }
    }

    /// <summary>Term of an entry of the log, or of the one before the first kept. Reads only where a conflict cuts through a row.</summary>
    private ulong TermOf_NeedsLock(ushort group, GroupRows rows, ulong index)
    {
        if (index == rows.FirstKept - 1)
        {
            return rows.TermBefore;
        }

        var row = rows.Rows.FindLast(r => r.First <= index);
        if (row.Last == index && row.LastTerm is { } term)
        {
            return term;
        }

        var complaint = ReadLogRow_NeedsLock(group, row, out _, out var entries);
        if (complaint is not null)
        {
            Damage_NeedsLock(LogDamage(group, row, complaint));
            throw new StoreDatabaseException(raw.SQLITE_CORRUPT, complaint);
        }

        return entries[(int)(index - row.First)].Term;
    }

    private void Truncate_NeedsLock(ushort group, ulong firstKept, ulong termBefore)
    {
        var rows = Touch_NeedsLock(group);
        if (firstKept <= rows.FirstKept)
        {
            return;
        }

        if (firstKept > rows.Last + 1 || firstKept > rows.SnapshotIndex + 1)
        {
            throw new InvalidOperationException(
                $"Truncation of group {new GroupId(group)} before {firstKept} passes the end of its log at {rows.Last} or its snapshot mark at {rows.SnapshotIndex}.");
        }

        Probe.Hit(RarePath.LogCompacted);
        rows.DropBefore(firstKept, freeRow);
        rows.StartAt(firstKept, termBefore);
        rows.Held = rows.Held with { LogStart = true };
        statements.LogStart.Write(group, StoreCodec.LogStart(blob, group, firstKept, termBefore));
    }

    private void Install_NeedsLock(ushort group, SnapshotMark mark)
    {
        var rows = Touch_NeedsLock(group);
        rows.DropBefore(ulong.MaxValue, freeRow);
        rows.StartAt(mark.Index + 1, mark.Term);
        rows.SnapshotIndex = mark.Index;
        rows.Held = rows.Held with { LogStart = true, SnapshotMark = true };
        statements.LogStart.Write(group, StoreCodec.LogStart(blob, group, mark.Index + 1, mark.Term));
        statements.SnapshotMark.Write(group, StoreCodec.Mark(blob, group, mark));
    }

    private void RemoveGroup_NeedsLock(ushort group)
    {
        foreach (var key in checkpoints.Keys.Where(k => k >> 16 == group).ToList())
        {
            RemoveCheckpoint_NeedsLock(key);
        }

        if (groups.Remove(group, out var rows))
        {
            rows.DropBefore(ulong.MaxValue, freeRow);
            groupsChanged = true;
        }

        touched.Remove(group);
        statements.HardState.Delete(group);
        statements.LogStart.Delete(group);
        statements.SnapshotMark.Delete(group);
        statements.GroupRecord.Delete(group);
    }

    private void SetClusterId_NeedsLock(string clusterId)
    {
        if (Encoding.UTF8.GetByteCount(clusterId) > StoreBatch.MaxClusterIdBytes)
        {
            throw new ArgumentException($"The cluster id is longer than {StoreBatch.MaxClusterIdBytes} bytes: use a shorter one.");
        }

        WriteIdentity_NeedsLock(identity with { ClusterId = clusterId });
    }

    private GroupRows Touch_NeedsLock(ushort group)
    {
        touched.Add(group);
        if (!groups.TryGetValue(group, out var rows))
        {
            groups[group] = rows = new GroupRows();
            groupsChanged = true;
        }

        return rows;
    }

    private void InTransaction_NeedsLock(Action work)
    {
        statements.Begin.Run();
        work();
        statements.Slots.Close();
        statements.Commit.Run();
        mark.Note(database.WalFrames);
        lastPages = database.TakePagesWritten();
        Interlocked.Add(ref walPages, lastPages);
    }

    /// <summary>Runs what changes the database; on failure nothing of it stands, in memory neither.</summary>
    private StoreResult Guard_NeedsLock(Action work, StoreBatch? batch = null)
    {
        if (broken is not null)
        {
            return new StoreResult(StoreErrorKind.Broken, $"The store {options.DatabasePath} has failed: {broken}. Restart the node.");
        }

        if (WhyNotWrite_NeedsLock(batch) is { } damage)
        {
            return new StoreResult(StoreErrorKind.Quarantined, $"The store {options.DatabasePath} is quarantined: {damage.Message}. Replace this {(damage.Group is null ? "node" : "replica")}.");
        }

        try
        {
            work();
            return StoreResult.Success;
        }
        catch (StoreDatabaseException e)
        {
            var result = ResultOf(e);
            RollBack_NeedsLock();
            return result;
        }
        catch
        {
            RollBack_NeedsLock();
            throw;
        }
    }

    private void RollBack_NeedsLock()
    {
        try
        {
            statements.Slots.Close();
            if (!database.IsIdle)
            {
                database.Execute("ROLLBACK");
            }

            ReadIndex_NeedsLock();
        }
        catch (StoreDatabaseException e)
        {
            broken ??= $"a failed transaction could not be rolled back ({e.Message})";
        }
    }

    private StoreResult ResultOf(StoreDatabaseException e)
    {
        switch (e.PrimaryCode)
        {
            case raw.SQLITE_FULL:
                return new StoreResult(StoreErrorKind.Full, $"The disk of {options.DatabasePath} is full, and nothing was written. Free some space, then retry.");
            case raw.SQLITE_IOERR:
                broken = $"the operating system reported an error ({e.Message}, SQLite code {e.Code})";
                return new StoreResult(StoreErrorKind.Io, $"{options.DatabasePath}: {broken}; what reached the disk is unknown. Check the disk and restart the node.");
            case raw.SQLITE_CORRUPT or raw.SQLITE_NOTADB:
                Damage_NeedsLock(new StoreDamage(StoreDamageKind.Structure, null, null, $"SQLite found the database damaged: {e.Message}"));
                return new StoreResult(StoreErrorKind.Quarantined, $"{options.DatabasePath} is damaged: {e.Message}. Replace this node.");
            default:
                return new StoreResult(StoreErrorKind.Other, $"{options.DatabasePath}: {e.Message} (SQLite code {e.Code}); nothing was written.");
        }
    }
}
