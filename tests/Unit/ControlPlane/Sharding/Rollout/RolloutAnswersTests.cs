using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.Intake;

namespace ShardConsole.Unit.ControlPlane.Sharding.Rollout;

/// <summary>What the cluster answers, does not answer, and has forgotten.</summary>
public sealed class RolloutAnswersTests : RolloutCase
{
    [Fact]
    public async Task After_a_restart_the_rollout_goes_on_and_starts_nothing_twice()
    {
        await ApproveAsync(limit: 2);
        await TurnsAsync(World.Driver(), 2);
        World.Fleet.Show(Plan, 1, MigrationPhase.Shadowing);
        World.Fleet.Show(Plan, 2, MigrationPhase.Shadowing);
        await TurnsAsync(World.Driver(), 1);
        var heard = World.Fleet.State;
        World.Fleet.State = FleetState.Unknown;
        var driver = World.Driver();

        await TurnsAsync(driver, 3);
        Assert.Equal([null, null, null], (await World.FindAsync(Plan)).Moves.Select(m => m.Outcome));

        World.Fleet.State = heard;
        World.Fleet.Show(Plan, 1, MigrationPhase.Done);
        await TurnsAsync(driver, 1);
        Assert.Equal([1, 2, 3], World.Fleet.Started.Select(s => s.MoveNumber));
        Assert.Equal(["done", null, null], (await World.FindAsync(Plan)).Moves.Select(m => m.Outcome));
    }

    [Fact]
    public async Task A_started_move_that_the_snapshot_does_not_show_yet_is_waited_for()
    {
        await ApproveAsync(limit: 1);
        var driver = World.Driver(new RolloutOptions { MaxMissingTurns = 3 });
        await TurnsAsync(driver, 4); // begins, starts, misses it twice

        World.Fleet.Show(Plan, 1, MigrationPhase.Shadowing);
        await TurnsAsync(driver, 1);

        Assert.Equal([1], World.Fleet.Started.Select(s => s.MoveNumber));
        Assert.Equal([MigrationPhase.Shadowing, null, null], await PhasesAsync());
    }

    [Theory]
    [InlineData(true, "done")]
    [InlineData(false, "cancelled")]
    public async Task A_move_that_the_cluster_has_forgotten_ended_as_its_segments_owner_says(bool moved, string outcome)
    {
        await ApproveAsync(limit: 1);
        var driver = World.Driver(new RolloutOptions { MaxMissingTurns = 3 });
        await TurnsAsync(driver, 2);
        if (moved)
        {
            World.Fleet.State = World.Fleet.State with { Map = World.Fleet.Moved(Plan.Moves[0].Segment, Reports.S2) };
        }

        await TurnsAsync(driver, 3);

        Assert.Equal(outcome, (await World.FindAsync(Plan)).Moves[0].Outcome);
    }

    [Theory]
    [InlineData("limit")]
    [InlineData("halted")]
    public async Task A_move_that_the_cluster_holds_back_outlasts_the_tries_for_a_fault(string error)
    {
        await ApproveAsync(limit: 1);
        World.Fleet.Refusal = error;
        var driver = World.Driver(new RolloutOptions { MaxStartTries = 2 });

        await TurnsAsync(driver, 6);
        Assert.Equal([null, null, null], (await World.FindAsync(Plan)).Moves.Select(m => m.Outcome));

        World.Fleet.Refusal = null;
        await TurnsAsync(driver, 1);
        Assert.NotEqual(0, (await World.FindAsync(Plan)).Moves[0].MigrationId);
    }

    [Theory]
    [InlineData("unknown")] // The meta group's leader changed while the question was under way: the move may have begun.
    [InlineData("dead-node")]
    public async Task A_move_whose_beginning_is_not_known_or_whose_target_is_away_for_a_moment_is_asked_for_again(string error)
    {
        await ApproveAsync(limit: 1);
        World.Fleet.Refusal = error;
        var driver = World.Driver();
        await TurnsAsync(driver, 3);
        Assert.Null((await World.FindAsync(Plan)).Moves[0].Outcome);

        World.Fleet.Refusal = null;
        await TurnsAsync(driver, 1);
        Assert.NotEqual(0, (await World.FindAsync(Plan)).Moves[0].MigrationId);
    }

    [Fact]
    public async Task A_cluster_that_cannot_be_reached_fails_a_move_after_the_tries_that_are_allowed()
    {
        await ApproveAsync(limit: 1);
        World.Fleet.Refusal = "unavailable";
        var driver = World.Driver(new RolloutOptions { MaxStartTries = 3 });

        await TurnsAsync(driver, 3);
        Assert.Null((await World.FindAsync(Plan)).Moves[0].Outcome);
        await TurnsAsync(driver, 1);

        Assert.Equal("refused: refused with unavailable", (await World.FindAsync(Plan)).Moves[0].Outcome);
    }

    [Fact]
    public async Task A_refused_move_fails_the_plan_with_the_clusters_reason()
    {
        await ApproveAsync();
        World.Fleet.Refusal = "not-owner";

        await TurnsAsync(World.Driver(), 3);

        var kept = await World.FindAsync(Plan);
        Assert.Equal((PlanState.Failed, "3 failed: move 1 refused: refused with not-owner"), (kept.State, kept.Log[^1].Reason));
    }
}
