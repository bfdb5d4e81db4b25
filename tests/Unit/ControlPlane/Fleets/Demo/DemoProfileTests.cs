using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Fleets.Demo;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Fleets.Demo;

public sealed class DemoProfileTests
{
    private static readonly DemoProfile Profile = new(1024, TestClock.Start, 400, 2500, 1);

    [Fact]
    public void The_band_first_peaks_five_hours_after_the_start_and_higher_than_ever_before()
    {
        double At(double hours) => Profile.Rates(TestClock.Start.AddHours(hours)).Sum();

        Assert.True(At(5) > 5 * At(0) && At(5) > 2 * At(8.5), "The band is there at five hours, not before and not long after.");
        Assert.True(At(5) > At(5 - 24) && At(5 - 24) > At(5 - (24 * 8)), "It grows from day to day.");
    }

    [Fact]
    public void Threshold_of_a_shard_is_passed_today_and_was_not_before()
    {
        // Cost of a request with a third of writes, µs; the twelve shards of three nodes.
        const double cost = ((20 * 0.7) + (60 * 0.3)) / 1000;
        var owners = PlacementRing.Assign(1024, Enumerable.Range(1, 12).Select(i => new ShardId((ushort)i)));
        double[] heat = [.. owners.Select(o => o == new ShardId(3) ? 1 : 0.12)];
        var profile = new DemoProfile(1024, TestClock.Start, 400, 2500, 1, [heat, heat]);
        double Hottest(DateTimeOffset at)
        {
            var rates = profile.Rates(at);
            return Enumerable.Range(0, 1024).GroupBy(i => owners[i]).Max(g => g.Sum(i => rates[i])) * cost;
        }

        Assert.True(Hottest(TestClock.Start.AddHours(5)) > 25);
        Assert.True(Hottest(TestClock.Start) < 25 / 2);
    }

    [Fact]
    public void Each_node_has_a_basket_within_a_shard_and_one_that_is_cut()
    {
        NodeId[] nodes = [new(1), new(2)];
        ShardInfo[] shards = [.. Enumerable.Range(1, 4).Select(i => new ShardInfo(new ShardId((ushort)i), [nodes[i % 2]], nodes[i % 2]))];
        var map = ShardMap.Empty with { Shards = [.. shards], Owners = [.. Enumerable.Range(0, 64).Select(i => shards[i % 4].Id)] };

        var baskets = DemoBaskets.Of(map);

        Assert.Equal([1, 2, 1, 2], baskets.Select(b => b.Select(s => map.Owners[s]).Distinct().Count()));
        Assert.All(baskets, b => Assert.Single(b.Select(s => shards[s % 4].PreferredLeader).Distinct()));
        Assert.Equal(12, baskets.SelectMany(b => b).Distinct().Count());
        Assert.Empty(DemoBaskets.Of(map with { Shards = [shards[0]] }));
    }

    [Fact]
    public void The_generated_history_has_whole_hours_of_both_tiers_and_is_marked()
    {
        var profile = new DemoProfile(64, TestClock.Start, 400, 2500, 1);
        var rows = DemoHistory.Of(profile.Rates, profile.Noise, TestClock.Start.AddHours(-2), TestClock.Start, 64, new DemoOptions(), (20, 60, 30), 144, 9).SelectMany(r => r).ToList();

        Assert.Equal((24 * 6, 2 * 6), (rows.Count(r => r.Tier == (byte)HistoryTier.FiveMinutes), rows.Count(r => r.Tier == (byte)HistoryTier.Hour)));
        Assert.All(rows, r => Assert.Equal(9, r.Source));
        double Sum(LoadMetric metric) => rows.Where(r => r.Metric == (byte)metric && r.Tier == (byte)HistoryTier.FiveMinutes)
            .Sum(r => Enumerable.Range(0, 64).Sum(i => (double)MetricFrame.Decode(r.Data, 64)!.Mean(i, metric, 300)));
        Assert.Equal(((Sum(LoadMetric.Reads) * 20) + (Sum(LoadMetric.Writes) * 60)) / 1000, Sum(LoadMetric.Cpu), 1.0);
    }

    [Theory]
    [InlineData(0.3)]
    [InlineData(12)]
    [InlineData(400)]
    public void Requests_are_counted_as_they_come_by_chance(double expected)
    {
        double[] counts = [.. Enumerable.Range(0, 40_000).Select(tick => Profile.Noise.CountOf(5, tick * 300L, expected))];
        var mean = counts.Average();

        Assert.Equal(1, mean / expected, 0.05);
        Assert.Equal(1, counts.Average(c => (c - mean) * (c - mean)) / expected, 0.1);
    }
}
