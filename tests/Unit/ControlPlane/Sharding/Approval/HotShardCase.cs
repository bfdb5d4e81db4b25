using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

/// <summary>Four segments of s-01 have 10 millicores each, and a forecast of 90 in the second hour. The threshold is 250.</summary>
public abstract class HotShardCase : IDisposable
{
    private protected static readonly int[] Hot = [0, 2, 4, 6];

    private protected PlanWorld World { get; } = new();

    private protected DateTimeOffset Now => World.Clock.GetUtcNow();

    public void Dispose()
    {
        World.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected async Task<StoredPlan> ProposeAsync()
    {
        await World.Intake.StartAsync(64, default);
        var report = Reports.Report(Reports.N1, 1, TestClock.Start, [.. Hot.Select(s => Reports.Load(s, 100, 0, 10_000))]);
        await World.Intake.AcceptAsync(report, default);
        await World.Intake.AcceptAsync(Reports.Report(Reports.N2, 1, TestClock.Start), default);
        await ForecastAsync(step => step == 12 ? 90 : 10);
        var plan = await FindAsync((await World.Desk.MakeAsync("ann", null, default)).Id!);
        Assert.Equal((PlanState.Proposed, TestClock.Start.AddHours(1)), (plan.State, plan.Findings.CrossesAt));
        return plan;
    }

    /// <param name="millicores">Of each hot segment, by step: twelve of five minutes, then hours.</param>
    private protected async Task ForecastAsync(Func<int, float> millicores)
    {
        float[][] Loads(float ratio) => [.. Enumerable.Range(0, ForecastSteps.Count)
            .Select(step => Enumerable.Range(0, 64).Select(s => Hot.Contains(s) ? ratio * millicores(step) : 0).ToArray())];
        var frame = new ForecastFrame(
            Now, LoadMetric.Cpu, ForecastSteps.Starts(Now), ForecastSteps.Spans(), Loads(1), Loads(1), Loads(1), Loads(1),
            [.. Enumerable.Repeat("day profile", 64)], [.. Enumerable.Repeat(0.6f, 64)]);
        var result = new ForecastResult(
            frame, new ForecastRisk(Loads(0), []), new ForecastSkill(0.4, 0.4), [.. Enumerable.Repeat(0.8f, 64)], 14);
        await World.Forecasts.SaveAsync([result], default);
        await World.Scores.RefreshAsync(default);
    }

    private protected async Task<StoredPlan> FindAsync(string id) => (await World.Plans.FindAsync(id, default))!;

    private protected async Task<PlanDetail> DetailAsync(string id) => (await World.Desk.FindAsync(id, default))!;

    /// <summary>Approves the plan and completes all its moves now.</summary>
    private protected async Task RunAsync(StoredPlan plan)
    {
        Assert.True((await World.Desk.ApproveAsync(plan.Id, null, null, "ann", "", default)).Done);
        var driver = World.Driver();
        await driver.TurnAsync(default);
        await driver.TurnAsync(default);
        foreach (var move in plan.Plan.Moves)
        {
            World.Fleet.Show(plan.Plan, move.Number, MigrationPhase.Done);
        }

        await driver.TurnAsync(default);
        await World.Scores.RefreshAsync(default);
        Assert.All((await FindAsync(plan.Id)).Moves, m => Assert.Equal(MoveOutcome.Done, m.Outcome));
    }
}
