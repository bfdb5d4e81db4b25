using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.ControlPlane.Platform.Election.Core;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd.Standby;

/// <summary>The journal stays writable here, so only the instance's own check keeps commands from the servers.</summary>
[Trait("Tier", "Slow")]
public sealed class LapsedLeaseTests
{
    private static readonly LeaseTerm.Moment Lapsed = new(0, DateTimeOffset.UnixEpoch);
    private static readonly LeaseTerm.Moment Valid = new(long.MaxValue / 2, DateTimeOffset.MaxValue);

    [Fact]
    public async Task Valkey_gets_neither_a_start_nor_a_cancellation_without_the_lease()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey, ["rdb-key-save-delay 60000000"]);
        await cluster.FillAsync([0]);
        var term = new LeaseTerm(new Lease(1, "", "", "", default, default), TimeProvider.System);
        await using var steering = new Steering(cluster) { Term = term };
        await steering.StartAsync();

        var move = await steering.MoveAsync(0, cluster.B);
        await steering.ReportsAsync(cluster.C, 2);
        Assert.Empty(await cluster.A.JobsAsync());

        term.Renew(Valid);
        await Harness.Eventually.TrueAsync("the job runs", async () => (await cluster.A.JobsAsync()).Count > 0);
        await steering.UntilAsync(move, "it copies", status => status.Phase == MigrationPhase.Shadowing);
        term.Renew(Lapsed);
        await steering.ChangeAsync(move, MoveChange.Cancel);
        await steering.ReportsAsync(cluster.C, 2);
        Assert.True(Assert.Single(await cluster.A.JobsAsync()).IsLive);

        term.Renew(Valid);
        Assert.Equal("test", await steering.AbortedAsync(move));
    }
}
