using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

/// <summary>A plan reports what happened, not what was once expected.</summary>
public sealed class PlanReportingTests : HotShardCase
{
    [Fact]
    public async Task A_move_that_is_rolled_back_after_the_plan_has_ended_is_recorded_once_as_rolled_back()
    {
        var plan = await World.ProposeAsync(PlanWorld.Of("one", 2, 4, 6));
        await RunAsync(plan);

        World.Fleet.Show(plan.Plan, 2, MigrationPhase.RolledBack);
        await World.Driver().TurnAsync(default);
        await World.Driver().TurnAsync(default);
        World.Fleet.State = World.Fleet.State with { Migrations = [] };

        var (s, _, _, moves, _, _, log) = await DetailAsync(plan.Id);
        Assert.Equal((PlanState.Done, 2, 1, 0), (s.State, s.MovesDone, s.MovesRolledBack, s.MovesFailed));
        Assert.Equal((MigrationPhase.RolledBack, "rolled back"), (moves[1].Phase, moves[1].Outcome));
        Assert.StartsWith("2 done, 1 rolled back", log[^1].Reason, StringComparison.Ordinal);
        Assert.Single(await World.Audit.ListAsync(0, 100, default), a => a.Action == "move-rolled-back");
        Assert.Equal(3, (await World.Plans.PastAsync(TestClock.Start, default)).Moves.Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_rollback_while_the_plan_runs_does_not_fail_it(bool wasCommitSeen)
    {
        var plan = await World.ProposeAsync(PlanWorld.Of("one", 2, 4));
        await World.Desk.ApproveAsync(plan.Id, null, null, "ann", "", default);
        var driver = World.Driver();
        await driver.TurnAsync(default);
        World.Fleet.Show(plan.Plan, 1, wasCommitSeen ? MigrationPhase.Retaining : MigrationPhase.Shadowing);
        await driver.TurnAsync(default);

        World.Fleet.Show(plan.Plan, 1, MigrationPhase.RolledBack);
        World.Fleet.Show(plan.Plan, 2, MigrationPhase.Done);
        await driver.TurnAsync(default);

        var detail = await DetailAsync(plan.Id);
        Assert.Equal((PlanState.Done, 1, 1), (detail.Summary.State, detail.Summary.MovesDone, detail.Summary.MovesRolledBack));
        Assert.StartsWith("1 done, 1 rolled back", detail.Log[^1].Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_plan_that_waits_beyond_its_peak_is_overdue_and_claims_only_what_it_still_saves()
    {
        var plan = await ProposeAsync();
        var made = (await DetailAsync(plan.Id)).Summary;
        Assert.Equal((false, 60, 0), (made.Overdue, made.MinutesOverBefore, made.MinutesOverAfter));

        World.Real.Advance(TimeSpan.FromMinutes(90));
        await ForecastAsync(step => step is 3 or 4 or 5 ? 90 : 10);
        await World.Driver().TurnAsync(default);
        var during = (await DetailAsync(plan.Id)).Summary;
        Assert.Equal((true, Now, 15, 0), (during.Overdue, during.ReassessedAt, during.MinutesOverBefore, during.MinutesOverAfter));

        World.Real.Advance(TimeSpan.FromHours(2));
        await ForecastAsync(step => step == 20 ? 60 : 10);
        await World.Driver().TurnAsync(default);
        var after = (await DetailAsync(plan.Id)).Summary;
        Assert.Equal((true, 0, 0), (after.Overdue, after.MinutesOverBefore, after.MinutesOverAfter));
    }

    [Fact]
    public async Task A_plan_that_started_in_time_never_becomes_overdue()
    {
        var plan = await ProposeAsync();
        await RunAsync(plan);

        World.Real.Advance(TimeSpan.FromHours(5));

        Assert.False((await DetailAsync(plan.Id)).Summary.Overdue);
    }

    [Theory]
    [InlineData(20, true)]
    [InlineData(25 * 60, false)]
    public async Task Without_a_newer_forecast_a_waiting_plan_stays_until_its_time_has_passed(int minutes, bool stays)
    {
        var plan = await ProposeAsync();
        World.Real.Advance(TimeSpan.FromMinutes(minutes));
        await World.Scores.RefreshAsync(default);
        Assert.Equal(stays ? null : ForecastGap.Expired, World.Scores.Current!.Reactive);

        await World.Desk.MakeAsync("ann", null, default);

        Assert.Equal(stays ? PlanState.Proposed : PlanState.Expired, (await FindAsync(plan.Id)).State);
        Assert.Empty(await World.Check.FailuresAsync(plan, default));
    }

    [Theory]
    [InlineData(8, true)]
    [InlineData(2, false)]
    public async Task A_plan_for_current_load_replaces_a_predictive_one_only_if_they_share_a_segment(int segment, bool stays)
    {
        var waiting = await World.ProposeAsync(PlanWorld.Of("predictive", 2));
        var other = PlanWorld.Of("reactive", segment);

        await World.Plans.ProposeAsync(other, waiting.Findings with { WithoutForecast = true }, "ann", default);

        Assert.Equal(stays ? PlanState.Proposed : PlanState.Expired, (await FindAsync(waiting.Id)).State);
    }

    [Fact]
    public async Task A_revert_names_its_plan_and_predicts_the_return_of_the_hot_spot_also_when_it_is_recomputed()
    {
        var plan = await ProposeAsync();
        await RunAsync(plan);

        var first = (await World.Desk.UndoAsync(plan.Id, "ann", default)).Id!;
        World.Real.Advance(TimeSpan.FromSeconds(1));
        var second = (await World.Desk.RefreshAsync(first, "ann", default)).Id!;

        foreach (var revert in new[] { (await DetailAsync(first)).Summary, (await DetailAsync(second)).Summary })
        {
            Assert.Equal((PlanKinds.Revert, plan.Id), (revert.Purpose, revert.Reverts));
            Assert.Equal((0, 60), (revert.MinutesOverBefore, revert.MinutesOverAfter));
            Assert.Equal(["n1", "s-01"], revert.HotSpots.Where(s => s.Remains && s.Before < s.Limit).Select(s => s.Name));
        }
    }

    [Fact]
    public async Task A_revert_also_transfers_leadership_back()
    {
        var transfer = new LeaderTransfer(1, Reports.S1, Reports.N1, Reports.N2, 40, "because");
        var plan = await World.ProposeAsync(
            new Plan("load", TestClock.Start, 1, "lead", [], new PlanPreconditions([], [], 0, []), [transfer]));
        await World.Plans.ChangeAsync(plan, PlanState.Approved, Now, "ann", "", null, default);
        await World.Plans.ChangeAsync(await FindAsync(plan.Id), PlanState.Running, Now, "ann", "", null, default);
        await World.Plans.ChangeAsync(await FindAsync(plan.Id), PlanState.Done, Now, "ann", "", null, default);
        plan.Moves[0].Outcome = "done";
        await World.Plans.SaveMoveAsync(plan.Moves[0], null, default);
        var map = Reports.Map.Apply(new ReplicasChanged(Reports.S1, [Reports.N1, Reports.N2], Reports.N2));
        World.Fleet.State = World.Fleet.State with { Map = map };

        var revert = await FindAsync((await World.Desk.UndoAsync(plan.Id, "ann", default)).Id!);

        Assert.Equal([(1, Reports.S1, Reports.N2, Reports.N1)], revert.Plan.Transfers.Select(t => (t.Number, t.Shard, t.From, t.To)));
        Assert.Empty(await World.Check.FailuresAsync(revert, default));
    }

    [Fact]
    public async Task The_moves_of_a_scheduled_plan_start_at_its_time()
    {
        var plan = await World.ProposeAsync(PlanWorld.Of("one", 2, 4));

        await World.Desk.ApproveAsync(plan.Id, null, Now.AddHours(3), "ann", "", default);

        Assert.All((await DetailAsync(plan.Id)).Moves, m => Assert.Equal(Now.AddHours(3), m.BeginsAt));
    }

    [Fact]
    public void A_shard_that_a_plan_leaves_over_its_threshold_is_listed_however_many_worse_ones_it_resolves()
    {
        var resolved = Enumerable.Range(2, 50).Select(i => new ShardEffect(new ShardId((ushort)i), 900, 200));

        var listed = PlanHotSpots.Shards([.. resolved, new(Reports.S1, 500, 500), new(new ShardId(99), 240, 245)], 250);

        Assert.Equal((11, new ShardFinding(Reports.S1, 500, 500, 250)), (listed.Count, listed[^1]));
    }
}
