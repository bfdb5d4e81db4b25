using System.Globalization;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>
/// Decides whether Redis's memory-bytes per slot can replace weighing each key. For the built-in types, it is the sum of MEMORY USAGE
/// over all elements. It lacks the values of modules, and the module of vector sets is always loaded.
/// </summary>
internal static class TrackedMemory
{
    /// <summary>The lines of INFO keysizes that count each key once. Streams and bitmaps have one since Redis 8.12.</summary>
    private static readonly string[] Histograms =
        ["strings_sizes", "lists_items", "sets_items", "zsets_items", "hashes_items", "streams_items", "bitmaps_sizes"];

    /// <summary>True only if INFO proves that no key belongs to a module.</summary>
    public static bool CoversAllKeys(ServerInfo info) =>
        !info.IsValkey && info.Keys == Histograms.Sum(name => KeysIn(info[$"db0_distrib_{name}"]));

    // A histogram reads "0=3,64=10,1K=2".
    private static long KeysIn(string histogram) => histogram.Split(',')
        .Sum(bin => long.TryParse(bin.Split('=')[^1], CultureInfo.InvariantCulture, out var keys) ? keys : 0);
}
