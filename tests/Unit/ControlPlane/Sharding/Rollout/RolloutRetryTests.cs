using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.Sharding.Rollout;

/// <summary>A move that the cluster tries again by itself is one move of its plan, however many migrations it takes.</summary>
public sealed class RolloutRetryTests : RolloutCase
{
    private const string Slow = "The cut-over took longer than 500 ms";

    [Fact]
    public async Task A_plan_runs_on_through_the_attempts_and_is_done_when_the_last_one_is()
    {
        await BeginAsync();
        Show(Attempt(20, 1, MigrationPhase.Aborted, 30), Attempt(30, 2, MigrationPhase.Preparing, 0));
        await TurnsAsync(World.Driver(), 2);
        var running = await World.FindAsync(Plan);
        Assert.Equal((PlanState.Running, 30, null), (running.State, running.Moves[1].MigrationId, running.Moves[1].Outcome));
        var retried = Assert.Single(await World.Audit.ListAsync(0, 50, default), a => a.Action == "move-retried");
        Assert.Equal(("move 2", $"attempt 2; migration 20: {Slow}"), (retried.Subject, retried.Detail));

        var move = PlanViews.Detail(running, World.Fleet.State, World.Settings.Now, World.Clock.GetUtcNow()).Moves[1];
        Assert.Equal((MigrationPhase.Preparing, 2), (move.Phase, move.Attempts.Count));
        Assert.Equal(new PlanAttempt(20, MigrationPhase.Aborted, Slow), move.Attempts[0]);

        Show(Attempt(20, 1, MigrationPhase.Aborted, 30), Attempt(30, 2, MigrationPhase.Done, 0));
        await TurnsAsync(World.Driver(), 2);
        Assert.Equal(PlanState.Done, await StateAsync());
        Assert.Equal([1, 2, 3], World.Fleet.Started.Select(s => s.MoveNumber));
    }

    [Fact]
    public async Task A_plan_fails_with_the_reason_when_the_attempts_are_used_up()
    {
        await BeginAsync();
        Show(Attempt(30, 2, MigrationPhase.Aborted, 0), Attempt(20, 1, MigrationPhase.Aborted, 30));
        await TurnsAsync(World.Driver(), 2);

        var ended = await World.FindAsync(Plan);
        Assert.Equal((PlanState.Failed, $"2 done, 1 failed: move 2 cancelled: {Slow}"), (ended.State, ended.Log[^1].Reason));

        // What a webhook tells of it.
        Assert.Equal("move 2", Assert.Single(await World.Audit.ListAsync(0, 50, default), e => e.Action == "move-failed").Subject);
        Assert.Contains(await World.Audit.ListAsync(0, 50, default), e => (e.Action, e.Subject, e.Detail) == ("move-ended", "move 2", $"migration 30: cancelled ({Slow})"));
    }

    [Fact]
    public async Task Of_a_stopped_plan_the_attempt_that_waits_is_cancelled()
    {
        await BeginAsync();
        Show(Attempt(20, 1, MigrationPhase.Aborting, 30), Attempt(30, 2, MigrationPhase.Preparing, 0));
        Assert.True((await World.Desk.StopAsync(Plan.Hash, null, "ben", "not today", default)).Done);
        await TurnsAsync(World.Driver(), 1);

        Assert.Equal([$"Cancel 30 by ben: Plan {Plan.Hash[..4]} was stopped: not today"], World.Fleet.Steered);
    }

    /// <summary>The first and the third move are done, the second was started.</summary>
    private async Task BeginAsync()
    {
        await ApproveAsync();
        await TurnsAsync(World.Driver(), 2);
        World.Fleet.Show(Plan, 1, MigrationPhase.Done);
        World.Fleet.Show(Plan, 3, MigrationPhase.Done);
    }

    private void Show(params MigrationStatus[] attempts) =>
        World.Fleet.State = World.Fleet.State with { Migrations = [.. attempts, .. World.Fleet.State.Migrations.Where(m => m.MoveNumber != 2)] };

    private MigrationStatus Attempt(ulong id, int number, MigrationPhase phase, ulong next)
    {
        var move = Plan.Moves[1];
        var log = phase is MigrationPhase.Aborting or MigrationPhase.Aborted ? new PhaseEntry(MigrationPhase.Aborting, 1, "cluster", id + 1, Slow) : new PhaseEntry(phase, 1, "ann", id, "because");
        return new MigrationStatus(id, Plan.Hash, 2, move.Segment, move.From, move.To, phase, false, 0, 0, 0, 0, 0, 0, 0, [log]) { Attempt = number, RetriedBy = next };
    }
}
