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
        Assert.Equal("2 of 3 nodes stay within their comfort zone", ComfortWords.Inside(nodes));
    }

    [Fact]
    public void What_is_not_predicted_is_judged_by_what_is_measured()
    {
        NodeRow[] nodes = [Node("n1", memory: 0.95), Node("n2", peak: 0.9), Node("n3", now: 0.5)];

        Assert.Equal("1 of 3 nodes stays within its comfort zone", ComfortWords.Inside(nodes));
        Assert.Equal("cpu", Assert.Single(ComfortWords.Over(Node("n3", now: 1.3, peak: double.NaN))).Name);
    }

    [Theory]
    [InlineData(0, "")]
    [InlineData(1, "The node stays within its comfort zone")]
    [InlineData(3, "All 3 nodes stay within their comfort zone")]
    public void Where_all_is_well_all_are_counted(int count, string expected)
    {
        var nodes = Enumerable.Range(1, count).Select(i => Node($"n{i}")).ToArray();

        Assert.Equal(expected, ComfortWords.Inside(nodes));
        Assert.Equal("", ComfortWords.Away(nodes));
    }

    [Fact]
    public void Of_what_is_only_measured_nothing_is_promised()
    {
        Assert.Equal(" (no forecast for memory)", ComfortWords.Reach([Node("n1"), Node("n2")]));
        Assert.Equal("", ComfortWords.Reach([Node("n1", memory: double.NaN)]));
    }

    [Fact]
    public void Many_nodes_are_counted_and_not_named() =>
        Assert.Equal("5 nodes are down", ComfortWords.Away([.. Enumerable.Range(1, 5).Select(i => Node($"n{i}", NodeHealth.Dead))]));

    private static NodeRow Node(string name, NodeHealth state = NodeHealth.Alive, double now = 0.1, double peak = 0.2, double memory = 0.3) => new(
        new NodeId(1), name, "", state, new NodeCapacity(500, 1, 0, 0), new NodeUse(0, 0, 0, 0),
        [new("cpu", now, peak, double.IsNaN(peak) ? null : DateTimeOffset.UnixEpoch, double.NaN, 0.7), new("memory", memory, double.NaN, null, double.NaN, 0.7)], [], [], "", 0, [], new Dictionary<string, int>());
}
