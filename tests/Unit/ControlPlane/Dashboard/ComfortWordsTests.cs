using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Dashboard;

public sealed class ComfortWordsTests
{
    [Fact]
    public void A_node_that_is_away_is_not_one_that_stays_inside_its_comfort_zone()
    {
        NodeRow[] nodes = [Node("n1"), Node("n2", NodeHealth.Dead), Node("n3")];

        Assert.Equal("n2 is down", ComfortWords.Away(nodes));
        Assert.Equal("Two of 3 nodes stay inside their comfort zone", ComfortWords.Inside(nodes));
    }

    [Fact]
    public void What_is_not_predicted_is_judged_by_what_is_measured()
    {
        NodeRow[] nodes = [Node("n1", memory: 0.95), Node("n2", peak: 0.9), Node("n3", now: 1.3)];

        Assert.Equal("n1 is outside its comfort zone; n2 leaves its comfort zone within the planning horizon", ComfortWords.Leaving(nodes));
        Assert.Equal("One of 3 nodes stays inside its comfort zone", ComfortWords.Inside(nodes));
        Assert.Equal("n3 is outside its comfort zone", ComfortWords.Leaving([Node("n3", now: 1.3, peak: double.NaN)]));
    }

    [Theory]
    [InlineData(0, "")]
    [InlineData(1, "The node stays inside its comfort zone")]
    [InlineData(3, "All 3 nodes stay inside their comfort zone")]
    public void Where_all_is_well_all_are_counted(int count, string expected)
    {
        var nodes = Enumerable.Range(1, count).Select(i => Node($"n{i}")).ToArray();

        Assert.Equal(expected, ComfortWords.Inside(nodes));
        Assert.Equal("", ComfortWords.Away(nodes) + ComfortWords.Leaving(nodes));
    }

    [Fact]
    public void Who_is_outside_its_comfort_zone_comes_before_who_leaves_it_and_the_worst_before_others()
    {
        var (zone, now) = (new DisplayZone(), DateTimeOffset.UnixEpoch.AddHours(-1));
        string Words(params NodeRow[] nodes) => ComfortWords.First(nodes) is { } node && ComfortWords.Of(node, now, zone) is var (what, how) ? (what + how).Replace('\u00A0', ' ') : "";

        Assert.Equal("n2 leaves its comfort zone in CPU with a peak of 91 % at Thu 00:00", Words(Node("n1", peak: 0.8), Node("n2", peak: 0.91), Node("n3")));
        Assert.Equal("n3 is outside its comfort zone in CPU with 80 % now and a peak of 85 % at Thu 00:00", Words(Node("n1", peak: 0.95), Node("n3", now: 0.8, peak: 0.85)));
        Assert.Equal("n1 is outside its comfort zone in memory with 95 % now", Words(Node("n1", memory: 0.95)));
        Assert.Equal("", Words(Node("n1")));
    }

    [Fact]
    public void Of_what_is_only_measured_nothing_is_promised()
    {
        Assert.Equal(", as far ahead as is planned; of memory only the present is known", ComfortWords.Reach([Node("n1"), Node("n2")]));
        Assert.Equal(" in every dimension, as far ahead as is planned", ComfortWords.Reach([Node("n1", memory: double.NaN)]));
    }

    [Fact]
    public void Many_nodes_are_counted_and_not_named() =>
        Assert.Equal("5 nodes are down", ComfortWords.Away([.. Enumerable.Range(1, 5).Select(i => Node($"n{i}", NodeHealth.Dead))]));

    private static NodeRow Node(string name, NodeHealth state = NodeHealth.Alive, double now = 0.1, double peak = 0.2, double memory = 0.3) => new(
        new NodeId(1), name, "", state, new NodeCapacity(500, 1, 0, 0), new NodeUse(0, 0, 0, 0),
        [new("cpu", now, peak, double.IsNaN(peak) ? null : DateTimeOffset.UnixEpoch, double.NaN, 0.7), new("memory", memory, double.NaN, null, double.NaN, 0.7)], [], [], "", 0, [], new Dictionary<string, int>());
}
