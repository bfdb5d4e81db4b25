using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Store;

/// <summary>
/// Brings a store of format 1 to format 2, in one transaction: a program that is stopped in the middle finds the old one. From format 2 on nothing has to be moved: what the newer
/// format names of a group is written when the store is opened.
/// </summary>
internal static class StoreUpgrade
{
    /// <summary>Format 1 kept each row of a log in a row of its own table, which was deleted when the log no longer needed it. A damaged blob stays as it is, to be found as such.</summary>
    /// <param name="pageBytes">SQLite's page.</param>
    public static void FromFormat1(StoreDatabase database, int pageBytes)
    {
        database.Execute("BEGIN IMMEDIATE");
        database.Execute(StoreSchema.LogSlots);
        using (var statements = new Statements(database))
        {
            var slots = new SlotPool(pageBytes);
            foreach (var (group, rows) in RowsOf(statements))
            {
                foreach (var row in rows.Rows)
                {
                    Copy(statements, slots, group, row);
                }

                RecordEnds(statements, group, rows);
            }

            statements.Slots.Close();
        }

        database.Execute("DROP TABLE log");
        database.Execute("PRAGMA user_version = 2");
        database.Execute("COMMIT");
    }

    private static Dictionary<ushort, GroupRows> RowsOf(Statements statements)
    {
        var groups = new Dictionary<ushort, GroupRows>();
        for (var list = statements.List; list.Step();)
        {
            var group = (ushort)list.Number(1);
            if (!groups.TryGetValue(group, out var rows))
            {
                groups[group] = rows = new GroupRows();
            }

            var first = (ulong)list.Number(2);
            rows.Add(new LogRow(list.Number(0), first, first + (ulong)list.Number(3) - 1, (ulong)list.Number(4), 0, 0), static _ => { });
        }

        statements.List.Reset();
        foreach (var (group, rows) in groups)
        {
            var start = statements.LogStart.Read.Bind(1, group);
            if (start.Step() && StoreCodec.TryLogStart(start.Blob(0), group, out var firstKept, out _) is null)
            {
                rows.DropBefore(firstKept, static _ => { });
            }

            start.Reset();
        }

        return groups;
    }

    private static void Copy(Statements statements, SlotPool slots, ushort group, in LogRow row)
    {
        var read = statements.Read.Bind(1, row.Sequence);
        if (read.Step())
        {
            var data = read.Blob(2);
            var (slot, capacity, _) = slots.Take(SlotHeader.Bytes + data.Length);
            Span<byte> header = stackalloc byte[SlotHeader.Bytes];
            new SlotHeader(row.Sequence, group, (int)read.Number(0), row.First, (ulong)read.Number(1), data.Length).Write(header);
            statements.Add.Bind(1, slot).Bind(2, capacity).Run();
            statements.Slots.Write(slot, 0, header);
            statements.Slots.Write(slot, SlotHeader.Bytes, data);
        }

        read.Reset();
    }

    private static void RecordEnds(Statements statements, ushort group, GroupRows rows)
    {
        var read = statements.HardState.Read.Bind(1, group);
        var (state, last) = (default(HardState), 0UL);
        var isSound = read.Step() && StoreCodec.TryHardState(read.Blob(0), group, out state, out last, out _, out _) is null;
        read.Reset();
        if (isSound)
        {
            statements.HardState.Write(group, StoreCodec.HardState(statements.Blob, group, state, last, rows.Ends, null));
        }
    }

    /// <summary>What is asked of the old store.</summary>
    private sealed class Statements(StoreDatabase database) : IDisposable
    {
        public StoreStatement List { get; } = database.Prepare("SELECT seq, grp, first, count, last_term FROM log ORDER BY seq");

        public StoreStatement Read { get; } = database.Prepare("SELECT count, last_term, data FROM log WHERE seq = ?1");

        public StoreStatement Add { get; } = database.Prepare("INSERT INTO log_slot (id, data) VALUES (?1, zeroblob(?2))");

        public StoreBlobParts Slots { get; } = database.PartsOf("log_slot", writes: true);

        public StoreBlobTable LogStart { get; } = new(database, "log_start");

        public StoreBlobTable HardState { get; } = new(database, "hard_state");

        public StoreBlobWriter Blob { get; } = new();

        public void Dispose()
        {
            List.Dispose();
            Read.Dispose();
            Add.Dispose();
        }
    }
}
