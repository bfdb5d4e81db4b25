using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ShardConsole.NodeAgent.Store.Wal;

namespace ShardConsole.NodeAgent.Store;

/// <summary>
/// The part of the layer that lies under the database's own file, to which SQLite writes only when it moves its log there: a page that <see cref="EarlyCheckpoint"/> has moved is not
/// written again (<see cref="WalPages"/>).
/// </summary>
internal static unsafe partial class DatabaseWrites
{
    private const int ReadWriteCloseOnExec = 0x80002;
    private const uint StartWritingOnly = 2;
    private static readonly Lock Gate = new();
    private static readonly Dictionary<nint, nint> Patched = [];
    private static readonly Dictionary<nint, DatabaseFile> Files = [];

    /// <summary>Puts the layer over a database's file that was just opened.</summary>
    public static void Attach(nint name, nint file)
    {
        // Of its own, since where SQLite keeps its one is its secret. Closing any descriptor of a file drops the process's locks on it: this one goes after SQLite's.
        var descriptor = open((byte*)name, ReadWriteCloseOnExec);
        lock (Gate)
        {
            var methods = *(nint*)file;
            if (!Patched.TryGetValue(methods, out var patched))
            {
                patched = Patched[methods] = SqliteFiles.CopyOf(methods);
                *(nint*)(patched + SqliteFiles.Close) = (nint)(delegate* unmanaged[Cdecl]<nint, int>)&Close;
                *(nint*)(patched + SqliteFiles.Write) = (nint)(delegate* unmanaged[Cdecl]<nint, byte*, int, long, int>)&Write;
            }

            *(nint*)file = patched;
            Files[file] = new DatabaseFile(methods, descriptor, null);
        }
    }

    /// <summary>From now on the file is spared what the pages of its log say.</summary>
    public static void Spare(nint file, WalPages pages)
    {
        lock (Gate)
        {
            Files[file] = Files[file] with { Pages = pages };
        }
    }

    /// <summary>Has the system begin to write a part of the file to the disk, and does not wait for it. A hint: only a sync says that it is there, and tells errors.</summary>
    public static void StartWriting(nint file, long from, long bytes) => _ = sync_file_range(FileOf(file).Descriptor, from, bytes, StartWritingOnly);

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Write(nint file, byte* bytes, int count, long at)
    {
        var (methods, _, pages) = FileOf(file);
        var spared = pages is null ? false : pages.SparesWrite(count, at);
        return spared switch
        {
            true => SqliteFiles.Ok,
            false => SqliteFiles.WriteBy(methods, file, bytes, count, at),
            null => SqliteFiles.WriteError,
        };
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Close(nint file)
    {
        DatabaseFile closed;
        lock (Gate)
        {
            _ = Files.Remove(file, out closed);
        }

        var code = SqliteFiles.CloseBy(closed.Methods, file);
        _ = close(closed.Descriptor);
        return code;
    }

    private static DatabaseFile FileOf(nint file)
    {
        lock (Gate)
        {
            return Files[file];
        }
    }

    [LibraryImport("libc")]
    private static partial int open(byte* path, int flags);

    [LibraryImport("libc")]
    private static partial int close(int descriptor);

    [LibraryImport("libc")]
    private static partial int sync_file_range(int descriptor, long from, long bytes, uint flags);

    /// <summary>An open database.</summary>
    /// <param name="Methods">What lies below.</param>
    /// <param name="Descriptor">Of this layer; below 0 where it could not be had.</param>
    /// <param name="Pages">Of its log; null while nothing was moved early.</param>
    private readonly record struct DatabaseFile(nint Methods, int Descriptor, WalPages? Pages);
}
