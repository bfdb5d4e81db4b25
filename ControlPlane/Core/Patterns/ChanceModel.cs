namespace ShardConsole.ControlPlane.Core.Patterns;

/// <summary>
/// How often segments would come together if they had nothing in common. A connection goes to one node, so two segments of a node are used on one connection more often than two
/// of different nodes whatever the requests are: as many times as often as there are nodes, about. That is measured, and belongs to chance.
/// </summary>
internal sealed class ChanceModel
{
    private readonly AccessSketch sketch;
    private readonly IReadOnlyList<int>? hosts;
    private readonly double ends;
    private readonly double steps;

    // Per node: the root of how many times as often its segments are used together as if any connection went to any node, at least 1.
    private readonly Dictionary<int, double> near = [];

    /// <param name="hosts">Per segment the node that serves it, any numbers; null: connections are bound to none.</param>
    public ChanceModel(AccessSketch sketch, IReadOnlyList<int>? hosts)
    {
        (this.sketch, this.hosts) = (sketch, hosts);

        // The number of pairs, over both ends: what the segments' own numbers of links add up to.
        (ends, steps) = (2 * sketch.PairTotal, sketch.Out.Sum());
        if (hosts is null)
        {
            return;
        }

        var (inside, all) = (new Dictionary<int, double>(), new Dictionary<int, double>());
        for (var s = 0; s < sketch.Segments; s++)
        {
            all[hosts[s]] = all.GetValueOrDefault(hosts[s]) + sketch.Links[s];
        }

        foreach (var (one, other, entry) in sketch.Pairs().Where(p => hosts[p.One] == hosts[p.Other]))
        {
            inside[hosts[one]] = inside.GetValueOrDefault(hosts[one]) + (2 * entry.Count);
        }

        foreach (var (host, links) in all)
        {
            near[host] = links > 0 ? Math.Sqrt(Math.Max(1, inside.GetValueOrDefault(host) * ends / (links * links))) : 1;
        }
    }

    /// <summary>Accesses together that two segments would have had by chance.</summary>
    public double Pair(int one, int other) => ends > 0 ? sketch.Links[one] * sketch.Links[other] / ends * Nearness(one, other) : 0;

    /// <summary>
    /// How often segments would have followed one another by chance: two of them by how often each is used, more by how often all but the last, or all but the first, are a chain
    /// without it. What often follows anything follows a frequent chain too, and makes no longer one of it.
    /// </summary>
    public double Chain(ReadOnlySpan<int> segments)
    {
        var (first, last) = (segments[0], segments[^1]);
        var chance = (Begins: sketch.Out[first] / Math.Max(1, steps) * Nearness(first, segments[1]), Ends: sketch.In[last] / Math.Max(1, steps) * Nearness(segments[^2], last));
        if (segments.Length == 2)
        {
            return sketch.Out[first] * chance.Ends;
        }

        var extended = Math.Max(AtMost(segments[..^1]) * chance.Ends, AtMost(segments[1..]) * chance.Begins);
        if (segments.Length == 3)
        {
            return extended;
        }

        // Two frequent pairs also follow each other by chance.
        return Math.Max(extended, AtMost(segments[..2]) * AtMost(segments[2..]) / Math.Max(1, steps) * Nearness(segments[1], segments[2]));
    }

    private double AtMost(ReadOnlySpan<int> segments)
    {
        var entry = sketch.Chain(segments);
        return Math.Max(entry.Count, entry.Error);
    }

    // Also of two nodes: a segment that has moved was used together with those that it left.
    private double Nearness(int one, int other) => hosts is null ? 1 : near[hosts[one]] * near[hosts[other]];
}
