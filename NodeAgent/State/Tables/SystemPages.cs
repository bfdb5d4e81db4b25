using System.Runtime.InteropServices;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>The operating system's memory pages.</summary>
internal static unsafe partial class SystemPages
{
    private const int DontNeed = 4;

    /// <summary>On Linux, frees the whole pages within a range, which then read as zeros. Returns their size.</summary>
    public static long Discard(byte* start, long length)
    {
        var mask = (nint)Environment.SystemPageSize - 1;
        var (first, end) = (((nint)start + mask) & ~mask, (nint)(start + length) & ~mask);
        return HostSystem.IsLinux && first < end && Advise(first, (nuint)(end - first), DontNeed) == 0 ? end - first : 0;
    }

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int Advise(nint start, nuint length, int advice);
}
