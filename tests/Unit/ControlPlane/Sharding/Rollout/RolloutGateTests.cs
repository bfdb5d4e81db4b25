using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Rollout;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Sharding.Rollout;

public sealed class RolloutGateTests : RolloutCase
{
    private static readonly WindowRule Freeze = new("sale", WindowKind.Freeze, true, [], default, default, "UTC");
    private static readonly AutoApplyPolicy Policy = new("small", true, 20, long.MaxValue, 0, 0);

    [Fact]
    public async Task Approved_advice_returns_to_proposed_once_moves_are_allowed()
    {
        World.Fleet.State = World.Fleet.State with { AdviceOnly = "ShardConsole only watches." };
        await ApproveAsync();
        World.Fleet.State = World.Fleet.State with { AdviceOnly = null };

        await TurnsAsync(World.Driver(), 3);

        Assert.Equal((PlanState.Proposed, null), (await StateAsync(), (await SummaryAsync(Plan)).DecidedBy));
        Assert.Empty(World.Fleet.Started);

        Assert.True((await World.Desk.ApproveAsync(Plan.Hash, null, null, "ann", "", default)).Done);
        await TurnsAsync(World.Driver(), 2);
        Assert.Equal(3, World.Fleet.Started.Count);
    }

    [Fact]
    public async Task A_plan_whose_policy_is_disabled_finishes_what_has_begun_and_ends()
    {
        World.Fleet.State = World.Fleet.State with { Limits = MigrationLimits.Default with { BatchSegments = 1 } };
        await World.SetAsync(v => v with { Policies = [Policy] });
        await World.ProposeAsync(Plan);
        await World.Desk.ApproveAsync(Plan.Hash, null, null, "policy small", "", default);
        var driver = World.Driver();
        await TurnsAsync(driver, 2);
        World.Fleet.Show(Plan, 1, MigrationPhase.Shadowing);

        await World.SetAsync(v => v with { Policies = [Policy with { Enabled = false }] });
        await TurnsAsync(driver, 2);
        var wait = (await SummaryAsync(Plan)).Wait!;
        World.Fleet.Show(Plan, 1, MigrationPhase.Done);
        await TurnsAsync(driver, 2);

        Assert.Equal(
            "the approval has lapsed: policy \"small\" is disabled; 1 move in flight may finish", wait.Detail.Replace('\u00A0', ' '));
        Assert.Equal(["done", "not begun", "not begun"], (await World.FindAsync(Plan)).Moves.Select(move => move.Outcome));
        var ended = await SummaryAsync(Plan);
        Assert.Equal((PlanState.Halted, 0), (ended.State, ended.MovesFailed));
        Assert.EndsWith("policy \"small\" is disabled", ended.Drift, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_wait_follows_a_decision_before_the_rollout_has_run()
    {
        await ApproveAsync(limit: 1);
        var driver = World.Driver();
        await TurnsAsync(driver, 2);
        World.Fleet.Show(Plan, 1, MigrationPhase.Shadowing);

        await World.SetAsync(v => v with { Windows = [Freeze] });
        var frozen = (await SummaryAsync(Plan)).Wait!;
        await TurnsAsync(driver, 1);
        await World.SetAsync(v => v with { Windows = [] });

        Assert.Equal((PlanWaitKind.FreezeWindow, 1), (frozen.Kind, frozen.MovesInFlight));
        Assert.Equal((null, null), ((await SummaryAsync(Plan)).Wait, (await SummaryAsync(Plan)).Held));
    }

    [Fact]
    public async Task Our_nodes_get_no_more_moves_than_they_start_at_once()
    {
        var large = PlanWorld.Of("large", [.. Enumerable.Range(0, 20).Select(i => 2 * i)]);
        await World.ProposeAsync(large);
        await World.Desk.ApproveAsync(large.Hash, null, null, "ann", "", default);

        await TurnsAsync(World.Driver(), 4);

        Assert.Equal(MigrationLimits.CopyingSegments, World.Fleet.Started.Count);
    }

    [Theory]
    [InlineData("freeze")]
    [InlineData("constraint")]
    public async Task A_direct_rollback_or_leader_transfer_passes_the_gate_too(string code)
    {
        await RunIntoRollbackWindowAsync();
        var exclusion = new ConstraintRule("repair", ConstraintKind.Exclude, true, [], [World.Fleet.State.Find(Reports.N2)!.Member.Name]);
        await World.SetAsync(v => code == "freeze" ? v with { Windows = [Freeze] } : v with { Constraints = [exclusion] });
        using var desk = new RolloutDesk(World.Fleet, World.Gates, World.Audit);

        var rollback = await desk.ChangeAsync(1001, MoveChange.Rollback, "ann", "", default);
        var transfer = await desk.LeadAsync(Reports.S1, Reports.N1, Reports.N2, "ann", "", default);

        Assert.Equal((code, code), (rollback.Code, transfer.Code));
        Assert.Empty(World.Fleet.Steered.Concat(World.Fleet.Asked));
    }

    [Fact]
    public async Task A_revert_rolls_back_what_is_retained_and_copies_the_rest()
    {
        await RunIntoRollbackWindowAsync();
        World.Fleet.Show(Plan, 3, MigrationPhase.Done);

        var revert = await ApproveRevertAsync();
        var retained = (await SummaryAsync(revert.Plan)).RetainedCopies;
        await TurnsAsync(World.Driver(), 2);

        Assert.Equal(2, retained);
        Assert.Equal(["Rollback 1001", "Rollback 1002"], World.Fleet.Steered.Select(request => request.Split(" by ")[0]));
        Assert.Equal([6], World.Fleet.Started.Where(m => m.PlanHash == revert.Id).Select(m => (int)m.Segment.Value));
    }

    [Theory]
    [InlineData(MigrationPhase.Done, "done", 0)]
    [InlineData(MigrationPhase.Aborted, null, 1)]
    public async Task A_revert_finds_its_rollback_after_a_restart_and_copies_if_that_failed(MigrationPhase end, string? outcome, int copies)
    {
        await RunIntoRollbackWindowAsync();
        var revert = await ApproveRevertAsync();
        await TurnsAsync(World.Driver(), 1);
        World.Fleet.Show(Plan, 1, end == MigrationPhase.Done ? MigrationPhase.RolledBack : MigrationPhase.Done);
        var move = revert.Plan.Moves[0];
        var rollback = new MigrationStatus(
            2001, "rollback:1001", 1, move.Segment, move.From, move.To, end, false, 0, 0, 0, 0, 0, 0, 0,
            [new(MigrationPhase.Preparing, 0, "ann", 1, $"Rolls back migration 1001: {revert.RollbackReason()}")]);
        World.Fleet.State = World.Fleet.State with { Migrations = [.. World.Fleet.State.Migrations, rollback with { Base = 1001 }] };

        await TurnsAsync(World.Driver(), 2);

        Assert.Equal(outcome, (await World.FindAsync(revert.Plan)).Moves[0].Outcome);
        Assert.Equal(copies, World.Fleet.Started.Count(m => m.PlanHash == revert.Id));
    }

    [Fact]
    public async Task A_revert_that_a_constraint_forbids_is_refused_at_once()
    {
        await RunIntoRollbackWindowAsync();
        await World.SetAsync(v => v with { Constraints = [new ConstraintRule("billing", ConstraintKind.Pin, true, [4], [])] });

        var outcome = await World.Desk.UndoAsync(Plan.Hash, "ann", default);

        Assert.Equal($"Plan {Plan.Hash[..4]} cannot be reverted now: segment 4 is pinned by the constraint “billing”.", outcome.Detail);
        Assert.Empty(await World.Plans.InAsync([PlanState.Proposed], default));
    }

    [Fact]
    public async Task A_waiting_plan_names_the_constraint_that_will_make_it_stale()
    {
        await World.SetAsync(v => v with { Windows = [Freeze] });
        await ApproveAsync();

        await World.SetAsync(v => v with { Constraints = [new ConstraintRule("billing", ConstraintKind.Pin, true, [4], [])] });

        var wait = (await SummaryAsync(Plan)).Wait!;
        Assert.EndsWith("stale then, because segment 4 is pinned by the constraint “billing”", wait.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Recomputing_an_edited_revert_brings_back_no_move()
    {
        await RunIntoRollbackWindowAsync();
        var revert = await World.Desk.UndoAsync(Plan.Hash, "ann", default);
        var edited = await World.Membership.EditAsync(
            (await World.Plans.FindAsync(revert.Id!, default))!, [await FirstMoveAsync(revert)], [], [], "one is enough", "ann", default);

        var recomputed = await World.Desk.RefreshAsync(edited.Id!, "ann", default);

        Assert.Equal([await FirstMoveAsync(edited)], (await World.Plans.FindAsync(recomputed.Id!, default))!.Plan.Moves);
    }

    private async Task<Move> FirstMoveAsync(Outcome made) => (await World.Plans.FindAsync(made.Id!, default))!.Plan.Moves[0];

    private async Task<PlanSummary> SummaryAsync(Plan plan) => (await World.Desk.FindAsync(plan.Hash, default))!.Summary;

    private async Task RunIntoRollbackWindowAsync()
    {
        await ApproveAsync();
        var driver = World.Driver();
        await TurnsAsync(driver, 2);
        foreach (var move in Plan.Moves)
        {
            World.Fleet.Show(Plan, move.Number, MigrationPhase.Done);
            World.Fleet.Show(Plan, move.Number, MigrationPhase.Retaining);
        }

        await TurnsAsync(driver, 1);
    }

    private async Task<StoredPlan> ApproveRevertAsync()
    {
        var id = (await World.Desk.UndoAsync(Plan.Hash, "ann", default)).Id!;
        Assert.Null((await World.Desk.ApproveAsync(id, null, null, "ann", "", default)).Code);
        return (await World.Plans.FindAsync(id, default))!;
    }
}
