using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Core.Scoring;

/// <summary>What the nodes are told of the load to come.</summary>
public sealed class NodeOutlookTests
{
    [Fact]
    public void A_shard_is_told_the_most_that_is_expected_within_the_next_hour_and_not_what_comes_later()
    {
        var board = new ClusterCase { Spread = 0.2, Shape = k => k == 3 ? 1.5 : k >= 20 ? 9 : 1 }.With(1, 10, 20).With(2, 5).Board();
        var (one, two) = (board.Shards[0].Shard, board.Shards[1].Shard);

        Assert.Equal([new ShardOutlook(one, 45), new ShardOutlook(two, 8)], NodeOutlook.Of(board, [two, one, one])!.Shards);
        Assert.Empty(NodeOutlook.Of(board, [])!.Shards);
    }

    [Fact]
    public void Without_a_forecast_nothing_is_said()
    {
        var board = new ClusterCase { HasForecast = false }.With(1, 10).Board();

        Assert.Null(NodeOutlook.Of(null, [new ShardId(1)]));
        Assert.Null(NodeOutlook.Of(board, [new ShardId(1)]));
    }
}
