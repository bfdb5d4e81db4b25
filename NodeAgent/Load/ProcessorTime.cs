using System.Diagnostics;
using System.Runtime;
using System.Runtime.InteropServices;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Load;

/// <summary>
/// Tells how much of a stretch of time the calling thread had the processor and did not compile code. The clock that knows is a call of the system, too dear for every command: it is read
/// once in a millisecond of work, and what is shorter is taken as it is. Safe for concurrent use.
/// </summary>
internal static partial class ProcessorTime
{
    private const int ThreadClock = 3;

    private static readonly long Long = Stopwatch.Frequency / 1000;

    // Of the calling thread: what was asked about since the clock was read, and what it said then, ns.
    [ThreadStatic]
    private static long asked;

    [ThreadStatic]
    private static long read;

    /// <summary>Ticks of work in a stretch that has just ended on this thread: of one that took longer than a millisecond at most what the thread has worked since the clock was last read.</summary>
    /// <param name="ticks">Its length, in ticks of <see cref="Stopwatch"/>.</param>
    public static long Of(long ticks)
    {
        asked += ticks;
        return asked < Long ? ticks : Read(ticks);
    }

    /// <summary>The CPU time of the calling thread so far, in ticks; 0 where the system does not tell.</summary>
    public static long ThreadTicks() => HostSystem.IsLinux && GetTime(ThreadClock, out var time) == 0
        ? (long)((time.Seconds + (time.Nanoseconds / 1e9)) * Stopwatch.Frequency) : 0;

    private static long Read(long ticks)
    {
        if (!HostSystem.IsLinux || GetTime(ThreadClock, out var time) != 0)
        {
            return ticks;
        }

        var now = (time.Seconds * 1_000_000_000) + time.Nanoseconds - (long)JitInfo.GetCompilationTime(currentThread: true).TotalNanoseconds;
        var worked = (long)(Math.Max(0, now - read) * (Stopwatch.Frequency / 1e9));
        (asked, read) = (0, now);
        return ticks < Long ? ticks : Math.Min(ticks, worked);
    }

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetTime(int clock, out Time time);

    [StructLayout(LayoutKind.Sequential)]
    private struct Time
    {
        public nint Seconds;
        public nint Nanoseconds;
    }
}
