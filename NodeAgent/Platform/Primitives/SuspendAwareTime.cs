using System.Runtime.InteropServices;

namespace ShardConsole.NodeAgent.Platform.Primitives;

/// <summary>
/// System time whose timestamps keep counting while the machine is suspended. The runtime's own stop on Linux and macOS, so a leader
/// would resume with a lease that has long expired for everyone else. On Windows they already count suspension.
/// </summary>
internal sealed partial class SuspendAwareTime : TimeProvider
{
    private const int LinuxBootTime = 7;
    private const int MacMonotonicRaw = 4;
    private const long NanosPerSecond = 1_000_000_000;

    private static readonly int ClockId = OperatingSystem.IsLinux() ? LinuxBootTime : MacMonotonicRaw;
    private static readonly bool IsNative = (OperatingSystem.IsLinux() || OperatingSystem.IsMacOS()) && GetTime(ClockId, out _) == 0;

    /// <inheritdoc/>
    public override long TimestampFrequency => IsNative ? NanosPerSecond : base.TimestampFrequency;

    /// <inheritdoc/>
    public override long GetTimestamp()
    {
        if (!IsNative)
        {
            return base.GetTimestamp();
        }

        _ = GetTime(ClockId, out var time);
        return (time.Seconds * NanosPerSecond) + time.Nanoseconds;
    }

    // Every read checks its lease with this call, which never blocks.
    [SuppressGCTransition]
    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetTime(int clock, out TimeSpec time);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct TimeSpec(nint Seconds, nint Nanoseconds);
}
