using System.Runtime.InteropServices;

namespace ShardConsole.NodeAgent.Store.Wal;

/// <summary>
/// Keeps SQLite's write-ahead log a little longer than what it holds. A sync of a file that has grown writes its length too, which is a second wait for the disk; so the file grows
/// once for many small commits. Ahead of them stand zeros: SQLite and <see cref="WalInspector"/> take them for the end, like the leftovers of a log that began anew.
/// Not thread-safe, as a file of a connection is not.
/// </summary>
/// <param name="file">SQLite's file.</param>
/// <param name="methods">SQLite's own methods of it.</param>
internal sealed unsafe class WalRoom(nint file, nint methods)
{
    /// <summary>How much the file grows at once. Less than what one commit of this size or more writes would not pay for writing its place twice.</summary>
    public const int GrowthBytes = 256 << 10;

    private const int PieceBytes = 64 << 10;
    private static readonly nint Zeros = (nint)NativeMemory.AllocZeroed(PieceBytes);
    private long length = -1;
    private long end;
    private long unsynced;

    /// <summary>SQLite wrote, or will before the next sync.</summary>
    public void Wrote(long at, int count)
    {
        end = Math.Max(end, at + count);
        unsynced += count;
    }

    /// <summary>The file was cut.</summary>
    public void Cut() => (length, end, unsynced) = (-1, 0, 0);

    /// <summary>Before a sync, with all that is to be synced written: lets the file grow where one more commit like this one would do it. An error only means that it does not.</summary>
    public void Grow()
    {
        var commit = unsynced;
        unsynced = 0;

        // The header stands alone until it is durable: a log that goes on behind none is taken for damaged.
        if (end <= WalInspector.FileHeaderBytes || commit >= GrowthBytes || end + commit <= length)
        {
            return;
        }

        var size = 0L;
        if (((delegate* unmanaged[Cdecl]<nint, long*, int>)(*(nint*)(methods + SqliteFiles.Size)))(file, &size) != SqliteFiles.Ok)
        {
            return;
        }

        length = Math.Max(size, end);
        if (end + commit <= length)
        {
            return;
        }

        for (var target = end + GrowthBytes; length < target;)
        {
            var piece = (int)Math.Min(PieceBytes, target - length);
            if (SqliteFiles.WriteBy(methods, file, (byte*)Zeros, piece, length) != SqliteFiles.Ok)
            {
                return;
            }

            length += piece;
        }
    }
}
