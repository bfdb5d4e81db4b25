using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ShardConsole.Shared.Startup;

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

    private static readonly int ClockId = HostSystem.IsLinux ? LinuxBootTime : MacMonotonicRaw;
    private static readonly bool IsNative = (HostSystem.IsLinux || OperatingSystem.IsMacOS()) && ReadNative() > 0;

    /// <inheritdoc/>
    public override long TimestampFrequency => IsNative ? NanosPerSecond : base.TimestampFrequency;

    /// <inheritdoc/>
    public override long GetTimestamp() => IsNative ? ReadNative() : base.GetTimestamp();

    // The JIT binds a call without a GC transition when it compiles the caller, even in a branch that never runs. Windows has no libc.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static long ReadNative() => GetTime(ClockId, out var time) == 0 ? (time.Seconds * NanosPerSecond) + time.Nanoseconds : 0;

    // Every read checks its lease with this call, which never blocks.
    [SuppressGCTransition]
    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetTime(int clock, out TimeSpec time);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct TimeSpec(nint Seconds, nint Nanoseconds);
}
