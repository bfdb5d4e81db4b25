using System.Net;
using ShardConsole.EndToEnd.Engines;

namespace ShardConsole.EndToEnd.Standby;

/// <summary>One plan outlasts a paused instance, a restart of PostgreSQL and a killed instance.</summary>
public sealed class StandbyTests(ITestOutputHelper output)
{
    private const int Moves = 4;

    [Fact]
    [Trait("Tier", "Slow")]
    [Trait("Job", "Long")]
    public Task On_Valkey_every_move_begins_once_through_a_pause_a_database_restart_and_a_kill() => RunAsync(ClusterKind.Valkey);

    [Fact]
    [Trait("Tier", "Soak")]
    public Task On_our_nodes_every_move_begins_once_through_a_pause_a_database_restart_and_a_kill() => RunAsync(ClusterKind.Nodes);

    private async Task RunAsync(ClusterKind kind)
    {
        await using var pair = new InstancePair(output);
        await pair.StartAsync(kind, nodes: 1, Moves);
        await pair.ApproveAsync();
        await pair.UntilMovesAsync("a move has begun", moves => moves.Count > 0);

        // The paused instance wakes with a running plan, a free concurrency slot, and no knowledge of the freeze.
        await pair.TakeOverAsync("STOP");
        await InstancePair.FreezeAsync(pair.Active, isOn: true);
        await pair.UntilFrozenAsync();
        await pair.CrawlAsync(false);

        // On Valkey, a move that was queued before the freeze stays queued during it.
        await pair.UntilAsync("no move is running", async () => (await pair.Active.GetAsync("migrations")).Items().All(move =>
            Harness.Operator.HasMoved(move) || (kind == ClusterKind.Valkey && move.GetProperty("status").Text("phase") == "Preparing")));
        var begun = (await pair.Cluster.MovesAsync()).Count;
        await pair.Standby.SignalAsync("CONT");
        await pair.UntilRoleAsync(pair.Standby, "Standby");

        pair.Postgres.Stop(crash: true);
        await pair.UntilAsync("the lease has lapsed", async () =>
            await pair.Standby.Http.GetAsync("/health") is { StatusCode: HttpStatusCode.ServiceUnavailable, Headers.RetryAfter: not null });
        Assert.Equal("ok", await pair.Standby.Http.GetStringAsync("/live"));
        pair.Postgres.Start();
        await pair.UntilAsync("both are ready", async () => (await pair.Standby.Http.GetAsync("/health")).IsSuccessStatusCode);
        await pair.FindActiveAsync();
        Assert.Equal(begun, (await pair.Cluster.MovesAsync()).Count);

        // The instance that was paused runs the application for a second time.
        await pair.CrawlAsync(true);
        await InstancePair.FreezeAsync(pair.Standby, isOn: false);
        await pair.UntilMovesAsync("the next move has begun", moves => moves.Count >= Math.Min(begun + 1, Moves));
        await pair.TakeOverAsync("KILL");
        await pair.CrawlAsync(false);
        await pair.UntilDoneAsync();

        await pair.VerifyAsync();
        Assert.Contains(
            "shardconsole_control_plane_instances{role=\"down\"} 1", await pair.Active.Http.GetStringAsync("/metrics"),
            StringComparison.Ordinal);
        Assert.Equal(0, await pair.Active.Program.StopAsync());
    }
}
