using ShardConsole.NodeAgent.Store.Wal;

namespace ShardConsole.NodeAgent.Store;

/// <summary>
/// Moves the pages of SQLite's log into the database before SQLite does, a few at a time between commits, while the system writes them to the disk meanwhile. SQLite itself moves
/// all of them at once and waits for the disk, up to a second in which nothing can be committed; when it does so after this, they stand where they belong.
/// <para>
/// Nothing is lost by it at any moment: only pages of finished, synced commits are moved; the log keeps them until SQLite has moved and synced them itself; and as long as the log
/// has a page, SQLite reads it there and not in the database (sqlite.org/wal.html, section 2.2).
/// </para>
/// </summary>
/// <param name="log">SQLite's file of the log.</param>
/// <param name="database">SQLite's file of the database.</param>
/// <param name="pages">What the log's frames hold.</param>
internal sealed unsafe class EarlyCheckpoint(nint log, nint database, WalPages pages)
{
    private readonly Dictionary<uint, int> newest = [];
    private readonly List<(uint Page, int Frame)> todo = [];
    private byte[] page = [];
    private int next;
    private int taken;

    /// <summary>SQLite moves the log now, and is spared what was moved.</summary>
    public void Spare() => pages.Spare();

    /// <summary>SQLite has moved the log, or failed to: all that follows begins anew.</summary>
    public void Restart()
    {
        pages.Restart();
        todo.Clear();
        (next, taken) = (0, 0);
    }

    /// <summary>Moves up to so many pages. True: only about as many are left, or moving them failed, and SQLite can take its turn (what fails now it will be told too).</summary>
    /// <param name="frames">Frames of the log up to the end of the last commit.</param>
    /// <param name="maxPages">Bounds how long it takes.</param>
    public bool Move(int frames, int maxPages)
    {
        if (next == todo.Count)
        {
            if (frames - taken <= maxPages)
            {
                return true;
            }

            Gather(frames);
            if (todo.Count == 0)
            {
                return true;
            }
        }

        var until = Math.Min(next + maxPages, todo.Count);
        var first = todo[next].Page;
        for (; next < until; next++)
        {
            if (!TryMove(todo[next]))
            {
                return true;
            }
        }

        DatabaseWrites.StartWriting(database, (first - 1L) * pages.PageBytes, (todo[until - 1].Page - first + 1L) * pages.PageBytes);
        return false;
    }

    /// <summary>The newest version of each page since the last round, in the order in which they stand in the database.</summary>
    private void Gather(int frames)
    {
        newest.Clear();
        for (var frame = taken + 1; frame <= frames; frame++)
        {
            newest[pages.PageIn(frame)] = frame;
        }

        // A frame that was not seen being written is left to SQLite.
        _ = newest.Remove(0);
        todo.Clear();
        todo.AddRange(newest.Select(p => (p.Key, p.Value)));
        todo.Sort();
        (next, taken) = (0, frames);
    }

    private bool TryMove((uint Page, int Frame) moved)
    {
        if (page.Length != pages.PageBytes)
        {
            page = new byte[pages.PageBytes];
        }

        fixed (byte* bytes = page)
        {
            if (SqliteFiles.ReadBy(*(nint*)log, log, bytes, page.Length, pages.OffsetOf(moved.Frame)) != SqliteFiles.Ok
                || SqliteFiles.WriteBy(*(nint*)database, database, bytes, page.Length, (moved.Page - 1L) * page.Length) != SqliteFiles.Ok)
            {
                return false;
            }
        }

        pages.NoteMoved(moved.Frame);
        return true;
    }
}
