using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Rollout;

/// <summary>Load that is another one than the plan was made for when its moves are due.</summary>
public sealed class RolloutReviewTests : RolloutCase
{
    [Fact]
    public async Task Moves_that_nobody_needs_any_more_are_not_begun_and_the_plan_is_done()
    {
        var (plan, ended) = await RunAsync(Planner.Reactive, first: 120, second: 10);

        Assert.Empty(World.Fleet.Started);
        Assert.Equal(PlanState.Done, ended.State);
        Assert.Matches("^3 skipped: move 1 not needed: .*s-01 .*120.* 250", ended.Log[^1].Reason);
        Assert.Equal((0, 0), (PlanViews.Summary(ended, World.Fleet.State, World.Settings.Now, TestClock.Start).MovesDone, PlanViews.Summary(ended, World.Fleet.State, World.Settings.Now, TestClock.Start).MovesFailed));
        Assert.Equal(3, (await World.Audit.ListAsync(0, 20, default)).Count(a => a.Action == "move-spared" && a.Plan == plan.Hash));
    }

    [Fact]
    public async Task Moves_to_a_shard_that_has_become_hot_are_dropped_and_the_others_go()
    {
        var (plan, ended) = await RunAsync(Planner.Predictive, first: 300, second: 100);

        Assert.Equal([1], World.Fleet.Started.Select(s => s.MoveNumber));
        Assert.Equal([null, "dropped: s-02 would reach 300 millicores at 12:00 (threshold 250)", "dropped: s-02 would reach 300 millicores at 12:00 (threshold 250)"], ended.Moves.Select(m => m.Outcome));

        World.Fleet.Show(plan, 1, MigrationPhase.Done);
        await World.Driver().TurnAsync(default);
        Assert.Equal(PlanState.Done, (await World.FindAsync(plan)).State);
    }

    [Fact]
    public async Task A_move_that_finished_after_the_last_scores_counts_as_done()
    {
        // Segment 3 carried all load of shard 2, which now has room for two of the moves.
        await RunAsync(Planner.Predictive, first: 300, second: 100, movedSince: 3);

        Assert.Equal([1, 2], World.Fleet.Started.Select(s => s.MoveNumber));
    }

    [Fact]
    public async Task As_much_is_moved_as_is_still_needed()
    {
        var (_, ended) = await RunAsync(Planner.Reactive, first: 270, second: 10);

        Assert.Equal([1], World.Fleet.Started.Select(s => s.MoveNumber));
        Assert.Equal("not needed: s-01 is now predicted to reach at most 180 millicores (threshold 250)", ended.Moves[1].Outcome);
    }

    [Fact]
    public async Task They_are_judged_by_the_limit_that_was_set_a_moment_ago()
    {
        var (_, ended) = await RunAsync(Planner.Predictive, first: 300, second: 100, threshold: 2000);

        Assert.DoesNotContain(ended.Moves, m => m.Outcome?.StartsWith("refused", StringComparison.Ordinal) == true);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task After_a_restart_a_plan_waits_until_its_nodes_have_reported(int turnsBefore)
    {
        var plan = new Plan(Planner.Reactive, Plan.MadeAt, Plan.Epoch, "hot", Plan.Moves, Plan.Preconditions with { ShardPeaks = [] });
        await World.ProposeAsync(plan);
        Assert.True((await World.Desk.ApproveAsync(plan.Hash, null, null, "ann", "", default)).Done);
        await TurnsAsync(World.Driver(), turnsBefore);
        await World.Intake.StartAsync(64, default);
        await World.Intake.AcceptAsync(Reports.Report(Reports.N2, 1, TestClock.Start), default);
        var driver = World.Driver();

        await TurnsAsync(driver, 3);

        var held = await World.FindAsync(plan);
        Assert.Equal("node n1 has not reported its load yet", held.Held);
        Assert.All(held.Moves, move => Assert.Null(move.Outcome));
        Assert.Empty(World.Fleet.Started);

        SegmentLoad[] hot = [Reports.Load(2, 1000, 0, 140_000), Reports.Load(4, 1000, 0, 140_000)];
        await World.Intake.AcceptAsync(Reports.Report(Reports.N1, 1, TestClock.Start, hot), default);
        await World.Scores.RefreshAsync(default);
        await TurnsAsync(driver, 3);

        Assert.Equal(1, World.Fleet.Started[0].MoveNumber);
    }

    // Begins a plan of three moves away from shard 1, then measures what the shards carry, and lets the rollout go on.
    private async Task<(Plan Plan, StoredPlan Ended)> RunAsync(
        string kind, int first, int second, double? threshold = null, ushort? movedSince = null)
    {
        var plan = new Plan(kind, Plan.MadeAt, Plan.Epoch, "hot", Plan.Moves, Plan.Preconditions);
        await World.ProposeAsync(plan);
        Assert.True((await World.Desk.ApproveAsync(plan.Hash, null, null, "ann", "", default)).Done);
        var driver = World.Driver();
        await TurnsAsync(driver, 1);

        await World.Intake.StartAsync(64, default);
        SegmentLoad Load(int segment, int millicores) => Reports.Load(segment, 1000, 0, 1000 * millicores);
        await World.Intake.AcceptAsync(Reports.Report(Reports.N1, 1, TestClock.Start, Load(2, first / 3), Load(4, first / 3), Load(6, first / 3)), default);
        await World.Intake.AcceptAsync(Reports.Report(Reports.N2, 1, TestClock.Start, Load(3, second)), default);
        await World.Scores.RefreshAsync(default);
        if (movedSince is { } segment)
        {
            World.Fleet.State = World.Fleet.State with { Map = World.Fleet.Moved(new(segment), new(1)) };
        }

        if (threshold is { } changed)
        {
            await World.SetAsync(v => v with { ThresholdMillicores = changed, ComfortZone = 1 });
        }

        await TurnsAsync(driver, 2);
        return (plan, await World.FindAsync(plan));
    }
}
