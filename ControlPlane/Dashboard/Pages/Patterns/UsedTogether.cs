using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Patterns;

/// <summary>Segments that clients use together, whichever analysis found them.</summary>
/// <param name="IsSequence">They are accessed in this order.</param>
internal sealed record UsedTogether(IReadOnlyList<SegmentId> Segments, bool IsSequence, double PerSecond)
{
    /// <inheritdoc cref="ChainView.MayBeIncomplete"/>
    public bool MayBeIncomplete { get; init; }

    /// <summary>Each set of segments once, without those that are part of a larger one. The most frequent comes first.</summary>
    public static List<UsedTogether> Of(IEnumerable<ClumpView> groups, IEnumerable<ChainView> chains, IEnumerable<LinkView> pairs)
    {
        List<UsedTogether> found =
        [
            .. chains.Select(chain =>
                new UsedTogether([.. chain.Segments.Distinct()], true, chain.PerSecond) { MayBeIncomplete = chain.MayBeIncomplete }),
            .. groups.Select(group => new UsedTogether(group.Segments, false, group.PerSecond)),
            .. pairs.Select(pair => new UsedTogether([pair.One, pair.Other], false, pair.PerSecond)),
        ];
        var bySegment = found.OrderByDescending(set => set.Segments.Count)
            .SelectMany(set => set.Segments, (set, segment) => (set, segment)).ToLookup(entry => entry.segment, entry => entry.set);
        UsedTogether LargestWith(UsedTogether set) => bySegment[set.Segments[0]].First(other => set.Segments.All(other.Segments.Contains));

        return [.. found.Where(set => ReferenceEquals(LargestWith(set), set)).OrderByDescending(set => set.PerSecond)];
    }
}
