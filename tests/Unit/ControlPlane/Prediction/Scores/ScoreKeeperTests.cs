using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Prediction.Scores;

public sealed class ScoreKeeperTests
{
    [Fact]
    public async Task After_a_restart_the_kept_forecast_is_shown_and_planned_on()
    {
        using var world = new PlanWorld();
        float[][] Loads(float each) => [.. ForecastSteps.Starts(TestClock.Start).Select(_ => Enumerable.Repeat(each, 64).ToArray())];
        var frame = new ForecastFrame(
            TestClock.Start, LoadMetric.Cpu, ForecastSteps.Starts(TestClock.Start), ForecastSteps.Spans(), Loads(4), Loads(3), Loads(4), Loads(5), [.. Enumerable.Repeat("day profile", 64)], new float[64]);
        await new ForecastStore(world.Database, new HistoryOptions()).SaveAsync([new ForecastResult(frame, new ForecastRisk(Loads(1), []), new ForecastSkill(0.4, 0.4), new float[64], 14)], default);
        await world.Forecasts.LoadAsync(default);
        await world.Intake.StartAsync(64, default);
        await world.Intake.AcceptAsync(Reports.Report(Reports.N1, 1, TestClock.Start, Reports.Load(2, 1000, 0, 4_000)), default);

        await world.Scores.RefreshAsync(default);

        Assert.Null(world.Scores.Newest!.Reactive);

        // 32 segments of 4 mcore, and some for the errors that they share.
        Assert.InRange(world.Scores.Newest.Shards[0].Peak, 138, 150);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_load_of_a_node_that_is_down_counts_on_the_replica_that_was_elected(bool isLastElected)
    {
        using var world = new PlanWorld();
        var (state, third) = (world.Fleet.State, new NodeId(ulong.MaxValue));
        var (down, other) = (state.Find(Reports.N1)!, state.Find(Reports.N2)!);
        var elected = isLastElected ? third : Reports.N2;
        var followers = new[] { other, other with { Member = other.Member with { Id = third, Name = "n3" }, Replicas = [] } }
            .Select(node => node.Id == elected ? node with { Replicas = [down.Replicas[0] with { Term = 4 }] } : node);
        world.Fleet.State = state with
        {
            Map = state.Map.Apply(new ReplicasChanged(Reports.S1, [.. state.Map.Shards[0].Replicas, third], Reports.N1)),
            Nodes = [down with { Health = NodeHealth.Dead }, .. followers],
        };
        await world.Intake.StartAsync(64, default);
        await world.Intake.AcceptAsync(Reports.Report(Reports.N2, 1, TestClock.Start), default);

        await world.Scores.RefreshAsync(default);

        var board = world.Scores.Newest!;
        Assert.Equal(elected, ClusterLoad.Of(board).LeaderOf(board.Map.Find(Reports.S1)!));
    }
}
