namespace ShardConsole.ControlPlane.Core.Patterns;

/// <summary>What it costs to put two segments on different shards, in counted accesses.</summary>
internal static class SeparationCosts
{
    /// <summary>
    /// Each pair once, lower segment first, heaviest first. A step of a query chain counts on top of the pair's co-accesses: its second
    /// request waits for the first, so the two round trips cannot overlap.
    /// </summary>
    public static IReadOnlyList<(int One, int Other, double Weight)> Of(IReadOnlyList<AccessLink> links, IReadOnlyList<AccessChain> chains)
    {
        // Overlapping chains (1-2-3 and 2-3-4) count the same requests, so a step takes the largest count and not the sum.
        var steps = chains.SelectMany(chain => chain.Segments.Zip(chain.Segments.Skip(1), (from, to) => (from, to, chain.Count)))
            .GroupBy(step => (step.from, step.to), (step, all) => (One: step.from, Other: step.to, Weight: all.Max(s => s.Count)));
        return
        [
            .. links.Select(link => (link.One, link.Other, link.Weight)).Concat(steps)
                .GroupBy(
                    pair => (One: Math.Min(pair.One, pair.Other), Other: Math.Max(pair.One, pair.Other)),
                    (pair, all) => (pair.One, pair.Other, Weight: all.Sum(p => p.Weight)))
                .OrderByDescending(pair => pair.Weight).ThenBy(pair => pair.One).ThenBy(pair => pair.Other),
        ];
    }
}
