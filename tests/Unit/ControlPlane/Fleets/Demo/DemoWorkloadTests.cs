using System.Text;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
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
    public void On_any_day_one_node_exceeds_its_capacity_at_the_first_peak_and_every_segment_fits_a_shard()
    {
        var comfort = new ScoringOptions().ComfortZone * DemoOptions.NodeMillicores;
        foreach (var origin in Enumerable.Range(0, 14).Select(i => TestClock.Start.AddHours(12 * i)))
        {
            var workload = new DemoWorkload(Map, origin, new());

            // At 1000 µs a request, one request a second is one millicore.
            var peak = workload.Rates(origin + DemoProfile.FirstPeak, _ => 1000);

            Assert.Single(ByNode(peak), load => load > 1.15 * DemoOptions.NodeMillicores);
            Assert.All(ByNode(workload.Rates(origin, _ => 1000)), load => Assert.InRange(load, 1, comfort / 2));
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

        Assert.InRange(workload.Rates(TestClock.Start + DemoProfile.FirstPeak, _ => 1).Sum(), 105, 115);
    }

    [Fact]
    public void No_shard_is_over_its_threshold_in_the_hours_that_the_first_plan_would_cover_alone()
    {
        foreach (var origin in Enumerable.Range(0, 60).Select(minute => TestClock.Start.AddMinutes(minute)))
        {
            var last = origin.AddMinutes(29) + Planner.Near;
            var rates = new DemoWorkload(Map, DemoStory.WorkloadOrigin(origin), new()).Rates(last.AddMinutes(60 - last.Minute), _ => 1000);

            var busiest = rates.Index().GroupBy(rate => Map.Owners[rate.Index], rate => rate.Item).Max(shard => shard.Sum());
            Assert.InRange(busiest, 1, new DerivedThreshold(DemoOptions.NodeMillicores, 4).Millicores);
        }
    }

    [Fact]
    public void One_key_without_a_tag_is_hot_from_the_start()
    {
        var (keys, rates) = (new DemoKeys(Map), new DemoWorkload(Map, TestClock.Start, new()).Rates(TestClock.Start, _ => 1000));

        var hot = Assert.Single(rates.Index(), rate => rate.Item > HotSlot.HotFrom * DemoOptions.NodeMillicores);
        Assert.Matches(@"^poll:\d+ user:\d+$", $"{keys.BitmapOf(hot.Index)} {keys.Of(0, 3)}");
    }

    [Fact]
    public void Every_segment_has_a_shop_and_the_ticket_shops_cause_the_first_peak()
    {
        static int SegmentOf(string key) => SegmentId.OfSlot(Slot.Of(Encoding.ASCII.GetBytes(key)), Map.SegmentCount).Value;
        var (keys, all) = (new DemoKeys(Map), Enumerable.Range(0, Map.SegmentCount).ToList());
        var peak = new DemoWorkload(Map, TestClock.Start, new()).Rates(TestClock.Start + DemoProfile.FirstPeak, _ => 1000);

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
