using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;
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
}
