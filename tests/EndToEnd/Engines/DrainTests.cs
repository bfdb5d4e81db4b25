using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>A drain with the servers' default settings. Primary A owns only the first segment.</summary>
[Trait("Tier", "Slow")]
public sealed class DrainTests
{
    private const string Setting = "cluster-allow-replica-migration";

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_drained_shard_keeps_its_replica_also_after_a_restart(Engine engine)
    {
        await using var cluster = await StartAsync(engine);
        await cluster.FillAsync([0, 15]);
        var replica = await cluster.AddReplicaAsync(cluster.A);
        await using var steering = await Steering.StartAsync(cluster);

        Assert.True((await ChangeAsync(steering, cluster.A, MemberChange.Retire)).Accepted);
        await replica.KillAsync();
        await replica.StartAsync();
        await Eventually.TrueAsync("the restarted replica has the setting off", async () => await SettingOfAsync(replica) == "no");
        await EngineCluster.SyncAsync(cluster.A, replica);
        await steering.DoneAsync(await steering.MoveAsync(0, cluster.B, acceptFewerCopies: true));

        await cluster.AssertKeysAsync();
        var primaries = (await cluster.B.NodesAsync()).ToDictionary(node => node.Id, node => node.PrimaryId);
        Assert.Equal((null, cluster.A.Id), (primaries[cluster.A.Id], primaries[replica.Id]));
        Assert.Equal(0, (await cluster.B.InfoAsync("replication")).Number("connected_slaves"));
    }

    [Fact]
    public async Task A_cancelled_drain_restores_only_what_it_changed()
    {
        await using var cluster = await StartAsync(Engine.Valkey);
        var replica = await cluster.AddReplicaAsync(cluster.A);
        await cluster.A.RunAsync($"CONFIG SET {Setting} no");
        await using var steering = await Steering.StartAsync(cluster);

        await ChangeAsync(steering, cluster.A, MemberChange.Retire);
        await Eventually.TrueAsync("the replica has the setting off", async () => await SettingOfAsync(replica) == "no");
        await ChangeAsync(steering, cluster.A, MemberChange.CancelDrain);

        await Eventually.TrueAsync("the replica has its setting back", async () => await SettingOfAsync(replica) == "yes");
        Assert.Equal("no", await SettingOfAsync(cluster.A));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_drain_is_refused_while_a_replica_would_leave_its_shard(bool allowMoves)
    {
        await using var cluster = await StartAsync(Engine.Valkey);
        var replica = await cluster.AddReplicaAsync(cluster.A);
        await cluster.A.RunAsync($"CONFIG SET {Setting} no");
        await replica.RunAsync($"ACL SETUSER default {(allowMoves ? '-' : '+')}config|set");
        await using var steering = await Steering.StartAsync(cluster, options => options.AllowMoves = allowMoves);

        var answer = await ChangeAsync(steering, cluster.A, MemberChange.Retire);

        Assert.Contains($"{replica.Name} needs {Setting} no", answer.Detail, StringComparison.Ordinal);
        Assert.Empty(steering.State.Draining);
        Assert.Equal("yes", await SettingOfAsync(replica));
    }

    private static Task<EngineCluster> StartAsync(Engine engine) =>
        EngineCluster.StartAsync(engine, ownerOf: slot => slot < 16 ? 0 : 1 + (slot / 8192));

    private static Task<FleetAnswer> ChangeAsync(Steering steering, EngineServer server, MemberChange change) =>
        steering.Fleet.ChangeMemberAsync(steering.Node(server).Id, change, "test", "", default);

    private static async Task<string?> SettingOfAsync(EngineServer server) =>
        (await server.RunAsync($"CONFIG GET {Setting}")).Items[1].Text;
}
