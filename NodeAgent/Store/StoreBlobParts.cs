using SQLitePCL;

namespace ShardConsole.NodeAgent.Store;

/// <summary>
/// Parts of a table's blobs, read and written where they stand (sqlite.org/c3ref/blob_open.html): only the pages of the part are touched. A write belongs to the transaction that
/// is open, which can end only after <see cref="Close"/>. Not thread-safe.
/// </summary>
/// <param name="database">For its errors.</param>
/// <param name="handle">Its connection.</param>
/// <param name="table">Has its blobs in the column "data".</param>
/// <param name="writes">Whether parts are written.</param>
internal sealed class StoreBlobParts(StoreDatabase database, sqlite3 handle, string table, bool writes)
{
    private sqlite3_blob? open;

    /// <summary>Writes into a row's blob, which keeps its length.</summary>
    public void Write(long id, int at, ReadOnlySpan<byte> bytes)
    {
        Seek(id);
        database.Check(raw.sqlite3_blob_write(open, bytes, at));
    }

    /// <summary>Reads a part of a row's blob; it is as long.</summary>
    public void Read(long id, int at, Span<byte> bytes)
    {
        Seek(id);
        database.Check(raw.sqlite3_blob_read(open, bytes, at));
    }

    /// <summary>Lets go of the last row. Never throws: what a write met was told by it.</summary>
    public void Close()
    {
        if (open is not null)
        {
            _ = raw.sqlite3_blob_close(open);
            open = null;
        }
    }

    private void Seek(long id)
    {
        if (open is not null)
        {
            database.Check(raw.sqlite3_blob_reopen(open, id));
            return;
        }

        var code = raw.sqlite3_blob_open(handle, "main", table, "data", id, writes ? 1 : 0, out var blob);
        open = code == raw.SQLITE_OK ? blob : null;
        database.Check(code);
    }
}
