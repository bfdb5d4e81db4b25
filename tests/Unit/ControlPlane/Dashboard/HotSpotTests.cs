using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Dashboard;

public sealed class HotSpotTests
{
    private static readonly DateTimeOffset Now = new(2026, 11, 19, 3, 0, 0, TimeSpan.Zero);

    [Fact]
    public void What_is_over_its_limit_comes_first_then_what_exceeds_it_soonest_then_what_comes_closest()
    {
        NodeRow[] nodes =
        [
            Node("calm", 0.1, 0.2, 0.3), Node("late", 0.1, 0.2, 0.99), Node("soon", 0.1, 0.75, 0.2),
            Node("down", 0.9, 0.9, 0.9) with { State = NodeHealth.Dead },
        ];
        ShardRow[] shards = [Shard(1, now: 50, peak: 90, null), Shard(2, now: 50, peak: 150, 1), Shard(3, now: 133, double.NaN, null)];

        var ranked = HotSpot.Rank(nodes, shards);

        Assert.Equal(["s-03", "soon", "s-02", "late", "s-01", "calm"], ranked.Select(spot => spot.Name));
        Assert.Equal(4, ranked.Count(spot => spot.IsHot));
    }

    [Fact]
    public void A_node_that_its_own_shard_will_overload_comes_before_that_shard()
    {
        var node = Node("n1", 0.1, 0.2, 0.9);
        ShardRow[] shards = [Shard(1, now: 50, peak: 400, 1)];

        Assert.Equal(["s-01", "n1"], HotSpot.Rank([node], shards).Select(spot => spot.Name));
        Assert.Equal(["n1", "s-01"], HotSpot.Rank([node with { Leads = [new(1), new(2)] }], shards).Select(spot => spot.Name));
    }

    [Fact]
    public void A_primary_and_its_only_shard_are_one_hot_spot()
    {
        var primary = Node("n1", 0.1, 0.2, 0.9) with { Leads = [new(1)] };

        Assert.Equal("n1", Assert.Single(HotSpot.Rank([primary], [Shard(1, now: 50, peak: 400, 1)])).Name);
    }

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
        Assert.Single(HotSpot.Rank([node], [])).Describe(Now, new DisplayZone()).Replace('\u00A0', ' ');

    private static ShardRow Shard(ushort id, double now, double peak, int? hours) =>
        new(new ShardId(id), default, default, [], 1, 0, 0, 0, now, peak, Now.AddHours(2), 100, hours is { } h ? Now.AddHours(h) : null);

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
