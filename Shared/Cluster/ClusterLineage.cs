using System.Globalization;

namespace ShardConsole.Shared.Cluster;

/// <summary>
/// The id of a recovered cluster names its origin: "ORIGIN-rGENERATION-RANDOM". Persisted and on the wire. Every gossip message and
/// report carries the id already, so nodes and the control plane can tell from it alone which of two clusters is obsolete.
/// </summary>
public static class ClusterLineage
{
    /// <summary>The id of a cluster that is recovered from <paramref name="clusterId"/>.</summary>
    /// <param name="random">Keeps two recoveries of one cluster apart.</param>
    public static string Successor(string clusterId, uint random)
    {
        var (origin, generation) = Parse(clusterId);
        return string.Create(CultureInfo.InvariantCulture, $"{origin}-r{generation + 1}-{random:x8}");
    }

    /// <summary>How many recoveries led to this cluster.</summary>
    public static int Generation(string clusterId) => Parse(clusterId).Generation;

    /// <summary>Whether <paramref name="later"/> has the same origin as <paramref name="earlier"/> and was recovered more often.</summary>
    public static bool Supersedes(string later, string earlier) =>
        (Parse(later), Parse(earlier)) is var (a, b) && a.Origin == b.Origin && a.Generation > b.Generation;

    private static (string Origin, int Generation) Parse(string clusterId) =>
        clusterId.Split('-') is [_, .., ['r', .. var digits], { Length: 8 }] parts
        && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var generation)
            ? (string.Join('-', parts[..^2]), generation)
            : (clusterId, 0);
}
