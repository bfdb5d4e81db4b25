using System.Runtime.InteropServices;
using ShardConsole.NodeAgent.Store.Wal;
using SQLitePCL;

namespace ShardConsole.NodeAgent.Store;

/// <summary>An error that SQLite reported; leaves the folder only as a <see cref="StoreResult"/>.</summary>
internal sealed class StoreDatabaseException(int code, string message) : Exception(message)
{
    /// <summary>Extended result code.</summary>
    public int Code { get; } = code;

    /// <summary>Primary result code.</summary>
    public int PrimaryCode => Code & 0xff;
}

/// <summary>One connection to SQLite and what is asked of it. Not thread-safe.</summary>
internal sealed class StoreDatabase : IDisposable
{
    private const int DbStatusCacheWrite = 9;
    private const int DatabasePointer = 7;
    private const int LogPointer = 28;
    private readonly sqlite3 handle;
    private readonly List<StoreStatement> statements = [];
    private readonly List<StoreBlobParts> parts = [];
    private WalFrameCounter? frames;
    private EarlyCheckpoint? early;

    static StoreDatabase()
    {
        Batteries_V2.Init();
        WalSync.Install();
    }

    private StoreDatabase(sqlite3 handle) => this.handle = handle;

    /// <summary>Opens or makes a database file.</summary>
    public static StoreDatabase Open(string path)
    {
        var code = raw.sqlite3_open_v2(path, out var handle, raw.SQLITE_OPEN_READWRITE | raw.SQLITE_OPEN_CREATE | raw.SQLITE_OPEN_NOMUTEX, null);
        if (code != raw.SQLITE_OK)
        {
            var message = raw.sqlite3_errmsg(handle).utf8_to_string();
            handle.Dispose();
            throw new StoreDatabaseException(code, message);
        }

        _ = raw.sqlite3_extended_result_codes(handle, 1);
        return new StoreDatabase(handle);
    }

    /// <summary>Frames in the write-ahead log up to the end of the last commit since it was moved, from <see cref="CountWalFrames"/> on; 0: there was none.</summary>
    public int WalFrames => frames?.Frames ?? 0;

    /// <summary>False while a transaction is open.</summary>
    public bool IsIdle => raw.sqlite3_get_autocommit(handle) != 0;

    /// <summary>Compiles a statement that lives as long as the connection.</summary>
    public StoreStatement Prepare(string sql)
    {
        Check(raw.sqlite3_prepare_v3(handle, sql, raw.SQLITE_PREPARE_PERSISTENT, out var compiled));
        var statement = new StoreStatement(this, compiled);
        statements.Add(statement);
        return statement;
    }

    /// <summary>Access to parts of a table's blobs, for as long as the connection lives.</summary>
    public StoreBlobParts PartsOf(string table, bool writes)
    {
        var opened = new StoreBlobParts(this, handle, table, writes);
        parts.Add(opened);
        return opened;
    }

    /// <summary>Runs one statement and answers the first column of its first row as text; empty where there is none.</summary>
    public string Execute(string sql)
    {
        Check(raw.sqlite3_prepare_v2(handle, sql, out var compiled));
        using (compiled)
        {
            var code = raw.sqlite3_step(compiled);
            if (code == raw.SQLITE_DONE)
            {
                return "";
            }

            if (code != raw.SQLITE_ROW)
            {
                Check(code);
            }

            var text = raw.sqlite3_column_text(compiled, 0).utf8_to_string() ?? "";
            while ((code = raw.sqlite3_step(compiled)) == raw.SQLITE_ROW)
            {
            }

            Check(code == raw.SQLITE_DONE ? raw.SQLITE_OK : code);
            return text;
        }
    }

    /// <summary>Moves the write-ahead log into the database; with <paramref name="truncate"/> cuts its file to nothing.</summary>
    public void CheckpointWal(bool truncate)
    {
        frames?.Forget();
        early?.Spare();
        var code = raw.sqlite3_wal_checkpoint_v2(handle, "main", truncate ? raw.SQLITE_CHECKPOINT_TRUNCATE : raw.SQLITE_CHECKPOINT_PASSIVE, out _, out _);
        early?.Restart();
        Check(code);
    }

    /// <summary>Begins to count; after the automatic moving of the log was switched off.</summary>
    public void CountWalFrames() => frames ??= new WalFrameCounter(handle);

    /// <summary>Moves some pages of the log before <see cref="CheckpointWal"/> does; true: it can, and will hardly wait for the disk.</summary>
    public bool MoveWalEarly(int maxPages)
    {
        if (early is null && WalSync.PagesOf(FileOf(LogPointer)) is { } pages)
        {
            DatabaseWrites.Spare(FileOf(DatabasePointer), pages);
            early = new EarlyCheckpoint(FileOf(LogPointer), FileOf(DatabasePointer), pages);
        }

        return early?.Move(WalFrames, maxPages) != false;
    }

    /// <summary>Closing must not move the write-ahead log into the database.</summary>
    public void KeepWalOnClose() => _ = raw.sqlite3_db_config(handle, raw.SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, out _);

    /// <summary>Pages written since the last call.</summary>
    public int TakePagesWritten()
    {
        _ = raw.sqlite3_db_status(handle, DbStatusCacheWrite, out var pages, out _, 1);
        return pages;
    }

    /// <summary>Throws what SQLite reported, unless it is OK.</summary>
    public void Check(int code)
    {
        if (code != raw.SQLITE_OK)
        {
            throw new StoreDatabaseException(code, raw.sqlite3_errmsg(handle).utf8_to_string());
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        parts.ForEach(p => p.Close());
        foreach (var statement in statements)
        {
            statement.Dispose();
        }

        handle.Dispose();
        frames?.Dispose();
    }

    /// <summary>SQLite's object of one of its files; 0: there is none.</summary>
    private unsafe nint FileOf(int which)
    {
        nint file = 0;
        return sqlite3_file_control(handle.DangerousGetHandle(), 0, which, &file) == raw.SQLITE_OK ? file : 0;
    }

#pragma warning disable SYSLIB1054, CA5392 // SQLite's own library, as its package brings it
    [DllImport("e_sqlite3")]
    private static extern unsafe int sqlite3_file_control(nint database, nint name, int operation, void* argument);
#pragma warning restore SYSLIB1054, CA5392
}
