using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Sharding.Rollout;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Sharding.Rollout;

/// <summary>A plan of three moves from shard 1 to shard 2, and the turns of the rollout that carries it out.</summary>
public abstract class RolloutCase : IDisposable
{
    private protected PlanWorld World { get; } = new();

    private protected Plan Plan { get; } = PlanWorld.Of("one", 2, 4, 6);

    public void Dispose()
    {
        World.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected static async Task TurnsAsync(RolloutDriver driver, int count)
    {
        for (var i = 0; i < count; i++)
        {
            await driver.TurnAsync(default);
        }
    }

    private protected async Task ApproveAsync(DateTimeOffset? at = null, int limit = 4)
    {
        World.Fleet.State = World.Fleet.State with { Limits = MigrationLimits.Default with { BatchSegments = limit } };
        await World.ProposeAsync(Plan);
        Assert.True((await World.Desk.ApproveAsync(Plan.Hash, null, at, "ann", "", default)).Done);
    }

    private protected async Task<PlanState> StateAsync() => (await World.FindAsync(Plan)).State;

    private protected async Task<IEnumerable<MigrationPhase?>> PhasesAsync() => (await World.FindAsync(Plan)).Moves.Select(m => (MigrationPhase?)m.Phase);
}
