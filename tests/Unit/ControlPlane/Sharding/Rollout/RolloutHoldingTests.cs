using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Rollout;

/// <summary>When a plan and its moves may begin, and what holds them.</summary>
public sealed class RolloutHoldingTests : RolloutCase
{
    [Theory]
    [InlineData(true, 1, 2)]
    [InlineData(false, 2, 2)]
    public async Task In_its_own_time_a_move_waits_for_its_start_and_by_hand_it_does_not(bool inItsTime, int atOnce, int later)
    {
        var own = new Plan(Plan.Kind, Plan.MadeAt, Plan.Epoch, "own time", [Plan.Moves[0] with { StartAt = TestClock.Start }, Plan.Moves[1] with { StartAt = TestClock.Start.AddMinutes(30) }], Plan.Preconditions);
        await World.Plans.ProposeAsync(own, new PlanFindings(1000, 1.5, 1.1, 30, 0, 0.9, null, TestClock.Start, [], [], "no policy"), "planner", default);
        await World.SetAsync(v => v with { MovesPerNode = 64 });
        Assert.True((await World.Desk.ScheduleAsync(own.Hash, null, inItsTime ? PlanTiming.Trough : PlanTiming.Now, null, "ann", "", default)).Done);
        var driver = World.Driver();

        await TurnsAsync(driver, 3);
        Assert.Equal(atOnce, World.Fleet.Started.Count);

        // What is shown is when it begins, and not when it would have begun.
        var shown = (await World.Desk.FindAsync(own.Hash, default))!.Moves[1].BeginsAt;
        Assert.Equal(inItsTime, shown == TestClock.Start.AddMinutes(30));

        World.Real.Advance(TimeSpan.FromMinutes(30));
        await TurnsAsync(driver, 2);
        Assert.Equal(later, World.Fleet.Started.Count);
    }

    [Fact]
    public async Task What_is_forbidden_while_a_plan_runs_is_not_begun_any_more()
    {
        var own = new Plan(Plan.Kind, Plan.MadeAt, Plan.Epoch, "own time", [Plan.Moves[0] with { StartAt = TestClock.Start }, Plan.Moves[1] with { StartAt = TestClock.Start.AddMinutes(30) }], Plan.Preconditions);
        await World.Plans.ProposeAsync(own, new PlanFindings(1000, 1.5, 1.1, 30, 0, 0.9, null, TestClock.Start, [], [], "no policy"), "planner", default);
        await World.Desk.ScheduleAsync(own.Hash, null, PlanTiming.Trough, null, "ann", "", default);
        var driver = World.Driver();
        await TurnsAsync(driver, 3);

        await World.SetAsync(v => v with { Constraints = [new ConstraintRule("billing", ConstraintKind.Pin, true, [4], [])] });
        World.Real.Advance(TimeSpan.FromMinutes(30));
        await TurnsAsync(driver, 2);

        Assert.Equal([1], World.Fleet.Started.Select(s => s.MoveNumber));
        Assert.Equal("refused: segment 4 is pinned by the constraint “billing”", (await World.FindAsync(own)).Moves[1].Outcome);
    }

    [Fact]
    public async Task While_the_cluster_is_halted_nothing_begins_and_nothing_starts()
    {
        await ApproveAsync(limit: 1);
        World.Fleet.State = World.Fleet.State with { Halted = true };
        var driver = World.Driver();
        await TurnsAsync(driver, 2);
        Assert.Equal(PlanState.Approved, await StateAsync());

        World.Fleet.State = World.Fleet.State with { Halted = false };
        await TurnsAsync(driver, 2);
        World.Fleet.Show(Plan, 1, MigrationPhase.Done);
        World.Fleet.State = World.Fleet.State with { Halted = true };
        await TurnsAsync(driver, 2);
        Assert.Equal([1], World.Fleet.Started.Select(s => s.MoveNumber));
        Assert.Equal(PlanState.Running, await StateAsync());

        World.Fleet.State = World.Fleet.State with { Halted = false };
        await TurnsAsync(driver, 1);
        Assert.Equal([1, 2], World.Fleet.Started.Select(s => s.MoveNumber));
    }

    [Fact]
    public async Task A_scheduled_plan_begins_at_its_time()
    {
        await ApproveAsync(TestClock.Start.AddMinutes(30));
        var driver = World.Driver();
        await TurnsAsync(driver, 1);
        Assert.Equal(PlanState.Scheduled, await StateAsync());

        World.Real.Advance(TimeSpan.FromMinutes(30));
        await TurnsAsync(driver, 1);

        Assert.Equal(PlanState.Running, await StateAsync());
    }

    [Fact]
    public async Task A_scheduled_plan_that_could_not_begin_in_time_expires()
    {
        await ApproveAsync(TestClock.Start.AddMinutes(30));
        World.Real.Advance(TimeSpan.FromMinutes(151));

        await TurnsAsync(World.Driver(), 1);

        Assert.Equal(PlanState.Expired, await StateAsync());
    }

    [Fact]
    public async Task A_plan_that_was_scheduled_into_a_freeze_begins_after_it()
    {
        await World.SetAsync(v => v with { Windows = [new WindowRule("sale", WindowKind.Freeze, true, [], new TimeOnly(12, 0), new TimeOnly(18, 0), "UTC")] });
        await ApproveAsync(TestClock.Start.AddMinutes(30));
        var driver = World.Driver();
        World.Real.Advance(TimeSpan.FromHours(5));
        await TurnsAsync(driver, 1);
        Assert.Equal((PlanState.Scheduled, "freeze window sale applies until 2026-03-02 18:00:00Z"), (await StateAsync(), (await World.FindAsync(Plan)).Held));

        World.Real.Advance(TimeSpan.FromHours(2));
        await TurnsAsync(driver, 1);

        Assert.Equal(PlanState.Running, await StateAsync());
    }

    [Fact]
    public async Task A_plan_that_no_longer_holds_when_it_is_due_is_stale_and_starts_nothing()
    {
        await ApproveAsync(TestClock.Start.AddMinutes(30));
        World.Fleet.State = World.Fleet.State with { Map = World.Fleet.Moved(Plan.Moves[1].Segment, Reports.S2) };
        World.Real.Advance(TimeSpan.FromMinutes(30));

        await TurnsAsync(World.Driver(), 2);

        var kept = await World.FindAsync(Plan);
        Assert.Equal((PlanState.Stale, "epoch 2: segment 4 belongs to s-02, the plan moves it from s-01"), (kept.State, kept.Log[^1].Reason));
        Assert.Empty(World.Fleet.Started);
    }

    [Fact]
    public async Task Moves_that_wait_for_their_start_take_no_place_of_those_that_may_begin()
    {
        var late = Plan.Moves[0] with { StartAt = TestClock.Start.AddHours(1) };
        var own = new Plan(Plan.Kind, Plan.MadeAt, Plan.Epoch, "own time", [late, Plan.Moves[1] with { StartAt = TestClock.Start }, Plan.Moves[2] with { StartAt = TestClock.Start }], Plan.Preconditions);
        await World.Plans.ProposeAsync(own, new PlanFindings(1000, 1.5, 1.1, 30, 0, 0.9, null, TestClock.Start, [], [], "no policy"), "planner", default);
        await World.SetAsync(v => v with { MovesPerNode = 64 });
        World.Fleet.State = World.Fleet.State with { Limits = MigrationLimits.Default with { BatchSegments = 1 } };
        Assert.True((await World.Desk.ScheduleAsync(own.Hash, null, PlanTiming.Trough, null, "ann", "", default)).Done);
        var driver = World.Driver();

        await TurnsAsync(driver, 3);
        Assert.Equal([2], World.Fleet.Started.Select(s => s.MoveNumber));
    }

    [Fact]
    public async Task A_rollout_waits_while_clients_are_slow_and_goes_on_by_itself()
    {
        await World.SetAsync(v => v with { BackOffP99Ms = 5 });
        await ApproveAsync(limit: 1);
        var driver = World.Driver();
        await TurnsAsync(driver, 2);
        World.Fleet.Show(Plan, 1, MigrationPhase.Done);
        World.ClientP99Ms = 9;
        await TurnsAsync(driver, 3);
        var waiting = await World.FindAsync(Plan);
        Assert.Equal("client p99 latency exceeds 5 ms", waiting.Held);
        Assert.Single(waiting.Log, l => l.Reason.StartsWith("on hold: ", StringComparison.Ordinal));
        Assert.Single(World.Fleet.Started);

        World.ClientP99Ms = 4;
        await TurnsAsync(driver, 1);
        Assert.Equal((null, "resumed"), ((await World.FindAsync(Plan)).Held, (await World.FindAsync(Plan)).Log[^1].Reason));
        Assert.Equal([1, 2], World.Fleet.Started.Select(s => s.MoveNumber));
    }

    [Fact]
    public async Task A_running_plan_waits_for_a_lost_node_and_goes_on_when_it_is_back()
    {
        await ApproveAsync(limit: 1);
        var driver = World.Driver();
        await TurnsAsync(driver, 2);
        World.Fleet.Show(Plan, 1, MigrationPhase.Done);
        var whole = World.Fleet.State.Nodes;
        World.Fleet.State = World.Fleet.State with { Nodes = [.. whole.Select(n => n.Id == Reports.N2 ? n with { Health = NodeHealth.Dead } : n)] };
        await TurnsAsync(driver, 2);
        Assert.Equal((PlanState.Running, "node n2 is down"), ((await World.FindAsync(Plan)).State, (await World.FindAsync(Plan)).Held));

        World.Fleet.State = World.Fleet.State with { Nodes = whole };
        await TurnsAsync(driver, 1);
        Assert.Equal([1, 2], World.Fleet.Started.Select(s => s.MoveNumber));
    }

    [Fact]
    public async Task A_running_plan_does_not_wait_for_a_node_that_has_left()
    {
        await ApproveAsync(limit: 1);
        var driver = World.Driver();
        await TurnsAsync(driver, 2);
        World.Fleet.Show(Plan, 1, MigrationPhase.Done);
        World.Fleet.State = World.Fleet.State with { Nodes = [.. World.Fleet.State.Nodes.Where(n => n.Id != Reports.N2)] };

        await TurnsAsync(driver, 2);

        Assert.Null((await World.FindAsync(Plan)).Held);
        Assert.Equal([1, 2], World.Fleet.Started.Select(s => s.MoveNumber));
    }

    [Fact]
    public async Task In_a_freeze_nothing_begins_and_the_plan_says_until_when()
    {
        await World.SetAsync(v => v with { Windows = [new WindowRule("sale", WindowKind.Freeze, true, [], new TimeOnly(11, 0), new TimeOnly(13, 0), "UTC")] });
        await ApproveAsync();

        await TurnsAsync(World.Driver(), 2);
        Assert.Equal((PlanState.Approved, "freeze window sale applies until 2026-03-02 13:00:00Z"), ((await World.FindAsync(Plan)).State, (await World.FindAsync(Plan)).Held));

        World.Real.Advance(TimeSpan.FromHours(1));
        await TurnsAsync(World.Driver(), 1);
        Assert.Equal(PlanState.Running, await StateAsync());
    }

    /// <summary>Whoever schedules for a window wants nothing to begin behind it, also where it was open already.</summary>
    [Theory]
    [InlineData(12, 30)]
    [InlineData(11, 0)]
    public async Task A_plan_for_a_window_begins_nothing_once_it_has_closed_and_goes_on_in_the_next(int hour, int minute)
    {
        await World.SetAsync(v => v with { Windows = [new WindowRule("night", WindowKind.Maintenance, true, [], new TimeOnly(hour, minute), new TimeOnly(13, 0), "UTC")] });
        World.Fleet.State = World.Fleet.State with { Limits = MigrationLimits.Default with { BatchSegments = 1 } };
        await World.ProposeAsync(Plan);
        Assert.True((await World.Desk.ScheduleAsync(Plan.Hash, null, PlanTiming.Window, null, "ann", "", default)).Done);
        World.Real.Advance(TimeSpan.FromMinutes(30));
        var driver = World.Driver();
        await TurnsAsync(driver, 2);
        Assert.Equal([1], World.Fleet.Started.Select(s => s.MoveNumber));

        World.Real.Advance(TimeSpan.FromMinutes(30));
        World.Fleet.Show(Plan, 1, MigrationPhase.Done);
        await TurnsAsync(driver, 2);
        Assert.Equal($"maintenance window night is closed until 2026-03-03 {hour:00}:{minute:00}:00Z", (await World.FindAsync(Plan)).Held);
        Assert.Equal([1], World.Fleet.Started.Select(s => s.MoveNumber));

        World.Real.Advance(TimeSpan.FromHours(23) + TimeSpan.FromMinutes(45));
        await TurnsAsync(driver, 1);
        Assert.Equal([1, 2], World.Fleet.Started.Select(s => s.MoveNumber));
    }
}
