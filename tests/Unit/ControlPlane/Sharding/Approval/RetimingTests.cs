using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

public sealed class RetimingTests : HotShardCase
{
    [Fact]
    public async Task A_plan_that_is_started_early_no_longer_waits_for_the_times_of_its_moves()
    {
        var plan = await ScheduledAsync();
        Assert.All(plan.Plan.Moves, move => Assert.True(move.StartAt > Now));

        await RunAsync(plan);

        Assert.NotEmpty(World.Fleet.Started);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(7)]
    public async Task Under_two_person_approval_the_requester_cannot_change_the_start(int? minutes)
    {
        await World.SetAsync(v => v with { FourEyes = FourEyes.Always });
        var plan = await ScheduledAsync();
        DateTimeOffset? start = minutes is { } ahead ? Now.AddMinutes(ahead) : null;

        Assert.Equal("second-person", (await World.Desk.ApproveAsync(plan.Id, null, start, "ann", "", default)).Code);
        Assert.Equal(plan.StartAt, (await FindAsync(plan.Id)).StartAt);

        await World.Desk.ApproveAsync(plan.Id, null, start, "bob", "quiet now", default);
        var retimed = await FindAsync(plan.Id);
        Assert.Equal(start ?? Now, retimed.StartAt);
        Assert.Equal($"start changed from {plan.StartAt:u} to {retimed.StartAt:u}: quiet now", retimed.Log[^1].Reason);
    }

    [Fact]
    public async Task While_a_node_is_down_a_plan_can_be_postponed_but_not_started()
    {
        var plan = await ScheduledAsync();
        var nodes = World.Fleet.State.Nodes;
        World.Fleet.State = World.Fleet.State with { Nodes = [nodes[0], nodes[1] with { Health = NodeHealth.Dead }] };

        var refusal = await World.Desk.ApproveAsync(plan.Id, null, null, "bob", "", default);

        Assert.Contains("node n2 is down. It stays scheduled", refusal.Detail, StringComparison.Ordinal);
        Assert.True((await World.Desk.ApproveAsync(plan.Id, null, Now.AddHours(3), "bob", "", default)).Done);
    }

    private async Task<StoredPlan> ScheduledAsync()
    {
        var plan = await ProposeAsync();
        await World.Desk.ScheduleAsync(plan.Id, null, PlanTiming.Trough, null, "bob", "", default);
        plan = await FindAsync(plan.Id);
        Assert.Equal(PlanState.Scheduled, plan.State);
        return plan;
    }
}
