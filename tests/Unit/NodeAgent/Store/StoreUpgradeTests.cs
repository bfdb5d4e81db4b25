using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.Store;
using static ShardConsole.Unit.NodeAgent.Store.StoreFolder;

namespace ShardConsole.Unit.NodeAgent.Store;

public sealed class StoreUpgradeTests : IDisposable
{
    private readonly StoreFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public void A_store_of_format_1_keeps_its_logs()
    {
        string before;
        using (var store = folder.Open())
        {
            MustCommit(store, b =>
            {
                b.SetHardState(Group, new HardState(3, 1, 5));
                b.Append(Group, Entries(1, 4, 1));
            });
            MustCommit(store, b => b.Append(Group, Entries(5, 5, 2)));
            MustCommit(store, b => b.Append(Group, Entries(8, 1, 3, bytes: 30_000)));
            MustCommit(store, b =>
            {
                b.SetSnapshot(Group, new SnapshotMark(5, 2, ConfigurationState.OfVoters([1])));
                b.TruncateBefore(Group, 6, 2);
            });
            before = Show(store.LoadGroup(Group).Log);
        }

        MakeFormat1();
        using (var store = folder.Open())
        {
            Assert.Equal((before, 0), (Show(store.LoadGroup(Group).Log), store.Damages.Count));
            MustCommit(store, b => b.Append(Group, Entries(9, 1, 4)));
        }

        using var again = folder.Open();
        Assert.Equal((9UL, 0), (again.LoadGroup(Group).Log.LastIndex, again.LoadGroup(Group).Damages.Count));
    }

    [Fact]
    public void A_store_of_format_2_names_from_then_on_what_it_holds()
    {
        using (var store = folder.Open())
        {
            MustCommit(store, b =>
            {
                b.SetHardState(Group, new HardState(3, 1, 2));
                b.Append(Group, Entries(1, 4, 1));
                b.SetRecord(Group, "record"u8.ToArray());
            });
        }

        MakeFormat2();
        using (var store = folder.Open())
        {
            Assert.Equal((4UL, 0), (store.LoadGroup(Group).Log.LastIndex, StoreVerifier.Verify(store).Damages.Count));
        }

        folder.Execute("DELETE FROM group_record");
        using var again = folder.Open();
        Assert.Contains(again.LoadGroup(Group).Damages, d => d.Kind == StoreDamageKind.GroupRecord);
    }

    /// <summary>Neither the identity nor the hard state names any row of another table.</summary>
    private void MakeFormat2()
    {
        using var database = StoreDatabase.Open(folder.Database);
        var (first, last) = ((ulong)0, (ulong)0);
        var slots = database.Prepare("SELECT data FROM log_slot");
        while (slots.Step())
        {
            last = (ulong)SlotHeader.TryRead(slots.Blob(0))!.Value.Sequence;
            first = first == 0 ? last : first;
        }

        slots.Dispose();
        Write("hard_state", Group.Value, StoreBlobKind.HardState, [Group.Value, 3, 1, 2, 4, first, last]);
        Write("identity", 1, StoreBlobKind.Identity, [77, 1]);
        database.Execute("PRAGMA user_version = 2");

        void Write(string table, long id, StoreBlobKind kind, ulong[] fields)
        {
            var writer = new StoreBlobWriter();
            writer.Begin(kind);
            foreach (var field in fields)
            {
                writer.UInt64(field);
            }

            var blob = writer.Finish().ToArray();
            blob[0] = 2;
            System.Buffers.Binary.BinaryPrimitives.WriteUInt32LittleEndian(blob.AsSpan(4), StoreBlobReader.Checksum(blob));
            new StoreBlobTable(database, table).Write(id, blob);
        }
    }

    /// <summary>Every row goes back into a table of its own, with those that are needed no more, as format 1 had it.</summary>
    private void MakeFormat1()
    {
        using var database = StoreDatabase.Open(folder.Database);
        database.Execute(
            "CREATE TABLE log (seq INTEGER PRIMARY KEY, grp INTEGER NOT NULL, first INTEGER NOT NULL, count INTEGER NOT NULL, last_term INTEGER NOT NULL, data BLOB NOT NULL)");
        var write = database.Prepare("INSERT INTO log VALUES (?1, ?2, ?3, ?4, ?5, ?6)");
        var read = database.Prepare("SELECT data FROM log_slot");
        var rows = 0;
        while (read.Step())
        {
            var header = SlotHeader.TryRead(read.Blob(0))!.Value;
            write.Bind(1, header.Sequence).Bind(2, header.Group).Bind(3, (long)header.First).Bind(4, header.Count).Bind(5, (long)header.LastTerm)
                .Bind(6, read.Blob(0).Slice(SlotHeader.Bytes, header.Length)).Run();
            rows++;
        }

        Assert.Equal(3, rows);
        read.Dispose();
        var blob = new StoreBlobWriter();
        blob.Begin(StoreBlobKind.HardState);
        foreach (var field in new ulong[] { Group.Value, 3, 1, 5, 8 })
        {
            blob.UInt64(field);
        }

        new StoreBlobTable(database, "hard_state").Write(Group.Value, blob.Finish());
        database.Execute("DROP TABLE log_slot");
        database.Execute("PRAGMA user_version = 1");
    }
}
