using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Dashboard;

public sealed class HotSpotTests
{
    private static readonly DateTimeOffset Now = new(2026, 11, 19, 3, 0, 0, TimeSpan.Zero);
    private static readonly HotSpotText Words = new(Now, at => $"{at:HH:mm}");

    [Fact]
    public void What_is_over_its_limit_comes_first_then_what_exceeds_it_soonest_then_what_comes_closest()
    {
        NodeRow[] nodes =
        [
            Node("calm", 0.1, 0.2, 0.3), Node("late", 0.1, 0.2, 0.99), Node("soon", 0.1, 0.75, 0.2),
            Node("down", 0.9, 0.9, 0.9) with { State = NodeHealth.Dead },
        ];
        ShardRow[] shards = [Shard(1, now: 50, peak: 90, null), Shard(2, now: 50, peak: 150, 1), Shard(3, now: 133, double.NaN, null)];

        var ranked = new HotSpots(nodes, shards).Ranked;

        Assert.Equal(["s-03", "soon", "s-02", "late", "s-01", "calm"], ranked.Select(spot => spot.Name));
        Assert.Equal(4, ranked.Count(spot => spot.IsHot));
    }

    [Fact]
    public void A_shard_and_its_node_that_peak_together_are_one_hot_spot()
    {
        var heat = new HotSpots([Node("n1", 0.1, 0.2, 0.9) with { Leads = [new(1), new(2)] }], [Shard(1, now: 50, peak: 400, 1)]);

        Assert.Equal(("1 hot spot predicted", "n1"), (heat.Count?.Replace('\u00A0', ' '), heat.Hot[0].Name));
        Assert.Equal("The load is on s-01.", HotSpotText.Related(heat.Hot[0]));
    }

    [Fact]
    public void A_shard_that_peaks_at_another_time_than_its_node_is_a_hot_spot_of_its_own()
    {
        var heat = new HotSpots([Node("n1", 0.1, 0.9, 0.2) with { Leads = [new(1), new(2)] }], [Shard(1, now: 50, peak: 400, 2)]);

        Assert.Equal(["n1", "s-01"], heat.Hot.Select(spot => spot.Name));
    }

    [Fact]
    public void A_measured_shard_stands_for_the_node_that_it_is_predicted_to_overload()
    {
        var heat = new HotSpots([Node("n1", 0.4, 0.5, 0.9) with { Leads = [new(1), new(2)] }], [Shard(1, now: 150, peak: 400, 0)]);

        Assert.Equal("Its node n1 is predicted to follow.", HotSpotText.Related(Assert.Single(heat.Hot)));
    }

    [Theory]
    [InlineData(0.79, 420, "n1: 79 % now (limit 70 %)", 350)]
    [InlineData(0.90, 420, "n1: 90 % now (limit 70 %)", 350)]
    [InlineData(0.60, 250, "n1: 56 % now (limit 50 %)", 250)]
    [InlineData(0.79, 250, "n1: 79 % now (limit 70 %)", 350)]
    public void A_primary_is_one_hot_spot_with_one_limit(double cpu, double threshold, string brief, double limit)
    {
        var primary = Node("n1", cpu, cpu, cpu) with { Leads = [new(1)], Role = "primary" };
        var shard = Shard(1, now: 500 * (cpu - 0.04), peak: 0, null) with { Threshold = threshold };

        var heat = new HotSpots([primary], [shard]);

        Assert.Equal(brief, Words.Brief(Assert.Single(heat.Ranked)).Replace('\u00A0', ' '));
        Assert.Equal(Words.Brief(heat.Ranked[0]), Words.Brief(heat.Of(shard)));
        Assert.Equal(limit, heat.Judged(shard).Threshold, 6);
    }

    [Theory]
    [InlineData(72, 1, "is predicted to exceed its sharding threshold at 04:00")]
    [InlineData(72, -1, "is predicted to exceed its sharding threshold shortly (0.72× now)")]
    [InlineData(133, 1, "exceeds its sharding threshold (1.33× now)")]
    [InlineData(double.NaN, -1, "is predicted to exceed its sharding threshold shortly")]
    public void Measured_load_takes_precedence_over_the_forecast(double measured, int hours, string expected) =>
        Assert.Equal($"s-07 {expected}", Words.Overload(new HotSpots([], [Shard(7, measured, 180, hours)]).Hot[0]).Replace('\u00A0', ' '));

    [Fact]
    public void A_node_exceeds_its_comfort_zone_at_the_first_step_over_it_and_not_at_its_peak() =>
        Assert.Equal("n1 is predicted to exceed its CPU comfort zone at 04:00", Describe(Node("n1", 0.1, 0.8, 0.9)));

    [Fact]
    public void A_node_is_one_hot_spot_named_by_its_most_urgent_resource()
    {
        var node = Node("n1", 0.1, 0.8, 0.9);
        DimensionUse memory = new("memory", 0.95, double.NaN, null, double.NaN, 0.7);

        Assert.Equal("n1 exceeds its memory comfort zone (95 % now)", Describe(node with { Dimensions = [.. node.Dimensions, memory] }));
    }

    private static string Describe(NodeRow node) =>
        Words.Overload(Assert.Single(new HotSpots([node], []).Ranked)).Replace('\u00A0', ' ');

    private static ShardRow Shard(ushort id, double now, double peak, int? hours) =>
        new(new ShardId(id), default, default, [], 1, 1, 0, 0, now, peak, Now.AddHours(2), 100, hours is { } h ? Now.AddHours(h) : null);

    private static NodeRow Node(string name, double now, params double[] steps)
    {
        var cpu = new DimensionUse("cpu", now, steps.Max(), Now.AddHours(2), double.NaN, 0.7) { PerStep = steps };
        return new NodeRow(
            new NodeId(1), name, "", NodeHealth.Alive, new NodeCapacity(500, 1, 0, 0), new NodeUse(0, 0, 0, 0), [cpu], [], [], "", 0, [],
            new Dictionary<string, int>())
        {
            CpuStarts = [Now.AddHours(1), Now.AddHours(2)],
        };
    }
}
