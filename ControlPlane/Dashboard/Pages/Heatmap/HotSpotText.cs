using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>
/// Describes a shard that exceeds its sharding threshold, or is predicted to. The headline, the chips and the labels on the map all use
/// one instance, so they cannot show different figures.
/// </summary>
/// <param name="Before">The words between the shard's name and "threshold".</param>
/// <param name="After">The words after "threshold".</param>
/// <param name="Figure">The one figure to show where there is little room.</param>
internal sealed record HotSpotText(ShardRow Shard, string Before, string After, string Figure)
{
    /// <summary>Whether the measured load exceeds the threshold.</summary>
    public bool IsCurrent => Shard.Now > Shard.Threshold;

    /// <summary>"s-07 exceeds its threshold of 21 % CPU: 27 % now".</summary>
    public string Sentence => $"{Terms.Shard(Shard.Id)} {Before} {Terms.Limit}{After}";

    /// <summary>"s-07: 27 % now (limit 21 %)".</summary>
    public string Brief => $"{Terms.Shard(Shard.Id)}: {Figure} (limit {Terms.Load(Shard.Threshold)})";

    private ClusterTerms Terms { get; init; } = ClusterTerms.OwnNodes;

    /// <summary>The hot spots among the shards: current ones first, then by their highest load.</summary>
    public static IReadOnlyList<HotSpotText> Of(
        IEnumerable<ShardRow> shards, DateTimeOffset now, DisplayZone zone, ClusterTerms? terms = null) =>
    [
        .. shards.Where(s => s.Threshold > 0 && (s.CrossesAt is not null || s.Now > s.Threshold))
            .Select(s => Of(s, now, zone, terms ??= ClusterTerms.OwnNodes) with { Terms = terms })
            .OrderByDescending(t => t.IsCurrent).ThenByDescending(t => double.MaxNumber(t.Shard.Now, t.Shard.Peak) / t.Shard.Threshold),
    ];

    private static HotSpotText Of(ShardRow shard, DateTimeOffset now, DisplayZone zone, ClusterTerms terms)
    {
        var (measured, peak) = (terms.Load(shard.Now), terms.Load(shard.Peak));
        var limit = $" of {terms.Load(shard.Threshold)} CPU";

        // A peak in the forecast step that has begun has no time of its own: "now" would read as measured.
        var at = shard.PeakAt > now ? $" at {zone.When(shard.PeakAt, now)}" : "";
        if (shard.Now > shard.Threshold)
        {
            var rising = shard.Peak > shard.Now && peak != measured ? $", predicted peak {peak}{at}" : "";
            return new HotSpotText(shard, "exceeds its", $"{limit}: {measured} now{rising}", $"{measured} now");
        }

        var when = shard.CrossesAt > now ? $" at {zone.When(shard.CrossesAt, now)}" : " shortly";
        var range = FindingText.Of(shard.Range, terms.Load) is { } span ? $" (range {span})" : "";
        return new(shard, "is predicted to exceed its", $"{limit}{when}, peak {peak}{(at == when ? "" : at)}{range}", $"peak {peak}{at}");
    }
}
