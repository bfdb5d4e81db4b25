using System.Globalization;
using System.Text;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Peers.Core;

/// <summary>Summarizes a cluster, limits what a peer reports, and orders the clusters.</summary>
internal static class PeerRules
{
    private const int MaxName = 64;
    private const int MaxReason = 300;

    public static DateTimeOffset? NextOverload(IReadOnlyList<ShardRow> shards, IReadOnlyList<NodeRow> nodes, DateTimeOffset now) =>
        new HotSpots(nodes, shards).Hot.Select(spot => spot.IsOverNow ? now : spot.ExceedsAt)
            .Concat(nodes.SelectMany(node => node.Dimensions).Where(use => !use.Evicts).Select(use => use.FullAt))
            .Min() is { } first ? first > now ? first : now : null;

    /// <summary>The peer's text is cut, and loses the characters that could control a terminal or reorder a page.</summary>
    public static ClusterBrief Limited(ClusterBrief brief) => brief with
    {
        ClusterId = Plain(brief.ClusterId, MaxName),
        Name = Plain(brief.Name, MaxName),
        Version = Plain(brief.Version, MaxName),
        Process = Plain(brief.Process, MaxName),
        StatusReason = Plain(brief.StatusReason, MaxReason),
        Status = Enum.IsDefined(brief.Status) ? brief.Status : ClusterStatus.Down,
        PlansWaiting = Math.Max(0, brief.PlansWaiting),
        Primaries = brief.Primaries >= 0 ? brief.Primaries : null,
        PrimariesNeeded = brief.PrimariesNeeded >= 0 ? brief.PrimariesNeeded : null,
    };

    public static string Plain(string text, int limit) => string.Concat(text.EnumerateRunes()
        .Where(rune => Rune.GetUnicodeCategory(rune) is not (UnicodeCategory.Control or UnicodeCategory.Format
            or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator))
        .Take(limit));

    /// <summary>A cluster whose status is unknown may be down, so it ranks above one that is only degraded.</summary>
    public static IReadOnlyList<ClusterEntry> WorstFirst(IEnumerable<ClusterEntry> entries) =>
    [
        .. entries
            .OrderBy(entry => entry.Brief?.Status switch { ClusterStatus.Down => 0, null => 1, ClusterStatus.Degraded => 2, _ => 3 })
            .ThenBy(entry => entry.Brief?.UntilOverload ?? TimeSpan.MaxValue)
            .ThenByDescending(entry => entry.Brief?.IsShort)
            .ThenByDescending(entry => entry.Brief?.PlansWaiting)
            .ThenBy(entry => entry.Name, StringComparer.Ordinal),
    ];
}
