using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Rollout;

public sealed class RolloutDriverTests : RolloutCase
{
    [Fact]
    public async Task An_approved_plan_starts_as_many_segments_of_a_pair_of_shards_as_a_batch_holds()
    {
        await ApproveAsync(limit: 2);

        await TurnsAsync(World.Driver(), 3);

        Assert.Equal(
            [
                new StartMigration(Plan.Hash, 1, Plan.Moves[0].Segment, Reports.S1, Reports.S2, "ann", "because") { Limits = new(0.7, 0.9) },
                new StartMigration(Plan.Hash, 2, Plan.Moves[1].Segment, Reports.S1, Reports.S2, "ann", "because") { Limits = new(0.7, 0.9) },
            ],
            World.Fleet.Started);
        Assert.Equal([2], World.Fleet.Batches);
        Assert.Equal(PlanState.Running, await StateAsync());
    }

    [Fact]
    public async Task A_move_that_ends_makes_room_for_the_next_and_the_last_one_ends_the_plan()
    {
        await ApproveAsync(limit: 2);
        var driver = World.Driver();
        await TurnsAsync(driver, 2);
        World.Fleet.Show(Plan, 1, MigrationPhase.Shadowing);
        World.Fleet.Show(Plan, 2, MigrationPhase.Preparing);
        await TurnsAsync(driver, 1);
        Assert.Equal([MigrationPhase.Shadowing, MigrationPhase.Preparing, null], await PhasesAsync());

        World.Fleet.Show(Plan, 1, MigrationPhase.Done);
        await TurnsAsync(driver, 1);
        Assert.Equal([1, 2, 3], World.Fleet.Started.Select(s => s.MoveNumber));

        World.Fleet.Show(Plan, 2, MigrationPhase.Done);
        World.Fleet.Show(Plan, 3, MigrationPhase.Done);
        await TurnsAsync(driver, 1);
        var ended = await World.FindAsync(Plan);
        Assert.Equal(new PlanLogEntry(TestClock.Start, PlanState.Done, "rollout", "all 3 moves done"), ended.Log[^1]);
        Assert.Equal(["done", "done", "done"], ended.Moves.Select(m => m.Outcome));
    }

    [Fact]
    public async Task That_a_former_owner_drops_its_copy_is_audited_once_also_long_after_the_plan_and_a_restart()
    {
        await ApproveAsync();
        await TurnsAsync(World.Driver(), 2);
        World.Fleet.Show(Plan, 1, MigrationPhase.Done);
        World.Fleet.Show(Plan, 2, MigrationPhase.Retaining);
        World.Fleet.Show(Plan, 3, MigrationPhase.Retaining);
        await TurnsAsync(World.Driver(), 2);
        Assert.Equal((PlanState.Done, "move 1"), (await StateAsync(), await DropsAsync()));

        World.Fleet.Show(Plan, 3, MigrationPhase.Done);
        await TurnsAsync(World.Driver(), 2);
        Assert.Equal("move 1, move 3", await DropsAsync());

        async Task<string> DropsAsync() => string.Join(", ", (await World.Audit.ListAsync(0, 100, default)).Where(a => a.Action == "copy-dropped").Select(a => a.Subject).Reverse());
    }

    [Fact]
    public async Task A_plan_with_a_cancelled_move_has_failed_and_names_it()
    {
        await ApproveAsync();
        var driver = World.Driver();
        await TurnsAsync(driver, 2);
        World.Fleet.Show(Plan, 1, MigrationPhase.Done);
        World.Fleet.Show(Plan, 2, MigrationPhase.Aborted);
        World.Fleet.Show(Plan, 3, MigrationPhase.Done);

        await TurnsAsync(driver, 1);

        var ended = await World.FindAsync(Plan);
        Assert.Equal((PlanState.Failed, "2 done, 1 failed: move 2 cancelled"), (ended.State, ended.Log[^1].Reason));
    }

    [Fact]
    public async Task Of_a_stopped_plan_nothing_begins_any_more_what_is_under_way_goes_back_and_what_is_done_stays()
    {
        Assert.Equal("not-found", (await World.Desk.StopAsync("abcd", null, "ben", "", default)).Code);
        await ApproveAsync(limit: 2);
        Assert.Equal("conflict", (await World.Desk.StopAsync(Plan.Hash, null, "ben", "too early", default)).Code);
        var driver = World.Driver();
        await TurnsAsync(driver, 2);
        World.Fleet.Show(Plan, 1, MigrationPhase.Done);
        World.Fleet.Show(Plan, 2, MigrationPhase.Shadowing);
        World.Fleet.State = World.Fleet.State with { Halted = true };
        await TurnsAsync(driver, 1);
        World.Fleet.State = World.Fleet.State with { Halted = false };

        Assert.True((await World.Desk.StopAsync(Plan.Hash, null, "ben", "not today", default)).Done);
        await TurnsAsync(driver, 1);

        Assert.Equal([$"Cancel 1002 by ben: Plan {Plan.Hash[..4]} was stopped: not today"], World.Fleet.Steered);
        Assert.Equal(["done", null, "not begun"], (await World.FindAsync(Plan)).Moves.Select(m => m.Outcome));

        World.Fleet.Show(Plan, 2, MigrationPhase.Aborted);
        await TurnsAsync(driver, 3);
        var stopped = await World.FindAsync(Plan);
        Assert.Equal(["done", "cancelled", "not begun"], stopped.Moves.Select(m => m.Outcome));
        Assert.Equal((PlanState.Halted, "ben", "not today"), (stopped.State, stopped.Log[^1].By, stopped.Log[^1].Reason));
        Assert.Equal([1, 2], World.Fleet.Started.Select(s => s.MoveNumber));
    }

    [Fact]
    public async Task A_batch_takes_one_place_however_few_pairs_a_node_may_have_and_is_filled_up()
    {
        await World.SetAsync(v => v with { MovesPerNode = 1 });
        await ApproveAsync(limit: 2);
        var driver = World.Driver();

        await TurnsAsync(driver, 4);
        Assert.Equal([1, 2], World.Fleet.Started.Select(s => s.MoveNumber));

        World.Fleet.Show(Plan, 1, MigrationPhase.Done);
        await TurnsAsync(driver, 2);
        Assert.Equal([1, 2, 3], World.Fleet.Started.Select(s => s.MoveNumber));
    }

    [Fact]
    public async Task A_move_whose_former_copy_is_kept_takes_no_place_at_its_nodes()
    {
        await World.SetAsync(v => v with { MovesPerNode = 1 });
        await ApproveAsync(limit: 1);
        var driver = World.Driver();
        await TurnsAsync(driver, 2);
        Assert.Equal([1], World.Fleet.Started.Select(s => s.MoveNumber));

        World.Fleet.Show(Plan, 1, MigrationPhase.Retaining);
        await TurnsAsync(driver, 2);
        Assert.Equal([1, 2], World.Fleet.Started.Select(s => s.MoveNumber));
    }
}
