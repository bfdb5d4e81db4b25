using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Sharding.Queries;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Core.Planning;
using ShardConsole.Unit.ControlPlane.Load.History;
using ShardConsole.Unit.ControlPlane.Load.Intake;

namespace ShardConsole.Unit.ControlPlane.Sharding.Queries;

public sealed class OverviewBuilderTests
{
    [Fact]
    public void The_balance_after_a_plan_is_told_only_where_there_is_one()
    {
        var board = new ClusterCase().With(1, 60).With(2, 20).Board();
        Overview Of(ScoreBoard? after) => OverviewBuilder.Build(
            Reports.State() with { Map = board.Map }, Timelines.Of((0, Reports.State())),
            null, board, after, null, new SegmentMatrix([], [], []), []);

        Assert.Equal(1.5, Of(null).Balance, 6);
        Assert.Equal(double.NaN, Of(null).BalanceAfterPlan);
        Assert.Equal(1.0, Of(new ClusterCase().With(1, 40).With(2, 40).Board()).BalanceAfterPlan, 6);
    }

    [Fact]
    public void A_node_has_a_predicted_peak_only_where_there_is_a_forecast()
    {
        var (board, state) = Case(use: 10);

        var predicted = NodeRows.Of(state, board, null, 0.7)[0];
        var measured = NodeRows.Of(state, board with { Outlook = board.Outlook with { Gap = ForecastGap.NotYetMade } }, null, 0.7)[0];

        Assert.Equal((board.Nodes[0].PeakRatio, board.Nodes[0].PeakAt), (predicted.Dimensions[0].Peak, predicted.Dimensions[0].PeakAt));
        Assert.Equal((double.NaN, null), (measured.Dimensions[0].Peak, measured.Dimensions[0].PeakAt));
        Assert.Empty(measured.CpuPeaks);
    }

    [Fact]
    public void No_peak_ahead_is_below_what_a_node_uses_now()
    {
        // Its shards are forecast to need 60 mcore of 500.
        var (board, state) = Case(use: 100);

        var cpu = NodeRows.Of(state, board, null, 0.7)[0].Dimensions[0];
        var overview = OverviewBuilder.Build(state, Timelines.Of((0, state)), null, board, null, null, new SegmentMatrix([], [], []), []);

        Assert.Equal((0.2, 0.2, board.MadeAt), (cpu.Now, cpu.Peak, cpu.PeakAt));
        Assert.Equal((0.2, board.MadeAt), (overview.PeakRatio, overview.PeakAt));
    }

    [Fact]
    public void Memory_disk_and_network_are_predicted_where_a_node_has_a_capacity_for_them()
    {
        var (board, state) = Case(use: 10);
        var course = new ResourceCourse(state.Nodes[0].Id, NodeResource.Memory, [.. board.Field.Starts.Select((_, k) => k == 3 ? 0.5 : 0.3)]);

        var row = NodeRows.Of(state, board with { Outlook = board.Outlook with { Resources = [course] } }, null, 0.7)[0];

        Assert.Equal((0.5, board.Field.Starts[3], 0.3), (row.Dimensions[1].Peak, row.Dimensions[1].PeakAt, row.Dimensions[1].PerStep[0]));
        Assert.Equal(double.NaN, row.Dimensions[2].Peak);
    }

    [Fact]
    public void What_a_dead_node_said_last_is_not_what_it_uses_now()
    {
        var state = Reports.State();
        var dead = state with { Nodes = [.. state.Nodes.Select(n => n with { Health = NodeHealth.Dead })] };

        var row = NodeRows.Of(dead, null, null, 0.7)[0];

        Assert.All(row.Dimensions, d => Assert.Equal(double.NaN, d.Now));
        Assert.Equal(new NodeUse(0, 0, 0, 0), row.Use);
    }

    // Two nodes of 500 mcore, of which each uses as much now.
    private static (ScoreBoard Board, FleetState State) Case(double use)
    {
        var board = new ClusterCase { CpuMillicores = 500 }.With(1, 60).With(2, 20).Board();
        var nodes = Reports.State().Nodes.Zip(board.Nodes, (node, score) => node with { Member = node.Member with { Id = score.Node }, Use = node.Use with { CpuMillicores = use } });
        return (board, Reports.State() with { Map = board.Map, Nodes = [.. nodes] });
    }
}
