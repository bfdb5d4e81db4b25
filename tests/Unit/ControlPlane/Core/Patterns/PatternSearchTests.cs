using ShardConsole.ControlPlane.Core.Patterns;

namespace ShardConsole.Unit.ControlPlane.Core.Patterns;

/// <summary>One planted chain among random requests, sampled live on each node, imported from a log, or both.</summary>
public sealed class PatternSearchTests
{
    private const int Segments = 1024, SamplesPerReport = 2000;

    private static readonly PatternOptions Options = new();

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 50).Concat([128, 130, 159]).Select(seed =>
        new TheoryDataRow<int>(seed).WithTrait("Tier", seed < 2 ? "Fast" : "Slow"))
        .Select(row => row.Data is >= 10 and < 50 ? row.WithTrait("Job", "Long") : row)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void An_imported_chain_is_listed_alone_beside_live_random_traffic(int seed)
    {
        var (traffic, live, hosts) = Case(seed);
        var (all, log) = (new AccessSketch(Segments, Options), new AccessSketch(Segments, Options));
        live.ChainShare = 0;
        Sample(all, live, 20_000 << (seed % 4), hosts);
        var periods = new LogPeriods(log);
        foreach (var (visit, client, key) in traffic.Requests(traffic.EnoughVisits))
        {
            periods.Add(key);
            log.Add((ulong)(seed % 3 == 0 ? client : visit), 0, key, (ulong)key, null);
        }

        all.Merge(log, withShares: false);
        var found = PatternSearch.Run(all, log, hosts, Options);

        Assert.True(found.Chains is [{ MayBeIncomplete: false } chain] && chain.Segments.SequenceEqual(traffic.Chain), Say(traffic, found));
        Assert.True(found.Links.All(link => link.One >= traffic.Keys), Say(traffic, found));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_live_chain_is_listed_as_far_as_its_node_sees_it(int seed)
    {
        var (traffic, _, hosts) = Case(seed);
        AssertListedLive(traffic, hosts, crossesNodes: seed % 2 == 1);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_live_chain_that_is_most_of_the_traffic_is_listed_too(int seed)
    {
        var (traffic, random) = (new VisitTraffic(20260305 + seed, seed % 2 == 0 ? 80 : 1000), new Random(seed));
        traffic.ChainShare = 0.9 - (0.005 * seed);
        AssertListedLive(traffic, [.. Enumerable.Range(0, Segments).Select(_ => random.Next(3))], crossesNodes: seed % 3 < 2);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Random_traffic_gives_nothing_even_after_a_tenth_of_the_segments_have_moved(int seed)
    {
        var (traffic, _, hosts) = Case(seed);
        var all = new AccessSketch(Segments, Options);
        traffic.ChainShare = 0;
        Sample(all, traffic, 200_000, hosts);
        int[] moved = [.. hosts.Select((host, segment) => segment % 10 == 0 ? hosts[(segment + 1) % Segments] : host)];

        // A log that was recorded on the nodes is such a sample.
        var found = PatternSearch.Run(all, seed % 2 == 0 ? all : null, seed % 2 == 0 ? hosts : moved, Options);

        Assert.True(found is { Links: [], Chains: [] }, Say(traffic, found));
    }

    [Theory]
    [InlineData(1, 5000)]
    [InlineData(2, 200)]
    public void Keys_that_only_peak_at_the_same_time_are_no_group(int seed, int clients)
    {
        var (random, log) = (new Random(seed), new AccessSketch(Segments, Options));
        var periods = new LogPeriods(log);
        for (var minute = 0; minute < 25 * 1440; minute++)
        {
            var (weekly, daily) = (minute % (7 * 1440) < 60 ? 270 : 0, (minute + 600) % 1440 < 45 ? 225 : 0);
            int[] keys = [.. Keys(12, 0, 48), .. Keys(weekly, 100, 6), .. Keys(daily, 200, 6)];
            random.Shuffle(keys);
            foreach (var (row, key) in keys.Index())
            {
                log.Add((ulong)random.Next(clients), (60_000L * minute) + (60_000 * row / keys.Length), key, (ulong)key, null);
                periods.Add(key);
            }
        }

        var found = PatternSearch.Run(log, log, null, Options);

        Assert.Equal((0, 0), (found.Links.Count, found.Chains.Count));

        IEnumerable<int> Keys(int requests, int first, int count) => Enumerable.Range(0, requests).Select(_ => first + random.Next(count));
    }

    private static void AssertListedLive(VisitTraffic traffic, int[] hosts, bool crossesNodes)
    {
        Array.ForEach(traffic.Chain, key => hosts[key] = key == traffic.Chain[1] && crossesNodes ? 1 : 0);
        var all = new AccessSketch(Segments, Options);
        Sample(all, traffic, traffic.EnoughVisits, hosts);

        var found = PatternSearch.Run(all, null, hosts, Options);

        // Two keys that take turns on a connection have no order.
        int[] seen = [.. traffic.Chain.Where(key => hosts[key] == 0)];
        Assert.True(found.Chains.Count > 0 || (seen.Length == 2 && traffic.ChainShare > 0.05), Say(traffic, found));
        Assert.True(found.Chains.All(chain => chain.MayBeIncomplete && chain.Segments.SequenceEqual(seen)), Say(traffic, found));
        Assert.True(found.Links.All(link => link.One >= traffic.Keys), Say(traffic, found));
    }

    private static (VisitTraffic Traffic, VisitTraffic Other, int[] Hosts) Case(int seed)
    {
        var random = new Random(seed);
        var (nodes, keys) = (random.Next(3, 13), random.Next(2) == 0 ? random.Next(40, 120) : 1000);
        return (new(seed, keys), new(seed + 1000, keys), [.. Enumerable.Range(0, Segments).Select(_ => random.Next(nodes))]);
    }

    // Each client keeps a connection to each node, and a report ends all sequences.
    private static void Sample(AccessSketch into, VisitTraffic traffic, int visits, int[] hosts)
    {
        foreach (var report in traffic.Requests(visits).Chunk(SamplesPerReport).SelectMany(second => second.GroupBy(one => hosts[one.Key])))
        {
            into.BeginReport([.. report.Select(one => one.Key)]);
            report.ToList().ForEach(one => into.Add((ulong)one.Client, 0, one.Key, (ulong)one.Key, null));
        }
    }

    private static string Say(VisitTraffic traffic, FoundPatterns found) =>
        $"{traffic}: {string.Join("; ", found.Chains.Take(5).Select(chain => $"{string.Join('>', chain.Segments)} {chain.Count:0}"))}, and "
        + string.Join("; ", found.Links.Take(12).Select(link => $"{link.One}-{link.Other} {link.Weight:0} x{link.Lift:0.0}"));
}
