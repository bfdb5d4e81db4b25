using System.Runtime.InteropServices;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Platform.Primitives;

/// <summary>
/// How the operating system schedules this process's threads. A node's threads hand work to one another in batches: under the default policy a reply that is
/// sent wakes the thread that reads, which at once takes the core for one request. Under Linux's SCHED_BATCH (sched(7)) a woken thread waits until the running one has
/// nothing left or its slice is over, so that requests come in batches too: on one core that halves the switches of a durable write, and takes a fifth of its time.
/// </summary>
internal static partial class ThreadScheduling
{
    private const int SchedDefault = 0;
    private const int SchedBatch = 3;
    private const int OneThread = 0;

    // A tenth of what a serving thread gets while both want the core. Not less: the compiler holds locks of the runtime that others may need.
    private const int BehindOthers = 10;
    private const int Nicest = 19;

    // The least that the system takes. Since Linux 6.12 who asks for less at a time is let in earlier (sched_setattr(2)); before, it means nothing.
    private const ulong ShortSliceNanos = 100_000;

    /// <summary>Sets the policy of this thread and of all that it and they start. Call before there are others.</summary>
    /// <returns>False where the system has no such policy or refuses it: then the default stays, which is right too.</returns>
    public static bool PreferBatches()
    {
        if (!HostSystem.IsLinux)
        {
            return false;
        }

        var parameter = 0;
        return SetScheduler(0, SchedBatch, in parameter) == 0;
    }

    /// <summary>Lets a thread of this process have the core only where another one leaves it, whatever priority the operator has given the process. Linux only.</summary>
    /// <param name="thread">Its number in the system.</param>
    /// <param name="other">That of the other; the process's own number is that of its first thread, whose priority the others inherit.</param>
    public static bool PutBehind(int thread, int other) => SetPriority(OneThread, thread, Math.Min(GetPriority(OneThread, other) + BehindOthers, Nicest)) == 0;

    /// <summary>
    /// Lets a thread of this process take the core from others as soon as it has something to do, for a moment at a time, or have it in batches again. Linux only.
    /// </summary>
    /// <param name="thread">Its number in the system.</param>
    /// <returns>False where the system refuses it.</returns>
    public static bool SetUrgent(int thread, bool urgent)
    {
        var number = RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => 314,
            Architecture.Arm64 => 274,
            _ => 0,
        };

        // The call sets the priority too: it stays what the operator has given the process.
        var wanted = new Attributes(48, urgent ? SchedDefault : SchedBatch, 0, GetPriority(OneThread, thread), 0, urgent ? ShortSliceNanos : 0, 0, 0);
        return number != 0 && SetAttributes(number, thread, in wanted, 0) == 0;
    }

    [LibraryImport("libc", EntryPoint = "setpriority", SetLastError = true)]
    private static partial int SetPriority(int which, int thread, int nice);

    [LibraryImport("libc", EntryPoint = "getpriority")]
    private static partial int GetPriority(int which, int thread);

    /// <param name="pid">0: the calling thread.</param>
    /// <param name="policy">SCHED_BATCH.</param>
    /// <param name="parameter">struct sched_param: one int, the static priority, which is 0 for this policy.</param>
    [LibraryImport("libc", EntryPoint = "sched_setscheduler", SetLastError = true)]
    private static partial int SetScheduler(int pid, int policy, in int parameter);

    /// <summary>sched_setattr(2), for which older libraries have no name.</summary>
    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial nint SetAttributes(nint number, nint thread, in Attributes attributes, nint flags);

    /// <summary>struct sched_attr as it was at first: 48 bytes.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Attributes(uint Size, int Policy, ulong Flags, int Nice, uint Priority, ulong SliceNanos, ulong Deadline, ulong Period);
}
