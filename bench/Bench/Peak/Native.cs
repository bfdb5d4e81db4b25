using System.Runtime.InteropServices;

namespace ShardConsole.Bench;

/// <summary>The Linux calls that .NET does not offer, or offers only with millisecond resolution.</summary>
internal static unsafe class Native
{
    public const int SigTerm = 15;
    public const int SigCont = 18;
    public const int SigStop = 19;

    /// <summary>CPU time of a process, in seconds; NaN if it has ended. <c>Process.TotalProcessorTime</c> counts in 10 ms.</summary>
    public static double CpuSeconds(int processId)
    {
        int clock;
        TimeSpec used;
        return clock_getcpuclockid(processId, &clock) == 0 && clock_gettime(clock, &used) == 0
            ? used.Seconds + (used.Nanoseconds / 1e9)
            : double.NaN;
    }

    /// <summary>Waits until one of the sockets is readable, or for the given time.</summary>
    public static void Poll(Span<PollEntry> sockets, double seconds)
    {
        var limit = new TimeSpec((long)seconds, (long)(seconds % 1 * 1e9));
        fixed (PollEntry* first = sockets)
        {
            // After an interrupted call no entry is ready, and the caller's loop polls again.
            _ = ppoll(first, (nuint)sockets.Length, &limit, null);
        }
    }

    /// <summary>Binds the calling thread to one core.</summary>
    public static void PinThread(int core)
    {
        var mask = 1UL << core;
        if (sched_setaffinity(0, sizeof(ulong), &mask) != 0)
        {
            throw new InvalidOperationException($"The load generator cannot be bound to core {core}.");
        }
    }

    /// <summary>Lets the calling thread run ahead of other work. Without the privilege, nothing changes.</summary>
    public static void PreferThread() => _ = nice(-15);

    public static void Signal(int processId, int signal) => _ = kill(processId, signal);

    [DllImport("libc")]
    private static extern int nice(int increment);

    [DllImport("libc")]
    private static extern int clock_getcpuclockid(int pid, int* clock);

    [DllImport("libc")]
    private static extern int clock_gettime(int clock, TimeSpec* time);

    [DllImport("libc")]
    private static extern int ppoll(PollEntry* entries, nuint count, TimeSpec* timeout, void* signals);

    [DllImport("libc")]
    private static extern int sched_setaffinity(int pid, nuint size, ulong* mask);

    [DllImport("libc")]
    private static extern int kill(int pid, int signal);

    /// <summary><c>struct pollfd</c>; the default event is POLLIN.</summary>
    public readonly record struct PollEntry(int Socket, short Events = 1, short Ready = 0);

    private readonly record struct TimeSpec(long Seconds, long Nanoseconds);
}
