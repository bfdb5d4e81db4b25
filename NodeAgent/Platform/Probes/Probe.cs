using System.IO.Hashing;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace ShardConsole.NodeAgent.Platform.Probes;

/// <summary>What a soak attaches to a node or to the simulator.</summary>
internal interface IProbe
{
    /// <summary>The seed that a threshold is drawn from; null for its usual value.</summary>
    /// <param name="isReplicated">It shapes replicated state, so all nodes need the same seed.</param>
    int? SeedOf(string threshold, bool isReplicated);

    /// <summary>Called on any thread.</summary>
    void Hit(RarePath path);
}

/// <summary>Lets a soak shrink the thresholds of rare paths and count those paths. Without one, each call reads one static field.</summary>
internal static class Probe
{
    /// <summary>Set once, before anything reads a threshold.</summary>
    public static IProbe? Attached { get; set; }

    /// <summary>While this is set, the calling thread's paths are not counted.</summary>
    [field: ThreadStatic]
    public static bool IsMuted { get; set; }

    public static void Hit(RarePath path) => HitIf(true, path);

    public static void HitIf(bool condition, RarePath path)
    {
        if (Attached is { } probe && condition && !IsMuted)
        {
            probe.Hit(path);
        }
    }

    /// <summary>The usual value, or in a soak one between it and the least.</summary>
    public static int Threshold(int usual, int least, [CallerMemberName] string name = "") =>
        Attached?.SeedOf(name, isReplicated: false) is { } seed ? Draw(usual, least, name, seed) : usual;

    /// <summary>As <see cref="Threshold"/>, but the same on every node.</summary>
    public static int ReplicatedThreshold(int usual, int least, [CallerMemberName] string name = "") =>
        Attached?.SeedOf(name, isReplicated: true) is { } seed ? Draw(usual, least, name, seed) : usual;

    // Half of the draws lie in the lowest eighth of the logarithmic range.
    private static int Draw(int usual, int least, string name, int seed)
    {
        var uniform = XxHash3.HashToUInt64(MemoryMarshal.AsBytes(name.AsSpan()), seed) / (double)ulong.MaxValue;
        return (int)Math.Round(least * Math.Pow((double)usual / least, uniform * uniform * uniform));
    }
}
