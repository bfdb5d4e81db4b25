namespace ShardConsole.ControlPlane.Core.Patterns;

/// <summary>Two segments that are used together more often than chance would have it.</summary>
/// <param name="Weight">How often, surely, in accesses taken, decayed.</param>
/// <param name="Lift">How many times as often as chance.</param>
internal sealed record AccessLink(int One, int Other, double Weight, double Lift);

/// <summary>Segments that are used together.</summary>
/// <param name="Segments">Two or more, ascending.</param>
/// <param name="Weight">How often two of them were used together.</param>
/// <param name="LocalShare">Share of the members' shared accesses that stays within the clump, 0..1.</param>
internal sealed record Clump(IReadOnlyList<int> Segments, double Weight, double LocalShare);

/// <summary>Finds links and clumps in a sketch.</summary>
internal static class Clumps
{
    /// <summary>A segment with more than fifty equal partners has a busy client, and no group.</summary>
    private const double LeastShare = 0.02;

    /// <summary>The links that are no chance, heaviest first, <see cref="PatternOptions.MaxLinks"/> at most.</summary>
    /// <param name="hosts">See <see cref="ChanceModel"/>.</param>
    public static IReadOnlyList<AccessLink> Links(AccessSketch sketch, PatternOptions options, IReadOnlyList<int>? hosts = null)
    {
        var model = new ChanceModel(sketch, hosts);
        var links = new List<AccessLink>();
        foreach (var (one, other, entry) in sketch.Pairs())
        {
            var chance = model.Pair(one, other);
            if (entry.Sure >= LeastShare * chance.Trials && chance.IsExceededBy(entry.Sure, options))
            {
                links.Add(new AccessLink(one, other, entry.Sure, entry.Sure / chance.Expected));
            }
        }

        return [.. links.OrderByDescending(l => l.Weight).ThenBy(l => l.One).ThenBy(l => l.Other).Take(options.MaxLinks)];
    }

    /// <summary>The clumps that links form, heaviest first.</summary>
    /// <param name="links">As <see cref="Links"/> gives them.</param>
    public static IReadOnlyList<Clump> Find(AccessSketch sketch, IReadOnlyList<AccessLink> links, PatternOptions options)
    {
        var community = Louvain.Communities(sketch.Segments, [.. links.Select(l => (l.One, l.Other, l.Weight))]);
        var within = new double[sketch.Segments];
        foreach (var link in links.Where(l => community[l.One] == community[l.Other]))
        {
            within[link.One] += link.Weight;
            within[link.Other] += link.Weight;
        }

        // Who has hardly anything in common with the others of its community is no member.
        var members = Enumerable.Range(0, sketch.Segments).Where(s => within[s] > options.LeastShare * sketch.Links[s]).ToHashSet();
        var linked = links.Where(l => community[l.One] == community[l.Other] && members.Contains(l.One) && members.Contains(l.Other))
            .Select(l => community[l.One]).ToHashSet();

        // A pair of members counts even if it is no link by itself.
        var weights = sketch.Pairs().Where(p => community[p.One] == community[p.Other] && members.Contains(p.One) && members.Contains(p.Other))
            .AggregateBy(p => community[p.One], 0.0, (sum, p) => sum + p.Entry.Sure).ToDictionary();
        return
        [
            .. members.Where(s => linked.Contains(community[s]) && weights.ContainsKey(community[s])).GroupBy(s => community[s]).Where(g => g.Count() > 1)
                .Select(g => new Clump([.. g.Order()], weights[g.Key], Math.Min(1, 2 * weights[g.Key] / g.Sum(s => sketch.Links[s]))))
                .OrderByDescending(c => c.Weight).ThenBy(c => c.Segments[0]).Take(options.MaxFound),
        ];
    }
}
