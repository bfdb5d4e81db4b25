using ShardConsole.ControlPlane.Sharding.Rollout;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Sharding.Rollout;

public sealed class RolloutDeskTests
{
    [Fact]
    public async Task Two_who_change_different_limits_at_once_both_have_their_way()
    {
        using var world = new PlanWorld();
        using var desk = new RolloutDesk(world.Fleet, world.Gates, world.Audit);
        var gate = new TaskCompletionSource();
        world.Fleet.LimitsGate = gate.Task;

        var ann = desk.SetLimitsAsync(l => l with { MaxConcurrentMoves = 7 }, "ann", default);
        var bob = desk.SetLimitsAsync(l => l with { BatchSegments = 9 }, "bob", default);
        gate.SetResult();

        Assert.True((await ann).Done && (await bob).Done);
        Assert.Equal(MigrationLimits.Default with { MaxConcurrentMoves = 7, BatchSegments = 9 }, world.Fleet.State.Limits);
    }
}
