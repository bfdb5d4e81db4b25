using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning.Balancing;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.ControlPlane.Load.Intake;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

public sealed class BalancePlanTests : HotShardCase
{
    private static readonly BalancedResource[] Cpu = [BalancedResource.Cpu];

    [Fact]
    public async Task A_preview_stores_nothing_and_starts_from_the_skew_that_the_status_shows()
    {
        await MeasureAsync(World);

        var preview = (await World.Desk.PreviewRebalanceAsync(Cpu, default)).Proposal!;

        Assert.Equal(World.Scores.Skew, preview.Balance.Before);
        Assert.True(preview is { Id: null, HasActions: true, Balance: { Before.Cpu: > 0.3, After.Cpu: < 0.1 } }, preview.Detail);
        Assert.Empty(await World.Plans.ListAsync(default));
    }

    [Fact]
    public async Task The_planner_and_policies_leave_it_alone_and_only_a_newer_one_replaces_it()
    {
        await World.SetAsync(v => v with { Policies = [new AutoApplyPolicy("all", true, 100, long.MaxValue, 0, 0)] });
        await MeasureAsync(World);
        var first = await RebalanceAsync();

        await World.Job().TurnAsync(default);
        Assert.Equal(PlanState.Proposed, (await FindAsync(first.Id)).State);

        var edited = await World.Desk.EditAsync(first.Id, null, [], [1], "ann", "demo at 14:30", default);
        var (part, whole) = (await DetailAsync(edited.Id!), await DetailAsync(first.Id));
        Assert.Equal((PlanState.Expired, PlanKinds.Balance, 1), (whole.Summary.State, part.Summary.Kind, part.Summary.ActionCount));
        Assert.EndsWith("demo at 14:30", part.Log[0].Reason, StringComparison.Ordinal);
        Assert.True(part.Balance!.After.Cpu > whole.Balance!.After.Cpu);
    }

    [Fact]
    public async Task No_second_plan_is_made_until_the_first_has_run_and_was_measured()
    {
        await MeasureAsync(World);
        var plan = await RebalanceAsync();
        Assert.True((await World.Desk.ApproveAsync(plan.Id, null, Now.AddDays(3), "ann", "", default)).Done);
        var whileScheduled = (await World.Desk.PreviewRebalanceAsync(Cpu, default)).Outcome;

        await RunAsync(plan);
        var atOnce = (await World.Desk.PreviewRebalanceAsync(Cpu, default)).Outcome;
        World.Real.Advance(TimeSpan.FromSeconds(21));
        var later = (await World.Desk.RebalanceAsync(Cpu, "ann", "", default)).Outcome;

        Assert.Equal(("conflict", plan.Id), (whileScheduled.Code, whileScheduled.Id));
        Assert.Equal("The last move has not been measured yet. Try again in 20 s.", atOnce.Detail);
        Assert.Equal((true, null), (later.Done, later.Id));
        Assert.StartsWith("The cluster is even", later.Detail, StringComparison.Ordinal);
        Assert.Equal("nothing-to-do", (await World.Desk.RefreshAsync(plan.Id, "ann", default)).Code);
    }

    [Fact]
    public async Task A_plan_that_would_now_overload_its_target_is_stale()
    {
        await MeasureAsync(World);
        var plan = await RebalanceAsync();
        Assert.Contains(plan.Plan.Moves, move => Hot.Contains(move.Segment.Value));

        await ForecastAsync(step => step == 12 ? 900 : 10);
        var approval = await World.Desk.ApproveAsync(plan.Id, null, null, "ann", "", default);

        Assert.Equal("stale", approval.Code);
        Assert.Contains("it would now take n2 to", approval.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unmeasured_size_is_not_taken_for_zero()
    {
        await World.Intake.StartAsync(64, default);
        await World.Intake.AcceptAsync(Reports.Report(Reports.N1, 1, World.Real.GetUtcNow(), Reports.Load(0, 100, 0, 90_000)), default);

        Assert.Equal("unavailable", (await World.Desk.PreviewRebalanceAsync(Cpu, default)).Outcome.Code);
    }

    /// <summary>The hot segments, which n1 leads, have 20 millicores each, and all others have 1.</summary>
    internal static async Task MeasureAsync(PlanWorld world)
    {
        await world.Intake.StartAsync(64, default);
        foreach (var (parity, node) in new[] { Reports.N1, Reports.N2 }.Index())
        {
            var loads = Enumerable.Range(0, 64).Where(s => s % 2 == parity)
                .Select(s => Reports.Load(s, 100, 0, Hot.Contains(s) ? 20_000 : 1000));
            await world.Intake.AcceptAsync(Reports.Report(node, 1, world.Real.GetUtcNow(), [.. loads]), default);
        }

        await world.Scores.RefreshAsync(default);
    }

    private async Task<StoredPlan> RebalanceAsync() =>
        await FindAsync((await World.Desk.RebalanceAsync(Cpu, "ann", "", default)).Outcome.Id!);
}
