using ShardConsole.ControlPlane.Sharding.Queries;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Sharding.Queries;

public sealed class ShardRowsTests
{
    [Fact]
    public void A_shard_is_over_its_threshold_until_it_is_below_again_although_its_peak_comes_later()
    {
        var board = new ClusterCase { Shape = k => k is 14 or 15 ? 1.1 : k == 30 ? 1.5 : 0.5 }.With(1, 60, 40).Board();
        Assert.Equal((ClusterCase.Now.AddHours(3), ClusterCase.Now.AddHours(5)), (board.Shards[0].CrossesAt, ShardRows.OverUntil(board, board.Shards[0])));
    }

    [Theory]
    [InlineData(0.5, null)]
    [InlineData(1.1, 24)]
    public void One_that_stays_over_it_is_so_for_the_horizon_and_one_that_never_is_for_no_time(double ratio, int? hours)
    {
        var board = new ClusterCase { Shape = _ => ratio }.With(1, 60, 40).Board();
        Assert.Equal(hours is { } h ? ClusterCase.Now.AddHours(h) : null, ShardRows.OverUntil(board, board.Shards[0]));
    }
}
