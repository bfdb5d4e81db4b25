using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

public sealed class MoveCostTests
{
    [Theory]
    [InlineData(500, 5, false, 1)]
    [InlineData(5, 500, false, 0)]
    [InlineData(4000, 2000, false, 1)]
    [InlineData(4000, 2000, true, null)]
    [InlineData(4000, 3800, false, null)]
    public void The_segment_with_the_shortest_stall_moves_if_any_may(double firstMs, double secondMs, bool isUnattended, int? moved)
    {
        var stalls = new[] { firstMs, secondMs }.Index()
            .ToDictionary(stall => new SegmentId((ushort)stall.Index), stall => new MoveStall("n1", 9, 1, stall.Item, 15_000));
        var input = new ClusterCase().With(1, 60, 60).With(2, 10).Plan() with { Stalls = stalls, IsUnattended = isUnattended };

        var result = Worded.Run(input, new PlanningOptions());

        Assert.Equal(moved, result.Plan?.Moves.Single().Segment.Value);
        Assert.True(moved is not null || result.Refusals.Any(refusal => refusal.Reason.Names("cluster-node-timeout")));
    }

    [Fact]
    public void No_move_is_offered_that_the_engine_would_refuse()
    {
        var input = new ClusterCase { Nodes = 3, Shards = 3 }.With(1, 60, 60).With(2, 1).With(3, 20).Plan() with
        {
            EngineRefusal = (_, to) => to == ClusterCase.Shard(2) ? "n2 lacks a module." : null,
        };

        Assert.Equal(ClusterCase.Shard(3), Assert.Single(Worded.Run(input, new PlanningOptions()).Plan!.Moves).To);
    }

    [Theory]
    [InlineData(0.75, 6_000_000, true)]
    [InlineData(0.75, 60_000_000, false)]
    [InlineData(0.86, 6_000_000, false)]
    public void A_small_move_fits_a_server_beyond_its_comfort_zone(double full, long bytes, bool moves)
    {
        var cluster = new ClusterCase { Bytes = [bytes, bytes, bytes], Use = _ => new NodeUse(50, (long)(full * (1 << 30)), 0, 0) };

        Assert.Equal(moves, Worded.Run(cluster.With(1, 60, 60).With(2, 10).Plan(), new PlanningOptions()).Plan is not null);
    }
}
