using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.WholeLoop;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

/// <summary>
/// Segments 0 and 2 of s-01 are each used together with a segment of s-02. With its two other busy segments, s-01 is within its threshold
/// of 250 at 30 millicores each, and over it at 70.
/// </summary>
public sealed class RegroupingTests : IDisposable
{
    private const int Calm = 30;
    private const int Hot = 70;
    private static readonly int[] Loaded = [0, 2, 4, 6];

    private readonly PlanWorld world = new(stored: values => values with { ThresholdMillicores = 250 });
    private readonly PlanJob job;
    private int reports;

    public RegroupingTests()
    {
        job = world.Job();
        world.Patterns.Known = [new SegmentLink(new(0), new(1), 200), new SegmentLink(new(2), new(3), 200)];
    }

    public void Dispose()
    {
        job.Dispose();
        world.Dispose();
    }

    [Fact]
    public async Task A_plan_needs_six_hours_of_history_and_then_keeps_waiting()
    {
        await AddHistoryAsync(5);
        Assert.Null(await AfterAsync(0));

        var plan = await ProposedAsync();

        Assert.Equal((RebalancePlanner.Kind, PlanState.Proposed), (plan.Plan.Kind, plan.State));
        Assert.Equal(world.Clock.GetUtcNow().AddHours(9), plan.StartAt);
        Assert.Equal(plan.Id, (await AfterAsync(1))!.Id);
    }

    [Fact]
    public async Task The_next_plan_waits_a_week_after_a_rejection()
    {
        var plan = await ProposedAsync();
        Assert.True((await world.Desk.RejectAsync(plan.Id, null, "ann", "not now", default)).Done);

        Assert.Null(await AfterAsync(1));
        world.Real.Advance(TimeSpan.FromHours((7 * 24) - 2));
        await AddHistoryAsync(7);
        Assert.Null(await AfterAsync(0));
        Assert.NotNull(await AfterAsync(1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_hot_spot_gets_its_plan_at_once(bool isScheduled)
    {
        var plan = await ProposedAsync();
        if (isScheduled)
        {
            Assert.True((await world.Desk.ScheduleAsync(plan.Id, null, PlanTiming.Trough, null, "ann", "tonight", default)).Done);
        }

        var urgent = (await AfterAsync(1, Hot))!;

        Assert.Equal((Planner.Predictive, PlanState.Stale), (urgent.Plan.Kind, (await world.FindAsync(plan.Plan)).State));
    }

    [Fact]
    public async Task Its_moves_start_no_cooldown()
    {
        var plan = await ProposedAsync();
        var move = plan.Moves[0];
        (move.Outcome, move.EndedAt) = (MoveOutcome.Done, world.Clock.GetUtcNow());
        await world.Plans.SaveMoveAsync(move, null, default);

        Assert.Equal(MoveOutcome.Done, (await world.FindAsync(plan.Plan)).Moves[0].Outcome);
        Assert.Empty((await world.Inputs.InputAsync(world.Settings.Now.Scoring, null, default))!.Past);
    }

    [Theory]
    [InlineData(false, "Proposed")]
    [InlineData(true, "Scheduled")]
    public async Task Only_a_policy_that_names_the_kind_approves_it(bool namesKind, string state)
    {
        var policy = namesKind ? new AutoApplyPolicy("tidy", true, 100, long.MaxValue, 0, 30, [RebalancePlanner.Kind])
            : new AutoApplyPolicy("all", true, 100, long.MaxValue, 0, 0);
        Assert.True((await world.Desk.SavePolicyAsync(policy, null, "root", default)).Done);

        var plan = await ProposedAsync();

        Assert.Equal((state, plan.Plan.Moves[0].StartAt), (plan.State.ToString(), plan.StartAt));
    }

    [Fact]
    public async Task An_edited_or_recomputed_plan_keeps_its_kind_and_its_trough()
    {
        var plan = await ProposedAsync();

        var edited = (await world.Plans.FindAsync((await world.Desk.EditAsync(plan.Id, null, [1], [], "ann", "", default)).Id!, default))!;
        var fresh = (await world.Plans.FindAsync((await world.Desk.RefreshAsync(edited.Id, "ann", default)).Id!, default))!;

        Assert.Equal((RebalancePlanner.Kind, plan.StartAt, 1), (edited.Plan.Kind, edited.StartAt, edited.Plan.Moves.Length));
        Assert.Equal((RebalancePlanner.Kind, plan.StartAt, 2), (fresh.Plan.Kind, fresh.StartAt, fresh.Plan.Moves.Length));
    }

    private async Task<StoredPlan> ProposedAsync()
    {
        await AddHistoryAsync(7);
        return (await AfterAsync(0))!;
    }

    private async Task AddHistoryAsync(int hours)
    {
        if (!world.Intake.IsStarted)
        {
            await world.Intake.StartAsync(world.Fleet.State.Map.SegmentCount, default);
        }

        var end = ForecastInput.Floor(world.Clock.GetUtcNow()).AddHours(-2);
        await world.History.RemoveSourceAsync(1, default);
        await world.History.WriteSourceAsync(SimulatedHistory.Of(_ => new double[64], end.AddHours(-hours), end, false), default);
    }

    // Makes a forecast with its trough nine hours ahead, lets the job react, and returns the one open plan.
    private async Task<StoredPlan?> AfterAsync(int hours, int millicores = Calm)
    {
        world.Real.Advance(TimeSpan.FromHours(hours));
        var now = world.Clock.GetUtcNow();
        var measured = Loaded.Select(segment => Reports.Load(segment, 1000, 0, cpuMicros: 5000));
        await world.Intake.AcceptAsync(Reports.Report(Reports.N1, ++reports, now, [.. measured]), default);
        float[][] Loads(float ratio) =>
        [
            .. Enumerable.Range(0, ForecastSteps.Count).Select(k => Enumerable.Range(0, 64)
                .Select(segment => Loaded.Contains(segment) ? ratio * millicores * (k == 20 ? 0.2f : 1) : 0).ToArray()),
        ];
        var frame = new ForecastFrame(
            now, LoadMetric.Cpu, ForecastSteps.Starts(now), ForecastSteps.Spans(), Loads(1), Loads(1), Loads(1), Loads(1),
            [.. Enumerable.Repeat("day profile", 64)], [.. Enumerable.Repeat(0.6f, 64)]);
        var forecast = new ForecastResult(
            frame, new ForecastRisk(Loads(0), []), new ForecastSkill(0.4, 0.4), [.. Enumerable.Repeat(0.8f, 64)], 14);
        await world.Forecasts.SaveAsync([forecast], default);
        await job.TurnAsync(default);
        return (await world.Plans.InAsync(PlanStates.Open, default)).SingleOrDefault();
    }
}
