using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Rollout;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Rollout;

/// <summary>Transfers of leadership as a plan's rollout carries them out.</summary>
public sealed class TransferRolloutTests : IDisposable
{
    private readonly PlanWorld world = new();
    private readonly Plan plan = new(
        "load", TestClock.Start, 1, "hand over", [new Move(1, new SegmentId(2), Reports.S1, Reports.S2, 40, 1000, "because")],
        new PlanPreconditions([Reports.S1, Reports.S2], [Reports.N1, Reports.N2], 0.3, [100, 100], 250), [new LeaderTransfer(2, Reports.S1, Reports.N1, Reports.N2, 90, "hot")]);

    public void Dispose() => world.Dispose();

    [Fact]
    public async Task Leadership_goes_first_and_the_moves_begin_when_the_new_leader_leads()
    {
        await ApproveAsync();
        var driver = world.Driver();

        await TurnsAsync(driver, 3);
        Assert.Equal(["s-01 led by 12, not 11, by ann: hot"], world.Fleet.Asked);
        Assert.Empty(world.Fleet.Started);

        ShowLed(named: true, leads: false);
        await TurnsAsync(driver, 2);
        Assert.Empty(world.Fleet.Started);

        ShowLed(named: true, leads: true);
        await TurnsAsync(driver, 2);
        Assert.Equal([1], world.Fleet.Started.Select(s => s.MoveNumber));
        Assert.Equal([null, "done"], (await world.FindAsync(plan)).Moves.Select(m => m.Outcome));

        world.Fleet.Show(plan, 1, MigrationPhase.Done);
        await TurnsAsync(driver, 1);
        Assert.Equal((PlanState.Done, "1 leader transfer and 1 move done"), await EndAsync());
        var past = await world.Plans.PastAsync(TestClock.Start.AddHours(-1), default);
        Assert.Equal((1, new PastTransferOf(Reports.S1, Reports.N1, Reports.N2)), (past.Moves.Count, Of(Assert.Single(past.Transfers))));
        Assert.Single((await world.Audit.ListAsync(0, 100, default)), r => r.Action == "leader-transferred");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Later_plans_know_whether_a_transfer_was_made_on_a_forecast(bool wasAhead)
    {
        await ApproveAsync(new(TimeSpan.FromHours(1), IsMeasured: !wasAhead));
        var driver = world.Driver();
        await TurnsAsync(driver, 3);
        ShowLed(named: true, leads: true);
        await TurnsAsync(driver, 2);

        Assert.Equal(wasAhead ? TransferCause.Forecast : TransferCause.Measured, Assert.Single((await world.Plans.PastAsync(TestClock.Start.AddHours(-1), default)).Transfers).Cause);
    }

    [Fact]
    public async Task A_transfer_waits_for_its_own_start_and_the_moves_for_the_transfer()
    {
        var later = new Plan(
            plan.Kind, plan.MadeAt, plan.Epoch, plan.Reason, [plan.Moves[0] with { StartAt = TestClock.Start.AddHours(1) }], plan.Preconditions, [plan.Transfers[0] with { StartAt = TestClock.Start.AddHours(1) }]);
        Assert.NotEqual(plan.Hash, later.Hash);
        await world.ProposeAsync(later);
        Assert.Null((await world.Desk.ScheduleAsync(later.Hash, null, PlanTiming.Trough, null, "ann", "", default)).Code);
        var driver = world.Driver();

        await TurnsAsync(driver, 2);
        Assert.Empty(world.Fleet.Asked);

        world.Real.Advance(TimeSpan.FromHours(1));
        await TurnsAsync(driver, 2);
        Assert.Single(world.Fleet.Asked);
        Assert.Empty(world.Fleet.Started);
    }

    [Fact]
    public async Task A_leader_that_does_not_take_over_ends_the_plan_as_failed()
    {
        await ApproveAsync();
        var driver = world.Driver(new RolloutOptions { MaxTransferTurns = 3 });

        await TurnsAsync(driver, 2);
        ShowLed(named: true, leads: false);
        await TurnsAsync(driver, 4);
        world.Fleet.Show(plan, 1, MigrationPhase.Done);
        await TurnsAsync(driver, 2);

        Assert.Equal((PlanState.Failed, "1 done, 1 failed: move 2 n2 did not take over s-01"), await EndAsync());
    }

    [Theory]
    [InlineData("halted", false)]
    [InlineData("stale", true)]
    public async Task A_refusal_is_final_unless_it_only_says_not_yet(string error, bool ends)
    {
        await ApproveAsync();
        world.Fleet.Refusal = error;
        var driver = world.Driver();

        await TurnsAsync(driver, 3);

        Assert.Equal(ends ? $"refused: refused with {error}" : null, (await world.FindAsync(plan)).Moves[1].Outcome);
        Assert.Equal(ends ? 1 : 2, world.Fleet.Asked.Count);
    }

    [Fact]
    public async Task A_plan_whose_leader_has_changed_meanwhile_is_stale()
    {
        await ApproveAsync();
        ShowLed(named: true, leads: true);

        await TurnsAsync(world.Driver(), 2);

        Assert.Equal((PlanState.Stale, "epoch 2: s-01 is led by n2, the plan takes it from n1"), await EndAsync());
    }

    [Fact]
    public async Task What_is_approved_counts_as_made_for_the_next_plan()
    {
        await world.Intake.StartAsync(world.Fleet.State.Map.SegmentCount, default);
        await world.Intake.AcceptAsync(Reports.Report(Reports.N1, 1, TestClock.Start, Reports.Load(2, 10, cpuMicros: 50_000)), default);
        await ApproveAsync();

        Assert.Equal([(Reports.S1, Reports.N2)], (await world.Inputs.InputAsync(world.Settings.Now.Scoring, null, default))!.TransfersUnderWay.Select(t => (t.Shard, t.To)));

        ShowLed(named: true, leads: false);
        Assert.Empty((await world.Inputs.InputAsync(world.Settings.Now.Scoring, null, default))!.TransfersUnderWay);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_transfer_that_finished_after_the_last_scores_counts_as_done(bool finished)
    {
        // The second half of a swap is needed only once n2 leads both shards.
        var second = new LeaderTransfer(1, Reports.S2, Reports.N2, Reports.N1, 200, "hot");
        var swap = new Plan(Planner.Reactive, plan.MadeAt, plan.Epoch, "swap", [], plan.Preconditions, [second]);
        var stored = await world.ProposeAsync(swap);
        await world.Intake.StartAsync(world.Fleet.State.Map.SegmentCount, default);
        await world.Intake.AcceptAsync(Reports.Report(Reports.N1, 1, TestClock.Start, Reports.Load(2, 1000, 0, 180_000)), default);
        await world.Intake.AcceptAsync(Reports.Report(Reports.N2, 1, TestClock.Start, Reports.Load(3, 1000, 0, 200_000)), default);
        await world.Scores.RefreshAsync(default);

        ShowLed(named: finished, leads: finished);

        Assert.Equal(finished, await world.Check.ObjectionAsync(stored, second.Number, default) is null);
    }

    private sealed record PastTransferOf(ShardId Shard, NodeId From, NodeId To);

    private static PastTransferOf Of(PastTransfer t) => new(t.Shard, t.From, t.To);

    private void ShowLed(bool named, bool leads)
    {
        var status = Reports.Status(Reports.N2);
        var state = Reports.State();
        var map = named ? state.Map.Apply(new ReplicasChanged(Reports.S1, [Reports.N1, Reports.N2], Reports.N2)) : state.Map;
        IReadOnlyList<FleetNode> nodes = leads
            ? [state.Nodes[0] with { Replicas = [.. Reports.Status(Reports.N1).Replicas.Select(r => r with { Role = ReplicaRole.Follower })] }, state.Nodes[1] with { Replicas = [.. status.Replicas.Select(r => r with { Role = ReplicaRole.Leader, Term = 4 })] }]
            : state.Nodes;
        world.Fleet.State = state with { Map = map, Nodes = nodes, Migrations = world.Fleet.State.Migrations };
    }

    private async Task ApproveAsync(PlanBasis? basis = null)
    {
        await world.ProposeAsync(plan, basis);
        Assert.True((await world.Desk.ApproveAsync(plan.Hash, null, null, "ann", "", default)).Done);
    }

    private async Task<(PlanState State, string Reason)> EndAsync()
    {
        var ended = await world.FindAsync(plan);
        return (ended.State, ended.Log[^1].Reason);
    }

    private static async Task TurnsAsync(RolloutDriver driver, int count)
    {
        for (var turn = 0; turn < count; turn++)
        {
            await driver.TurnAsync(default);
        }
    }
}
