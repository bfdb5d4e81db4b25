using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.EndToEnd.FirstDay;

[Trait("Tier", "Slow")]
public sealed class ClientWatchTests
{
    private static readonly string Plan = new('c', 64);

    [Fact]
    public async Task The_next_job_waits_while_errors_are_higher_than_before_the_plan()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, prepare: cluster => cluster.FillAsync([16]));
        var (cluster, steering) = (scene.Cluster, scene.Steering);
        async Task<ulong> MoveAsync(int number, int slot) => (await steering.Fleet.StartMovesAsync(
            [new StartMigration(
                Plan, number, steering.State.Layout.SegmentOf(slot), steering.ShardOf(cluster.A), steering.ShardOf(cluster.B), "t", "t")],
            default))[0].Id;
        double? Errors() =>
            steering.Get<ClientHistory>().Of(steering.Node(cluster.B).Id) is [.., var last] ? last.Figures.ErrorsPerSecond : null;

        await steering.ReportsAsync(cluster.B, 2);
        await steering.DoneAsync(await MoveAsync(1, 0));
        using var stop = new CancellationTokenSource();
        var failing = Task.Run(async () =>
        {
            using var client = await cluster.B.ConnectAsync();
            using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
            while (!stop.IsCancellationRequested && await timer.WaitForNextTickAsync())
            {
                await client.ExecuteAsync("LPUSH", EngineCluster.Key(0), "wrong type");
            }
        });
        await Eventually.TrueAsync("the errors are seen", () => Task.FromResult(Errors() > 5));

        var second = await MoveAsync(2, 16);
        await steering.WaitsAsync(second, $"Client errors on {cluster.B.Name} rose from 0 to");
        await stop.CancelAsync();
        await failing;

        await steering.DoneAsync(second);
    }
}
