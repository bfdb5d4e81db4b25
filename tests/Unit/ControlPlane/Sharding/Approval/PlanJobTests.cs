using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

/// <summary>What becomes of a forecast: s-01 has four segments of 70 mcore, and its threshold is 250. So has s-02 from an hour ahead on. One has to go to s-03 now and one in an hour.</summary>
public sealed class PlanJobTests : IDisposable
{
    private readonly PlanWorld world = new();
    private readonly int[] hot = [0, 2, 4, 6];

    public void Dispose() => world.Dispose();

    [Fact]
    public async Task A_policy_approves_what_is_due_and_leaves_the_rest_to_newer_forecasts()
    {
        await world.SetAsync(v => v with { Policies = [new AutoApplyPolicy("all", true, 100, long.MaxValue, 0, 0)] });

        await TurnAsync();

        var begun = Assert.Single(await world.Plans.InAsync([PlanState.Scheduled, PlanState.Approved], default));
        Assert.Single(begun.Plan.Moves);
        Assert.Empty(await world.Plans.InAsync([PlanState.Proposed], default));
    }

    [Fact]
    public async Task Without_a_policy_the_whole_plan_waits_for_a_person()
    {
        await TurnAsync();

        var waiting = Assert.Single(await world.Plans.InAsync([PlanState.Proposed], default));
        Assert.Equal(2, waiting.Plan.Moves.Length);
        Assert.Equal(TestClock.Start, waiting.Plan.Moves[0].StartAt);
        Assert.InRange(waiting.Plan.Moves[1].StartAt!.Value, TestClock.Start.AddMinutes(31), TestClock.Start.AddHours(1));
    }

    [Fact]
    public async Task The_audit_names_the_forecast_that_a_plan_was_made_for()
    {
        await TurnAsync();

        var row = Assert.Single(await world.Audit.ListAsync(new AuditFilter(What: "plan-proposed"), 0, 9, default));
        Assert.EndsWith($" (forecast of {TestClock.Start:u})", row.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_would_be_without_the_plan_is_worked_out_while_nobody_waits_for_it()
    {
        await TurnAsync();
        var waiting = (await world.Desk.FindAsync(Assert.Single(await world.Plans.InAsync([PlanState.Proposed], default)).Id, default))!;
        var desk = new CourseDesk(world.Inputs, world.Settings, world.Real, NullLogger<CourseDesk>.Instance);

        Assert.Null(desk.Of(waiting));
        await desk.Working;

        var courses = desk.Of(waiting)!;
        Assert.True(courses.NoMove.MinutesOver > courses.Reacting.MinutesOver && courses.Reacting.MinutesOver > courses.WithPlan.MinutesOver, $"{courses.NoMove.MinutesOver}, {courses.Reacting.MinutesOver}, {courses.WithPlan.MinutesOver}");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Measured_overload_does_not_wait_for_the_next_forecast(bool isEnabled)
    {
        await world.SetAsync(v => v with { Policies = [new AutoApplyPolicy("all", isEnabled, 100, long.MaxValue, 0, 0)] });
        await MeasureAsync();
        await world.Scores.RefreshAsync(default);
        using var job = world.Job();

        // The second look comes within the same minute.
        await job.PollAsync(default);
        await job.PollAsync(default);

        Assert.Equal([isEnabled ? PlanState.Approved : PlanState.Proposed], (await world.Plans.ListAsync(default)).Select(p => p.State));
    }

    [Theory]
    [InlineData(59, false, PlanState.Proposed)]
    [InlineData(1, true, PlanState.Expired)]
    [InlineData(60, false, PlanState.Expired)]
    internal async Task After_a_restart_a_proposed_plan_is_kept_for_a_minute_until_its_nodes_report(
        int seconds, bool hasReported, PlanState expected)
    {
        var made = PlanWorld.Of("hot", 0);
        var anyLoad = made.Preconditions with { ShardPeaks = [] };
        var plan = new Plan(Planner.Reactive, made.MadeAt, made.Epoch, made.Reason, made.Moves, anyLoad);
        await world.ProposeAsync(plan, new PlanBasis(TimeSpan.FromMinutes(30), IsMeasured: true));
        await world.Intake.StartAsync(world.Fleet.State.Map.SegmentCount, default);
        await world.Intake.AcceptAsync(Reports.Report(Reports.N2, 1, TestClock.Start), default);
        await SaveForecastAsync((_, _) => 1);
        using var job = world.Job();
        await world.Scores.RefreshAsync(default);
        await job.PollAsync(default);

        world.Real.Advance(TimeSpan.FromSeconds(seconds));
        if (hasReported)
        {
            await world.Intake.AcceptAsync(Reports.Report(Reports.N1, 1, TestClock.Start), default);
        }

        await world.Scores.RefreshAsync(default);
        await job.PollAsync(default);

        Assert.Equal(expected, (await world.FindAsync(plan)).State);
    }

    [Fact]
    public async Task After_a_restart_a_proposed_plan_is_judged_by_a_new_forecast_and_not_by_the_restored_one()
    {
        var plan = PlanWorld.Of("possible peak", 0);
        await world.ProposeAsync(plan);
        await world.Intake.StartAsync(world.Fleet.State.Map.SegmentCount, default);
        await world.Intake.AcceptAsync(Reports.Report(Reports.N1, 1, TestClock.Start), default);
        await world.Intake.AcceptAsync(Reports.Report(Reports.N2, 1, TestClock.Start), default);
        await SaveForecastAsync((_, _) => 0.1f);
        await world.Forecasts.LoadAsync(default);
        using var job = world.Job();
        await world.Scores.RefreshAsync(default);

        await job.PollAsync(default);

        var waiting = await world.FindAsync(plan);
        Assert.Equal(PlanState.Proposed, waiting.State);
        Assert.Empty(await world.Check.FailuresAsync(waiting, default));

        await SaveForecastAsync((_, _) => 0.1f);
        await world.Scores.RefreshAsync(default);
        await job.PollAsync(default);

        Assert.Equal(PlanState.Stale, (await world.FindAsync(plan)).State);
    }

    [Fact]
    public async Task A_missed_promise_is_found_however_many_plans_followed_it()
    {
        var plans = new PlanStore(world.Database, new() { MaxListed = 1 }, world.Audit, world.Fleet, world.Patterns);
        var old = await world.ProposeAsync(PlanWorld.Of("old", 0));
        await plans.CarriedOutAsync(old, TestClock.Start, "ann", default);
        var miss = new PlanPromise(PromiseVerdict.Missed) { Nodes = [new(Reports.N1, "n1", 0.6, 0.9, 1, PromiseMiss.NotRelieved)] };
        await plans.UpdateFindingsAsync(
            old.Id, found => found with { Nodes = [new($"{Reports.N1}", 0.9, 0.6)], Promise = new(miss, new byte[8]) }, null, default);
        await plans.NothingToDoAsync(TestClock.Start.AddMinutes(1), 1, "newer", old.Findings, "ann", default);
        await MeasureAsync();
        using var promises = new PromiseMonitor(plans, world.Intake, world.Clock);

        await promises.UpdateAsync(world.Scores.Score()!, EpisodeLog.Empty, default);

        Assert.Equal([old.Id], promises.Missed!.Keys);
    }

    private async Task MeasureAsync()
    {
        await world.Intake.StartAsync(world.Fleet.State.Map.SegmentCount, default);
        for (var second = 0; second <= 120; second++)
        {
            var at = TestClock.Start.AddSeconds(second - 120);
            await world.Intake.AcceptAsync(Reports.Report(Reports.N1, second + 1, at, [.. hot.Select(s => Reports.Load(s, 1000, 0, 70_000))]), default);
        }
    }

    private async Task TurnAsync()
    {
        var spare = new ShardInfo(new ShardId(3), [Reports.N1, Reports.N2], Reports.N2);
        var map = Reports.Map with { Owners = Reports.Map.Owners.SetItem(63, spare.Id), Shards = Reports.Map.Shards.Add(spare) };
        world.Fleet.State = world.Fleet.State with { Map = map };
        await MeasureAsync();
        await SaveForecastAsync((step, s) => hot.Contains(s) ? 70 : hot.Contains(s - 1) && step >= 12 ? 68 : 0);
        using var job = world.Job();
        await world.Scores.RefreshAsync(default);
        await job.PollAsync(default);
    }

    private async Task SaveForecastAsync(Func<int, int, float> load)
    {
        float[][] Loads(float ratio) => [.. Enumerable.Range(0, ForecastSteps.Count)
            .Select(k => Enumerable.Range(0, 64).Select(s => ratio * load(k, s)).ToArray())];
        var frame = new ForecastFrame(
            TestClock.Start, LoadMetric.Cpu, ForecastSteps.Starts(TestClock.Start), ForecastSteps.Spans(), Loads(1), Loads(1), Loads(1), Loads(1),
            [.. Enumerable.Repeat("day profile", 64)], [.. Enumerable.Repeat(0.6f, 64)]);
        await world.Forecasts.SaveAsync([new ForecastResult(frame, new ForecastRisk(Loads(0), []), new ForecastSkill(0.4, 0.4), [.. Enumerable.Repeat(0.8f, 64)], 14)], default);
    }
}
