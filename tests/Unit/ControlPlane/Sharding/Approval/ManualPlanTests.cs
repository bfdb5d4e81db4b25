using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

public sealed class ManualPlanTests : HotShardCase
{
    [Theory]
    [InlineData(10)]
    [InlineData(90)]
    public async Task The_planner_and_policies_leave_a_proposed_manual_plan_and_its_segments_alone(float peak)
    {
        await World.SetAsync(v => v with { Policies = [new AutoApplyPolicy("all", true, 100, long.MaxValue, 0, 0)] });
        await MeasureAsync(World);
        await ForecastAsync(step => step == 12 ? peak : 10);
        var (one, other) = (await MoveAsync(0), await MoveAsync(2));

        await World.Job().TurnAsync(default);

        var open = await World.Plans.InAsync(PlanStates.Open, default);
        Assert.Equal([PlanState.Proposed, PlanState.Proposed], [(await FindAsync(one.Id)).State, (await FindAsync(other.Id)).State]);
        Assert.Equal(peak > 10 ? [4, 6] : [], open.Where(p => !p.IsManual).SelectMany(p => p.Plan.Moves).Select(m => (int)m.Segment.Value));
        Assert.Equal("no policy approves a manual plan", AutoApply.Decide(World.Settings.Now.Values, one.Facts, Now).Verdict);
    }

    [Fact]
    public async Task A_long_stall_is_shown_and_accepted_with_the_approval_and_its_harm_stays_on_the_plan()
    {
        var stall = new MoveStall("n1", 1_000_000, 10, 1500, 15_000);
        var stalls = new Dictionary<SegmentId, MoveStall> { [new(0)] = stall, [new(2)] = stall with { DeleteMs = 6000 } };
        World.Fleet.State = World.Fleet.State with { Stalls = stalls };
        await World.SetAsync(v => v with { Policies = [new AutoApplyPolicy("all", true, 100, long.MaxValue, 0, 0)] });
        await MeasureAsync(World);

        var refused = await World.Desk.MoveAsync(new() { Segments = [2], To = "s-02" }, "ann", default);
        var plan = await ScheduleAsync(TimeSpan.Zero, 0);
        await RollOutAsync(World);
        World.Fleet.Show(plan.Plan, 1, MigrationPhase.Done);
        World.Fleet.State = World.Fleet.State with { Migrations = [World.Fleet.State.Migrations[0] with { Harm = "n1 failed over." }] };
        await RollOutAsync(World);

        var shown = (await World.Desk.FindAsync(plan.Id, default))!.Summary;
        Assert.Equal("unsafe", refused.Outcome.Code);
        Assert.Equal((1500, "n1 failed over.", 3000), (shown.ExpectedStallMs, shown.Harm, World.Fleet.Started[0].AcceptedStallMs));
        Assert.StartsWith("n1 would stall for about 1.5 s", shown.Warnings[0], StringComparison.Ordinal);
        Assert.False(AutoApply.Decide(World.Settings.Now.Values, plan.Facts with { Kind = Planner.Reactive }, Now).Approves);
    }

    [Fact]
    public async Task A_scheduled_move_starts_although_the_forecast_no_longer_needs_it()
    {
        await MeasureAsync(World);
        await ForecastAsync(_ => 90);
        var plan = await ScheduleAsync(TimeSpan.FromMinutes(2), 0);
        await ForecastAsync(_ => 10);
        await World.Job().TurnAsync(default);
        await RollOutAsync(World);
        Assert.Empty(World.Fleet.Started);

        World.Real.Advance(TimeSpan.FromMinutes(2));
        await RollOutAsync(World);

        Assert.Equal(plan.Id, Assert.Single(World.Fleet.Started).PlanHash);
    }

    [Theory]
    [InlineData(30, false)]
    [InlineData(600, true)]
    public async Task A_scheduled_move_hides_only_an_overload_that_it_precedes(int minutes, bool needsPlan)
    {
        await MeasureAsync(World);
        await ForecastAsync(step => step == 12 ? 90 : 10);
        await ScheduleAsync(TimeSpan.FromMinutes(minutes), 0, 2);

        await World.Job().TurnAsync(default);

        Assert.Equal(needsPlan, (await World.Plans.InAsync([PlanState.Proposed], default)).Count > 0);
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(9_000_000, false)]
    public async Task After_a_restart_it_waits_for_the_sizes_and_starts_only_if_the_data_still_fits(long keys, bool fits)
    {
        await MeasureAsync(World);
        var plan = await MoveAsync(0);
        using var restarted = new PlanWorld();
        await restarted.Plans.ProposeAsync(plan.Plan, plan.Findings, "ann", default);
        await restarted.Plans.ChangeAsync(plan, PlanState.Scheduled, Now, "ann", "", Now.AddMinutes(1), default);
        restarted.Real.Advance(TimeSpan.FromMinutes(1));
        await RollOutAsync(restarted);
        Assert.Contains("not been reported", (await restarted.FindAsync(plan.Plan)).Held, StringComparison.Ordinal);

        await MeasureAsync(restarted, keys);
        await RollOutAsync(restarted);

        var state = (await restarted.FindAsync(plan.Plan)).State;
        Assert.Equal(fits ? (PlanState.Running, 1) : (PlanState.Stale, 0), (state, restarted.Fleet.Started.Count));
    }

    [Fact]
    public async Task It_waits_for_a_node_that_is_down_and_keeps_its_approver()
    {
        await MeasureAsync(World);
        var (plan, healthy) = (await ScheduleAsync(TimeSpan.Zero, 0), World.Fleet.State);
        World.Fleet.State = healthy with { Nodes = [healthy.Nodes[0], healthy.Nodes[1] with { Health = NodeHealth.Dead }] };
        await RollOutAsync(World);

        World.Fleet.State = healthy;
        await RollOutAsync(World);

        Assert.Equal(("ann", "ann"), (Assert.Single(World.Fleet.Started).By, (await DetailAsync(plan.Id)).Summary.DecidedBy));
    }

    [Fact]
    public async Task A_move_beyond_the_comfort_zone_warns_and_runs()
    {
        await MeasureAsync(World);
        await ForecastAsync(_ => 90);
        var plan = await MoveAsync(Hot);

        Assert.Contains((await DetailAsync(plan.Id)).Summary.Warnings, w => w.Contains("CPU peak of n2", StringComparison.Ordinal));
        await RunAsync(plan);
    }

    [Fact]
    public async Task A_segment_that_is_to_move_or_is_moving_is_refused()
    {
        await MeasureAsync(World);
        var plan = await ScheduleAsync(TimeSpan.FromHours(1), 0);
        async Task<string> RefusalAsync() => (await World.Desk.MoveAsync(new() { Segments = [0] }, "bob", default)).Outcome.Detail;

        Assert.Contains($"plan {plan.Id[..4]} is approved", await RefusalAsync(), StringComparison.Ordinal);
        World.Fleet.Show(plan.Plan, 1, MigrationPhase.Shadowing);
        Assert.EndsWith("Wait for it, or cancel it.", await RefusalAsync(), StringComparison.Ordinal);
        World.Fleet.Show(plan.Plan, 1, MigrationPhase.Retaining);
        Assert.Contains("rollback window", await RefusalAsync(), StringComparison.Ordinal);
        Assert.Single(await World.Plans.ListAsync(default));
    }

    [Fact]
    public async Task What_has_moved_is_pinned_once_and_an_edit_keeps_that_wish()
    {
        await MeasureAsync(World);
        var whole = (await World.Desk.MoveAsync(new() { Segments = [0, 2], Pin = true, Reason = "noisy" }, "ann", default)).Outcome.Id!;
        var audit = await World.Audit.ListAsync(new AuditFilter(What: "plan-proposed"), 0, 9, default);
        Assert.EndsWith("(noisy)", audit.Single().Detail, StringComparison.Ordinal);
        var part = await FindAsync((await World.Desk.EditAsync(whole, null, [1], [], "ann", "", default)).Id!);
        await World.Job().PollAsync(default);
        Assert.Empty(World.Settings.Now.Values.Constraints);

        await RunAsync(part);
        Assert.Equal([2], Assert.Single(World.Settings.Now.Values.Constraints).Segments);
        Assert.Equal("pinned", (await World.Desk.UndoAsync(part.Id, "ann", default)).Code);

        await World.SetAsync(v => v with { Constraints = [] });
        await World.Job().PollAsync(default);
        Assert.Empty(World.Settings.Now.Values.Constraints);
    }

    [Theory]
    [InlineData(6, 0.8, 1)]
    [InlineData(6, 0.95, 0)]
    [InlineData(8, 0.8, 0)]
    public async Task A_forgotten_proposal_holds_its_segments_for_a_week_and_not_on_a_full_node(int days, double load, int reservations)
    {
        await MeasureAsync(World);
        await MoveAsync(0);
        await World.Get<EpisodeStore>().UpdateAsync(_ => new([new("n1", true, null, Now) { Load = load }]), default);

        World.Real.Advance(World.Clock.ToReal(TimeSpan.FromDays(days)));
        await World.Job().TurnAsync(default);

        Assert.Equal(reservations, (await World.Inputs.ReservationsAsync(null, default)).Count);
    }

    [Fact]
    public async Task The_lowest_load_needs_a_forecast()
    {
        await MeasureAsync(World);
        var plan = await MoveAsync(0);
        Task<Outcome> AtLowestLoadAsync() => World.Desk.ScheduleAsync(plan.Id, null, PlanTiming.Trough, null, "ann", "", default);
        Assert.Equal("no-trough", (await AtLowestLoadAsync()).Code);

        await ForecastAsync(step => step == 16 ? 1 : 10);
        await AtLowestLoadAsync();

        Assert.Equal(TestClock.Start.AddHours(5), (await FindAsync(plan.Id)).StartAt);
    }

    /// <summary>Both nodes report all their segments, at 100 bytes a key.</summary>
    internal static async Task MeasureAsync(PlanWorld world, long keys = 10)
    {
        await world.Intake.StartAsync(64, default);
        foreach (var (parity, node) in new[] { Reports.N1, Reports.N2 }.Index())
        {
            var loads = Enumerable.Range(0, 64).Where(s => s % 2 == parity)
                .Select(s => Reports.Load(s, 100, 0, Hot.Contains(s) ? 10_000 : 0, keys));
            await world.Intake.AcceptAsync(Reports.Report(node, 1, world.Real.GetUtcNow(), [.. loads]), default);
        }

        await world.Scores.RefreshAsync(default);
    }

    private static async Task RollOutAsync(PlanWorld world)
    {
        var driver = world.Driver();
        await driver.TurnAsync(default);
        await driver.TurnAsync(default);
    }

    private async Task<StoredPlan> MoveAsync(params int[] segments) =>
        await FindAsync((await World.Desk.MoveAsync(new() { Segments = segments, To = "s-02" }, "ann", default)).Outcome.Id!);

    private async Task<StoredPlan> ScheduleAsync(TimeSpan ahead, params int[] segments)
    {
        var plan = await MoveAsync(segments);
        Assert.True((await World.Desk.ApproveAsync(plan.Id, null, Now + ahead, "ann", "", default)).Done);
        return plan;
    }
}
