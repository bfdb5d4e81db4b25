using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics.X86;

namespace ShardConsole.NodeAgent.Platform.Primitives;

/// <summary>Prefetches managed objects on x64. An address that a garbage collection has outdated costs only time.</summary>
internal static unsafe class CacheHints
{
    private const int LineBytes = 64;

    /// <summary>Requests the first cache lines of an object, which may be null.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Prefetch<T>(T? target, int lines)
        where T : class
    {
        for (var line = 0; Sse.IsSupported && line < lines; line++)
        {
            Sse.Prefetch0((byte*)Unsafe.As<T?, nint>(ref target) + (line * LineBytes));
        }
    }
}
