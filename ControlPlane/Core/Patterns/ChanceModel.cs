namespace ShardConsole.ControlPlane.Core.Patterns;

/// <summary>
/// How often segments would be used together if each request drew its segment by popularity. Clients that send several requests may
/// prefer other segments than the rest, so the popularity among them counts too, up to a limit: a pattern may be all that they send.
/// </summary>
internal sealed class ChanceModel
{
    private const double MostOfSteps = 0.5, MostOfPairs = 0.05;

    private readonly AccessSketch sketch;
    private readonly IReadOnlyList<int>? hosts;
    private readonly double[] drifts;
    private readonly bool[] isClosed;
    private readonly Popularity uses, visits, steps, arrivals, departures, starts, ends;

    /// <param name="hosts">The node that serves each segment, if a connection draws from one node's segments only; otherwise null.</param>
    public ChanceModel(AccessSketch sketch, IReadOnlyList<int>? hosts)
    {
        (this.sketch, this.hosts) = (sketch, hosts);
        isClosed = Closed(sketch);
        (uses, arrivals, departures) = (Of(sketch.Uses), Of(sketch.In), Of(sketch.Out));
        steps = Of([.. sketch.In.Zip(sketch.Out, (arrived, left) => arrived + left)]);

        // Moves and imports change a node's total, while its samples were drawn by the shares of their time.
        drifts = [.. sketch.Uses.Select((count, s) => double.MaxNumber(1, sketch.SampledShare(s) * uses.Totals[HostOf(s)] / count))];

        // Repeats of a segment count once, so none can be more than every other visit.
        visits = Of([.. sketch.Uses.Select((count, segment) => Math.Min(count, uses.Totals[HostOf(segment)] - count))]);

        // The inside of a sequence is not drawn, which leaves more chance to all the rest.
        double[] starting = [.. sketch.Uses], ending = [.. sketch.Uses];
        foreach (var (step, entry) in sketch.Chains().Where(chain => chain.Segments.Length == 2))
        {
            // By shares, since a sample may begin or end anywhere.
            var (ofArrivals, ofDepartures) = (entry.Sure / sketch.In[step[1]], entry.Sure / sketch.Out[step[0]]);
            starting[step[1]] *= ofArrivals > 0.5 ? Math.Max(0, 1 - ofArrivals) : 1;
            ending[step[0]] *= ofDepartures > 0.5 ? Math.Max(0, 1 - ofDepartures) : 1;
        }

        (starts, ends) = (Of(starting), Of(ending));
    }

    /// <summary>That a co-access of the less used of two segments is with the other.</summary>
    public Chance Pair(int one, int other)
    {
        var (rarer, partner) = sketch.Links[one] <= sketch.Links[other] ? (one, other) : (other, one);
        double Beside(Popularity popularity)
        {
            var open = isClosed[rarer] || isClosed[partner] ? 1 : popularity.OpenShares[HostOf(partner)];
            return Share(popularity, partner) / Math.Max(double.Epsilon, open - Share(popularity, rarer));
        }

        return new(sketch.Links[rarer], new[] { Beside(uses), Beside(visits), Math.Min(Beside(steps), MostOfPairs) }.Max());
    }

    /// <summary>
    /// The ways in which a sequence could come about by chance. What often follows anything follows a frequent sequence too, and makes
    /// no longer one of it.
    /// </summary>
    public List<Chance> Chain(int[] segments)
    {
        var (first, last) = (segments[0], segments[^1]);
        if (segments.Length == 2)
        {
            return [new(sketch.Out[first], Next(first, last))];
        }

        var previous = Math.Max(Drawn(ends, first, segments[1]), Math.Min(MostOfSteps, Share(departures, first)));
        return
        [
            new(Math.Min(AtMost(segments.AsSpan(..^1)), sketch.Out[segments[^2]]), Next(segments[^2], last)),
            new(Math.Min(AtMost(segments.AsSpan(1)), sketch.In[segments[1]]), previous),
        ];
    }

    // A segment that keeps to a few partners is no partner for the others, however popular it is.
    private static bool[] Closed(AccessSketch sketch)
    {
        var withFew = new double[sketch.Segments];
        foreach (var (one, other, entry) in sketch.Pairs().Where(p => p.Entry.Sure > Math.Max(sketch.Links[p.One], sketch.Links[p.Other]) / 8))
        {
            (withFew[one], withFew[other]) = (withFew[one] + entry.Sure, withFew[other] + entry.Sure);
        }

        return [.. withFew.Zip(sketch.Links, (few, all) => few > 0.75 * all)];
    }

    private double Next(int from, int to) => Math.Max(Drawn(starts, to, from), Math.Min(MostOfSteps, Share(arrivals, to)));

    // The segment itself counts in full, since its own sequence is in question.
    private double Drawn(Popularity free, int segment, int neighbor)
    {
        var others = free.Totals[HostOf(segment)] - free.Counts[segment];
        var share = drifts[segment] * sketch.Uses[segment] / (others + sketch.Uses[segment]);
        var ofNeighbor = drifts[neighbor] * free.Counts[neighbor]
            / (HostOf(neighbor) == HostOf(segment) ? others + sketch.Uses[segment] : uses.Totals[HostOf(neighbor)]);
        return share / Math.Max(share, 1 - ofNeighbor);
    }

    private double Share(Popularity popularity, int segment) =>
        double.MinNumber(1, drifts[segment] * popularity.Counts[segment] / popularity.Totals[HostOf(segment)]);

    private double AtMost(ReadOnlySpan<int> segments)
    {
        var entry = sketch.Chain(segments);
        return Math.Max(entry.Count, entry.Error);
    }

    private int HostOf(int segment) => hosts?[segment] ?? 0;

    private Popularity Of(double[] counts)
    {
        var byHost = Enumerable.Range(0, counts.Length).GroupBy(HostOf).ToList();
        var totals = byHost.ToDictionary(host => host.Key, host => host.Sum(segment => counts[segment]));
        return new(counts, totals, byHost.ToDictionary(host => host.Key, host => host.Sum(s => isClosed[s] ? 0 : counts[s]) / totals[host.Key]));
    }

    /// <param name="Totals">By node.</param>
    /// <param name="OpenShares">By node: the share of the segments that have many partners.</param>
    private sealed record Popularity(double[] Counts, Dictionary<int, double> Totals, Dictionary<int, double> OpenShares);
}
