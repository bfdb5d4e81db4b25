using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ShardConsole.NodeAgent.Store.Wal;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Store.Failpoints;

/// <summary>What happens at a point of a file instead of its success; null: nothing.</summary>
/// <param name="point">write.before, write.after, fsync.before or fsync.after.</param>
/// <param name="path">Of the file.</param>
internal delegate FailpointAction? FileFault(string point, string path);

/// <summary>
/// A layer between SQLite and its files: a copy of SQLite's own file system (sqlite.org/c3ref/vfs.html) whose files ask at each write and sync whether it is to fail: the
/// failpoints, or whoever installed it. Only installed where faults are wanted. Where power is to fail it remembers what each write replaced until the file is synced.
/// </summary>
internal static unsafe class FaultyFiles
{
    private const int Ok = SqliteFiles.Ok;
    private const int Full = 13;
    private const int WriteError = 10 | (3 << 8);

    // SQLite's own methods take less than 128 KiB at a time, and do a part of more.
    private const int LongestPiece = 64 << 10;
    private static readonly Lock Gate = new();
    private static readonly Dictionary<nint, nint> Patched = [];
    private static readonly Dictionary<nint, nint> Below = [];
    private static readonly Dictionary<nint, Unsynced> Files = [];
    private static nint below;
    private static bool remembers;
    private static FileFault faults = static (_, _) => null;

    /// <summary>Puts the layer under every database that is opened from here on; once in a process.</summary>
    /// <param name="remember">Power is to fail: <see cref="LoseUnsynced"/> will be called.</param>
    /// <param name="ask">Decides at each point; called by the thread that writes.</param>
    public static void Install(bool remember, FileFault ask)
    {
        (remembers, faults) = (remember, ask);
        WalSync.Install();
        below = SqliteFiles.AddLayer("failpoints", &Open);
    }

    /// <summary>What a power failure may do to the open files below a folder: of the writes since the last sync of each any part is lost. Which, the seed says.</summary>
    public static void LoseUnsynced(long seed, string folder = "")
    {
        lock (Gate)
        {
            var random = new Random((int)seed);
            foreach (var (file, unsynced) in Files.Where(f => f.Value.Path.StartsWith(folder, StringComparison.Ordinal)).OrderBy(f => f.Value.Path, StringComparer.Ordinal))
            {
                unsynced.Lose(file, random);
            }
        }
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Open(nint vfs, nint name, nint file, int flags, int* outFlags)
    {
        var code = SqliteFiles.OpenBelow(below, name, file, flags, outFlags);
        if (code != Ok)
        {
            return code;
        }

        lock (Gate)
        {
            var methods = *(nint*)file;
            if (!Patched.TryGetValue(methods, out var patched))
            {
                patched = Patched[methods] = Patch(methods);
            }

            *(nint*)file = patched;
            Files[file] = new Unsynced(Marshal.PtrToStringUTF8(name) ?? "");
        }

        return Ok;
    }

    private static nint Patch(nint methods)
    {
        var copy = SqliteFiles.CopyOf(methods);
        Below[copy] = methods;
        *(nint*)(copy + SqliteFiles.Close) = (nint)(delegate* unmanaged[Cdecl]<nint, int>)&Close;
        *(nint*)(copy + SqliteFiles.Write) = (nint)(delegate* unmanaged[Cdecl]<nint, byte*, int, long, int>)&Write;
        *(nint*)(copy + SqliteFiles.Truncate) = (nint)(delegate* unmanaged[Cdecl]<nint, long, int>)&Truncate;
        *(nint*)(copy + SqliteFiles.Sync) = (nint)(delegate* unmanaged[Cdecl]<nint, int, int>)&Sync;
        return copy;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Close(nint file)
    {
        lock (Gate)
        {
            Files.Remove(file);
        }

        return ((delegate* unmanaged[Cdecl]<nint, int>)Method(file, SqliteFiles.Close))(file);
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Write(nint file, byte* bytes, int count, long at)
    {
        if (Code(Ask("write.before", file), WriteError) is { } refused)
        {
            return refused;
        }

        if (remembers)
        {
            lock (Gate)
            {
                Files[file].Remember(file, at, count, isCut: false);
            }
        }

        var code = RawWrite(file, bytes, count, at);
        return code == Ok ? Code(Ask("write.after", file), WriteError) ?? Ok : code;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Truncate(nint file, long size)
    {
        if (remembers)
        {
            lock (Gate)
            {
                Files[file].Remember(file, size, (int)Math.Max(0, RawSize(file) - size), isCut: true);
            }
        }

        return RawTruncate(file, size);
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Sync(nint file, int flags)
    {
        if (Code(Ask("fsync.before", file), SqliteFiles.SyncError) is { } refused)
        {
            return refused;
        }

        var code = ((delegate* unmanaged[Cdecl]<nint, int, int>)Method(file, SqliteFiles.Sync))(file, flags);
        if (code != Ok)
        {
            return code;
        }

        lock (Gate)
        {
            Files[file].Clear();
        }

        return Code(Ask("fsync.after", file), SqliteFiles.SyncError) ?? Ok;
    }

    private static FailpointAction? Ask(string point, nint file)
    {
        string path;
        lock (Gate)
        {
            path = Files[file].Path;
        }

        return faults(point, path);
    }

    private static int? Code(FailpointAction? failure, int error) => failure switch
    {
        FailpointAction.Error => error,
        FailpointAction.Full => Full,
        _ => null,
    };

    private static nint Method(nint file, int offset)
    {
        lock (Gate)
        {
            return *(nint*)(Below[*(nint*)file] + offset);
        }
    }

    private static int RawWrite(nint file, byte* bytes, int count, long at) =>
        ((delegate* unmanaged[Cdecl]<nint, byte*, int, long, int>)Method(file, SqliteFiles.Write))(file, bytes, count, at);

    private static int RawTruncate(nint file, long size) => ((delegate* unmanaged[Cdecl]<nint, long, int>)Method(file, SqliteFiles.Truncate))(file, size);

    private static long RawSize(nint file)
    {
        long size;
        return ((delegate* unmanaged[Cdecl]<nint, long*, int>)Method(file, SqliteFiles.Size))(file, &size) == Ok ? size : 0;
    }

    /// <summary>What the writes to a file have replaced since it was synced.</summary>
    private sealed class Unsynced(string path)
    {
        private const int SectorBytes = 512;
        private readonly List<Replaced> writes = [];

        public string Path => path;

        public void Clear() => writes.Clear();

        public void Remember(nint file, long at, int count, bool isCut)
        {
            var size = RawSize(file);
            var old = new byte[Math.Clamp(size - at, 0, count)];
            InPieces(old, (bytes, length, offset) => ((delegate* unmanaged[Cdecl]<nint, byte*, int, long, int>)Method(file, SqliteFiles.Read))(file, (byte*)bytes, length, at + offset));
            writes.Add(new Replaced(at, count, old, size, isCut));
        }

        public void Lose(nint file, Random random)
        {
            var kept = 0L;
            for (var i = writes.Count - 1; i >= 0; i--)
            {
                var write = writes[i];
                var chance = random.Next(4);
                if (chance < 2)
                {
                    kept = Math.Max(kept, RawSize(file));
                    continue;
                }

                if (chance == 2 && !write.IsCut && random.Next(write.Count / SectorBytes + 1) * SectorBytes is > 0 and var done && done < write.Count)
                {
                    // Its first sectors arrived. What the file was not as long as before is zeros.
                    var rest = new byte[write.Count - done];
                    write.Old.AsSpan(Math.Min(done, write.Old.Length)).CopyTo(rest);
                    InPieces(rest, (bytes, length, offset) => RawWrite(file, (byte*)bytes, length, write.At + done + offset));
                    kept = Math.Max(kept, RawSize(file));
                    continue;
                }

                // A cut wholly or not at all: a log that was cut to nothing and came back by half would be older than the database, which no power failure does.
                InPieces(write.Old, (bytes, length, offset) => RawWrite(file, (byte*)bytes, length, write.At + offset));
                if (RawSize(file) > write.OldSize && kept <= write.OldSize)
                {
                    _ = RawTruncate(file, write.OldSize);
                }
            }

            // After a power failure the machine has another boot id than the one that the lock file names: a new file names none.
            // Only Linux has a boot id, and Windows could not delete the open file.
            if (HostSystem.IsLinux && path.Length > 0)
            {
                File.Delete(System.IO.Path.Combine(System.IO.Path.GetDirectoryName(path)!, NodeStore.LockName));
            }
        }

        private static void InPieces(byte[] all, Func<nint, int, int, int> move)
        {
            fixed (byte* bytes = all)
            {
                for (var at = 0; at < all.Length; at += LongestPiece)
                {
                    var code = move((nint)(bytes + at), Math.Min(LongestPiece, all.Length - at), at);
                    if (code != Ok)
                    {
                        throw new InvalidOperationException($"SQLite's files answer {code} to the failpoint that takes writes back.");
                    }
                }
            }
        }

        private readonly record struct Replaced(long At, int Count, byte[] Old, long OldSize, bool IsCut);
    }
}
