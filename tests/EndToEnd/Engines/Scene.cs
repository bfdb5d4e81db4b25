using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>The common start of a test: keys in the first segment of A, which is to move to B, and a fleet that may move them.</summary>
internal sealed class Scene(EngineCluster cluster) : IAsyncDisposable
{
    public EngineCluster Cluster => cluster;

    public Steering Steering { get; private set; } = null!;

    /// <param name="prepare">Runs before the fleet starts.</param>
    public static async Task<Scene> StartAsync(
        Engine engine, string[]? settings = null, Func<EngineCluster, Task>? prepare = null,
        Action<ControlPlane.Fleets.Redis.RedisOptions>? configure = null)
    {
        var scene = new Scene(await EngineCluster.StartAsync(engine, settings));
        try
        {
            await scene.Cluster.FillAsync([0, 1, 15]);
            await (prepare?.Invoke(scene.Cluster) ?? Task.CompletedTask);
            scene.Steering = await Steering.StartAsync(scene.Cluster, configure);
            return scene;
        }
        catch
        {
            await scene.DisposeAsync();
            throw;
        }
    }

    /// <summary>Makes A's copies take a minute per key, so that a test can act during one.</summary>
    public Task HoldCopiesAsync(bool hold = true) => cluster.A.RunAsync($"CONFIG SET rdb-key-save-delay {(hold ? 60_000_000 : 0)}");

    /// <summary>Starts the move, and waits until the source's fork copies. Later jobs are not held.</summary>
    public async Task<ulong> CopyingAsync()
    {
        await HoldCopiesAsync();
        var forks = (await cluster.A.InfoAsync()).Number("total_forks");
        var move = await Steering.MoveAsync(0, cluster.B, acceptFewerCopies: true);
        await Steering.UntilAsync(move, "it copies", m => m.Phase == MigrationPhase.Shadowing);
        await Eventually.TrueAsync("the source has forked", async () => (await cluster.A.InfoAsync()).Number("total_forks") > forks);
        await HoldCopiesAsync(false);
        return move;
    }

    public async Task AssertOwnerAsync(EngineServer owner)
    {
        await cluster.AssertKeysAsync();
        Assert.Equal(owner.Name, (await cluster.OwnerOfAsync(0)).Name);
    }

    public async ValueTask DisposeAsync()
    {
        await (Steering?.DisposeAsync() ?? ValueTask.CompletedTask);
        await cluster.DisposeAsync();
    }
}
