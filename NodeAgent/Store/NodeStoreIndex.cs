using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Store;

/// <summary>What the store keeps in memory of its own content, read at opening and after a transaction that failed.</summary>
internal sealed partial class NodeStore
{
    private void ReadIndex_NeedsLock()
    {
        groups.Clear();
        checkpoints.Clear();
        garbage.Clear();
        slots.Clear();
        groupsChanged = false;
        _ = ReadIdentity(statements, out identity, out var named);
        named.ForEach(g => Group_NeedsLock((long)g));
        FindRows_NeedsLock(statements.HardState, static held => held);
        FindRows_NeedsLock(statements.LogStart, static held => held with { LogStart = true });
        FindRows_NeedsLock(statements.SnapshotMark, static held => held with { SnapshotMark = true });
        FindRows_NeedsLock(statements.GroupRecord, static held => held with { Record = true });
        ReadHardStates_NeedsLock();
        ReadRows_NeedsLock();
        ReadCheckpoints_NeedsLock();
        foreach (var (group, rows) in groups)
        {
            if (rows.RecordedHeld?.Missing(rows.Held) is { } missing)
            {
                var id = new GroupId(group);
                Damage_NeedsLock(new StoreDamage(missing.Kind, id, null, $"of group {id} {missing.What}"));
            }
        }
    }

    private void FindRows_NeedsLock(StoreBlobTable table, Func<HeldRows, HeldRows> hold)
    {
        while (table.List.Step())
        {
            var rows = Group_NeedsLock(table.List.Number(0));
            rows.Held = hold(rows.Held);
        }

        table.List.Reset();
    }

    private void ReadHardStates_NeedsLock()
    {
        foreach (var (group, rows) in groups)
        {
            var id = new GroupId(group);
            var (state, last, ends, held) = (default(HardState), 0UL, (0L, 0L), default(HeldRows?));
            var isThere = false;
            var complaint = ReadBlob_NeedsLock(statements.HardState, group, b =>
            {
                isThere = true;
                return StoreCodec.TryHardState(b, group, out state, out last, out ends, out held);
            });
            if (complaint is not null || !isThere)
            {
                Damage_NeedsLock(new StoreDamage(StoreDamageKind.HardState, id, null, $"the hard state of group {id} {complaint ?? "is missing"}"));
            }

            var (firstKept, termBefore) = (1UL, 0UL);
            if (ReadBlob_NeedsLock(statements.LogStart, group, b => StoreCodec.TryLogStart(b, group, out firstKept, out termBefore)) is { } lack)
            {
                Damage_NeedsLock(new StoreDamage(StoreDamageKind.HardState, id, null, $"the beginning of the log of group {id} {lack}"));
            }

            var mark = SnapshotMark.None;
            if (ReadBlob_NeedsLock(statements.SnapshotMark, group, b => StoreCodec.TryMark(b, group, out mark)) is { } flaw)
            {
                Damage_NeedsLock(new StoreDamage(StoreDamageKind.SnapshotMark, id, null, $"the snapshot mark of group {id} {flaw}"));
            }

            rows.SnapshotIndex = mark.Index;
            rows.StartAt(firstKept, termBefore);
            (rows.HardState, rows.LastRecorded, rows.RecordedEnds, rows.RecordedHeld) = (state, last, ends, held);
        }
    }

    private void ReadRows_NeedsLock()
    {
        var found = new List<(ushort Group, LogRow Row)>();
        Span<byte> bytes = stackalloc byte[SlotHeader.Bytes];
        var list = statements.ListSlots;
        while (list.Step())
        {
            var (id, capacity) = (list.Number(0), (int)list.Number(1));
            slots.Know(id);
            statements.SlotHeaders.Read(id, 0, bytes);
            var header = SlotHeader.TryRead(bytes);
            if (header is { } row)
            {
                nextSequence = Math.Max(nextSequence, row.Sequence + 1);
            }

            if (header is { } used && groups.TryGetValue(used.Group, out var rows) && used.Sequence >= rows.RecordedEnds.First && used.Sequence <= rows.RecordedEnds.Last)
            {
                found.Add((used.Group, new LogRow(used.Sequence, used.First, used.Last, used.LastTerm, id, capacity)));
            }
            else
            {
                slots.Give(id, capacity);
            }
        }

        list.Reset();
        statements.SlotHeaders.Close();
        foreach (var (group, row) in found.OrderBy(f => f.Row.Sequence))
        {
            groups[group].Add(row, freeRow);
        }

        foreach (var rows in groups.Values)
        {
            rows.LacksEnds = rows.Ends != rows.RecordedEnds;
        }
    }

    private void ReadCheckpoints_NeedsLock()
    {
        var list = statements.ListCheckpoints;
        while (list.Step())
        {
            checkpoints[list.Number(0)] = (ulong)list.Number(1);
            var rows = Group_NeedsLock(list.Number(0) >> 16);
            rows.Held = rows.Held.With(list.Number(0), (ulong)list.Number(1));
        }

        list.Reset();
        var named = checkpoints.Values.ToHashSet();
        var newest = named.Count == 0 ? 0UL : named.Max();
        var from = 0L;
        while (NextChunk_NeedsLock(from) is { } chunk)
        {
            var generation = (ulong)(chunk >> StoreSchema.ChunkBits);
            newest = Math.Max(newest, generation);
            if (!named.Contains(generation) && !staging.ContainsKey(generation))
            {
                garbage.AddLast(generation);
            }

            from = StoreSchema.ChunkKey(generation + 1, 0);
        }

        Interlocked.Exchange(ref lastGeneration, Math.Max(Interlocked.Read(ref lastGeneration), (long)newest));
    }

    private GroupRows Group_NeedsLock(long key)
    {
        var group = (ushort)key;
        if (!groups.TryGetValue(group, out var rows))
        {
            groups[group] = rows = new GroupRows();
        }

        return rows;
    }
}
