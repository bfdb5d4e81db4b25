using System.Text;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Fleets.Demo;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Fleets.Demo;

public sealed class DemoWorkloadTests
{
    private static readonly ShardInfo[] Shards =
        [.. Enumerable.Range(0, 12).Select(i => new ShardInfo(new((ushort)(i + 1)), [Node(i % 3)], Node(i % 3)))];

    private static readonly ShardMap Map = ShardMap.Empty with
    {
        Shards = [.. Shards],
        Owners = [.. Enumerable.Range(0, DemoOptions.Segments).Select(i => Shards[i % 12].Id)],
    };

    [Fact]
    public void On_any_day_one_node_exceeds_its_capacity_from_the_first_minute_of_the_sale_and_every_segment_fits_a_shard()
    {
        var comfort = new ScoringOptions().ComfortZone * DemoOptions.NodeMillicores;
        foreach (var origin in Enumerable.Range(0, 14).Select(i => TestClock.Start.AddHours(12 * i)))
        {
            var workload = new DemoWorkload(Map, origin, new());

            // At 1000 µs a request, one request a second is one millicore.
            var peak = workload.Rates(origin, _ => 1000);

            Assert.Single(ByNode(peak), load => load > DemoOptions.NodeMillicores);
            Assert.All(ByNode(workload.Rates(origin.AddMinutes(-1), _ => 1000)), load => Assert.InRange(load, 1, comfort / 2));
            Assert.InRange(peak.Max(), 1, 0.8 * new DerivedThreshold(DemoOptions.NodeMillicores, 4).Millicores);
        }
    }

    [Theory]
    [InlineData(20)]
    [InlineData(2000)]
    public void The_request_rate_settles_at_the_target_load_although_batching_makes_requests_cheaper(double microsAlone)
    {
        const double TargetMicros = 100_000;
        var costs = new RequestCosts();
        double used = 0;
        for (var second = 0; second < 30; second++)
        {
            var requests = TargetMicros / costs.Of(Node(0));
            used = microsAlone * Math.Pow(requests, 0.8);
            costs.Add(Node(0), requests, used);
        }

        Assert.Equal(1, used / TargetMicros, 0.02);
    }

    [Fact]
    public void The_configured_caps_bound_the_request_rate()
    {
        var workload = new DemoWorkload(Map, TestClock.Start, new() { BaseOpsPerSecond = 10, MaxBandOpsPerSecond = 100 });

        Assert.InRange(workload.Rates(TestClock.Start, _ => 1).Sum(), 95, 125);
    }

    [Fact]
    public void Outside_the_sale_no_two_days_are_alike_and_no_shard_is_over_its_threshold()
    {
        var workload = new DemoWorkload(Map, TestClock.Start, new());
        double[] ByShard(double hours) => [.. workload.Rates(TestClock.Start.AddHours(hours), _ => 1000).Index()
            .GroupBy(rate => Map.Owners[rate.Index], rate => rate.Item).Select(shard => shard.Sum())];

        var threshold = new DerivedThreshold(DemoOptions.NodeMillicores, 4).Millicores;
        Assert.All(Enumerable.Range(0, 8 * 24).Where(hour => hour % 24 >= 3), hour => Assert.InRange(ByShard(hour).Max(), 1, threshold));
        Assert.Contains(ByShard(8).Zip(ByShard(32)), load => load.First > 1.3 * load.Second || load.Second > 1.3 * load.First);
    }

    [Fact]
    public void One_key_without_a_tag_is_hot_from_the_start()
    {
        var keys = new DemoKeys(Map);
        var rates = new DemoWorkload(Map, TestClock.Start.AddHours(1), new()).Rates(TestClock.Start, _ => 1000);

        var hot = Assert.Single(rates.Index(), rate => rate.Item > HotSlot.HotFrom * DemoOptions.NodeMillicores);
        Assert.Matches(@"^poll:\d+ user:\d+$", $"{keys.BitmapOf(hot.Index)} {keys.Of(0, 3)}");
    }

    [Fact]
    public void Every_segment_has_a_shop_and_the_ticket_shops_cause_the_first_peak()
    {
        static int SegmentOf(string key) => SegmentId.OfSlot(Slot.Of(Encoding.ASCII.GetBytes(key)), Map.SegmentCount).Value;
        var (keys, all) = (new DemoKeys(Map), Enumerable.Range(0, Map.SegmentCount).ToList());
        var peak = new DemoWorkload(Map, TestClock.Start, new()).Rates(TestClock.Start, _ => 1000);

        Assert.Equal(all, all.Select(segment => SegmentOf(keys.Of(segment, 7))));
        Assert.Equal(all, all.Select(segment => SegmentOf(keys.BitmapOf(segment))));
        Assert.Equal(
            all.Except([keys.HotSegment]).OrderByDescending(segment => peak[segment]).Take(12).Order(),
            all.Where(segment => keys.Of(segment, 0).StartsWith("cart:{tickets-", StringComparison.Ordinal)));
    }

    private static NodeId Node(int index) => new((ulong)index + 1);

    private static IEnumerable<double> ByNode(double[] rates) =>
        rates.Index().GroupBy(r => Map.Find(Map.Owners[r.Index])!.PreferredLeader, r => r.Item).Select(node => node.Sum());
}
