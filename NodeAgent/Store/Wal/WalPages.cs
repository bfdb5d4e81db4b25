using System.Buffers.Binary;

namespace ShardConsole.NodeAgent.Store.Wal;

/// <summary>
/// Which page of the database each frame of SQLite's log holds, as SQLite writes them (sqlite.org/fileformat2.html, section 4.1), and which of them
/// <see cref="EarlyCheckpoint"/> has moved. One thread.
/// <para>
/// When SQLite moves its log it reads the newest frame of each page, one after the other, and writes what it read into the database before it reads the next (walCheckpoint in its
/// wal.c). Of a frame that was moved both are spared: to read tens of thousands of pages twice, only to find them equal, kept all commits waiting for half a second.
/// </para>
/// </summary>
internal sealed class WalPages
{
    /// <summary>Bytes of the log before its first frame.</summary>
    public const int HeaderBytes = 32;

    /// <summary>Bytes of a frame before its page.</summary>
    public const int FrameHeaderBytes = 24;

    private uint[] pages = [];
    private bool[] moved = [];
    private bool isSparing;

    // The page that SQLite believes to have read, and will write next; 0: it has really read.
    private uint owed;

    /// <summary>Bytes of a page; 0 until the log began under these eyes.</summary>
    public int PageBytes { get; private set; }

    /// <summary>Sees a piece that is being written.</summary>
    public void Note(ReadOnlySpan<byte> piece, long at)
    {
        if (at == 0 && piece.Length == HeaderBytes)
        {
            PageBytes = (int)BinaryPrimitives.ReadUInt32BigEndian(piece[8..]);
        }
        else if (PageBytes > 0 && piece.Length == FrameHeaderBytes && Math.DivRem(at - HeaderBytes, FrameHeaderBytes + PageBytes) is (var frame, 0))
        {
            if (frame >= pages.Length)
            {
                Array.Resize(ref pages, (int)Math.Max(1024, frame * 2));
            }

            pages[frame] = BinaryPrimitives.ReadUInt32BigEndian(piece);
        }
    }

    /// <summary>The page in a frame, both counted from 1; 0: not known.</summary>
    public uint PageIn(int frame) => frame <= pages.Length ? pages[frame - 1] : 0;

    /// <summary>The page in a frame stands in the database, as this frame has it or a later one that was moved as well.</summary>
    public void NoteMoved(int frame)
    {
        if (frame > moved.Length)
        {
            Array.Resize(ref moved, Math.Max(pages.Length, frame));
        }

        moved[frame - 1] = true;
    }

    /// <summary>SQLite moves the log now: it is spared what was moved. Until <see cref="Restart"/>.</summary>
    public void Spare() => isSparing = true;

    /// <summary>SQLite has tried to move the log: its frames begin anew, or have to be moved once more.</summary>
    public void Restart()
    {
        (isSparing, owed) = (false, 0);
        Array.Clear(moved);
    }

    /// <summary>True: a read of the log is left out, and nothing may be done with what it should have brought but <see cref="SparesWrite"/>.</summary>
    public bool SparesRead(int count, long at)
    {
        if (!isSparing || count != PageBytes || Math.DivRem(at - HeaderBytes - FrameHeaderBytes, FrameHeaderBytes + PageBytes) is not (var frame, 0) || frame >= moved.Length || !moved[frame])
        {
            owed = 0;
            return false;
        }

        owed = pages[frame];
        return true;
    }

    /// <summary>True: a write to the database is left out, since it stands there. Null: SQLite would write what it has not read, which must fail.</summary>
    public bool? SparesWrite(int count, long at)
    {
        if (owed == 0)
        {
            return false;
        }

        var isOwed = count == PageBytes && at == (owed - 1L) * PageBytes;
        owed = 0;
        return isOwed ? true : null;
    }

    /// <summary>Where a frame's page stands in the log.</summary>
    public long OffsetOf(int frame) => HeaderBytes + ((long)(frame - 1) * (FrameHeaderBytes + PageBytes)) + FrameHeaderBytes;
}
