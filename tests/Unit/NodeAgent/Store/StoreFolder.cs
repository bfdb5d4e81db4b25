using System.Text;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.Store;
using ShardConsole.NodeAgent.Store.Wal;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.NodeAgent.Store;

/// <summary>A data folder of its own, deleted at the end, and what tests do with stores in it.</summary>
internal sealed class StoreFolder : IDisposable
{
    public const int WalFrameBytes = 4096 + 24;
    public static readonly GroupId Group = new(3);
    private readonly List<NodeStore> opened = [];

    public string Path { get; } = Directory.CreateTempSubdirectory("store-test-").FullName;

    public string Database => System.IO.Path.Combine(Path, StoreOptions.FileName);

    public string Wal => Database + "-wal";

    /// <summary>Where the last good frame of the log ends: its file is longer.</summary>
    public int WalEnd => WalInspector.FileHeaderBytes + ((int)WalInspector.Inspect(Wal, powerMayHaveFailed: false).GoodFrames * WalFrameBytes);

    public string Mark => System.IO.Path.Combine(Path, CommitMark.FileName);

    public StoreOptions Options => new() { Folder = Path };

    public NodeStore Open(StoreOptions? options = null)
    {
        var opening = NodeStore.Open(options ?? Options, () => 77);
        Assert.True(opening.Succeeded, opening.Message);
        opened.Add(opening.Store);
        return opening.Store;
    }

    public StoreOpening TryOpen() => NodeStore.Open(Options, () => 78);

    /// <summary>A copy of the files as they are, as kill -9 would leave them.</summary>
    public StoreFolder Crash(bool sameBoot = true)
    {
        var copy = new StoreFolder();
        File.Copy(Database, copy.Database);
        if (File.Exists(Wal))
        {
            File.Copy(Wal, copy.Wal);
        }

        if (File.Exists(Mark))
        {
            File.Copy(Mark, copy.Mark);
        }

        if (sameBoot && File.Exists("/proc/sys/kernel/random/boot_id"))
        {
            File.WriteAllText(System.IO.Path.Combine(copy.Path, "node.lock"), File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim());
        }

        return copy;
    }

    /// <summary>Changes the closed database by SQL.</summary>
    public void Execute(string sql)
    {
        using var database = StoreDatabase.Open(Database);
        database.Execute(sql);
    }

    /// <summary>Changes the place of the newest row of <see cref="Group"/>'s log that begins at an entry; null deletes it.</summary>
    public void ChangeRow(int first, Func<byte[], byte[]?> change)
    {
        using var database = StoreDatabase.Open(Database);
        var read = database.Prepare("SELECT id, data FROM log_slot");
        var (found, id, data) = (0L, 0L, Array.Empty<byte>());
        while (read.Step())
        {
            if (SlotHeader.TryRead(read.Blob(1)) is { } header && header.Group == Group.Value && header.First == (ulong)first && header.Sequence > found)
            {
                (found, id, data) = (header.Sequence, read.Number(0), read.Blob(1).ToArray());
            }
        }

        read.Reset();
        Assert.NotEqual(0, found);
        if (change(data) is { } changed)
        {
            database.Prepare("UPDATE log_slot SET data = ?2 WHERE id = ?1").Bind(1, id).Bind(2, changed).Run();
        }
        else
        {
            database.Prepare("DELETE FROM log_slot WHERE id = ?1").Bind(1, id).Run();
        }
    }

    /// <summary>Flips one bit in the middle of the first blob of a table; in a place of the log, in the middle of the row that it holds.</summary>
    public void FlipBlob(string table)
    {
        using var database = StoreDatabase.Open(Database);
        var read = database.Prepare($"SELECT rowid, data FROM {table} LIMIT 1");
        Assert.True(read.Step());
        var (id, data) = (read.Number(0), read.Blob(1).ToArray());
        read.Reset();
        data[table == "log_slot" ? SlotHeader.Bytes + (SlotHeader.TryRead(data)!.Value.Length / 2) : data.Length / 2] ^= 4;
        database.Prepare($"UPDATE {table} SET data = ?2 WHERE rowid = ?1").Bind(1, id).Bind(2, data).Run();
    }

    public static List<Entry> Entries(ulong first, int count, ulong term, int bytes = 20) =>
        [.. Enumerable.Range(0, count).Select(i => new Entry(term, first + (ulong)i, EntryKind.Normal, Encoding.ASCII.GetBytes($"{term}/{first + (ulong)i}".PadRight(bytes))))];

    public static string Show(ILogReader log) =>
        string.Join(' ', log.Read(log.FirstIndex, log.LastIndex + 1, long.MaxValue).Select(e => $"{e.Index}:{e.Term}:{e.Kind}:{Encoding.ASCII.GetString(e.Data.Span).Trim()}"))
        + $" [{log.FirstIndex}..{log.LastIndex}] before {log.TermOf(log.FirstIndex - 1)} state {log.InitialHardState} mark {log.Snapshot.Index}/{log.Snapshot.Term}";

    public static StoreResult Commit(NodeStore store, Action<StoreBatch> fill)
    {
        var batch = new StoreBatch();
        fill(batch);
        return store.Commit(batch);
    }

    public static void MustCommit(NodeStore store, Action<StoreBatch> fill) => Assert.Equal(StoreResult.Success, Commit(store, fill));

    public void Dispose()
    {
        opened.ForEach(s => s.Dispose());
        Directory.Delete(Path, recursive: true);
    }
}
