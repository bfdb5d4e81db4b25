using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Sharding.Health.Core;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>The cluster status of real Valkey servers.</summary>
[Trait("Tier", "Slow")]
public sealed class StatusTests
{
    [Fact]
    public async Task A_lost_replica_degrades_the_cluster_and_a_lost_primary_takes_it_down()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        var replica = await cluster.AddReplicaAsync(cluster.A);
        await using var steering = await Steering.StartAsync(cluster);
        Task UntilAsync(ClusterStatus status, int nodesDown, int underReplicated) => steering.UntilAsync($"the status is {status}", state =>
            HealthCheck.Of(state, steering.Fleet.Capabilities, isResponding: true) is var health
            && (health.Status, health.NodesDown, health.ShardsUnderReplicated) == (status, nodesDown, underReplicated));
        await UntilAsync(ClusterStatus.Ok, 0, 0);

        await replica.KillAsync();
        await UntilAsync(ClusterStatus.Degraded, 1, 1);

        await cluster.A.KillAsync();
        await UntilAsync(ClusterStatus.Down, 2, 0);
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_primary_that_refuses_clients_is_named_with_the_cause_and_the_remedy(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine, ["busy-reply-threshold 100", "cluster-require-full-coverage no"]);
        var (steering, server) = (scene.Steering, scene.Cluster.A);
        using var admin = await server.ConnectAsync();
        async Task RaisesAsync(ClusterStatus status, string title, string remedy, Func<Task> cause, params string[] cure)
        {
            await cause();
            await UntilAsync(steering, status, $"{title} on {server.Name}", remedy);
            Assert.False((await admin.ExecuteAsync(cure)).IsError);
            await steering.UntilAsync($"\"{title}\" has ended", state =>
                !state.Alerts.Any(a => a.Title.StartsWith(title, StringComparison.Ordinal)));
        }

        await RaisesAsync(
            ClusterStatus.Down, "Memory full", "Raise maxmemory", () => server.LimitMemoryAsync(0), "CONFIG", "SET", "maxmemory", "0");
        await RaisesAsync(ClusterStatus.Down, "Disk error", "BGSAVE", server.FailSaveAsync, "BGSAVE");
        await RaisesAsync(
            ClusterStatus.Down, "Too few replicas for writes", "NOREPLICAS", () => server.RunAsync("CONFIG SET min-replicas-to-write 1"),
            "CONFIG", "SET", "min-replicas-to-write", "0");
        using var client = await server.ConnectAsync();
        await RaisesAsync(
            engine == Engine.Valkey ? ClusterStatus.Down : ClusterStatus.Degraded,
            engine == Engine.Valkey ? "Writes paused" : "Clients blocked",
            "CLIENT UNPAUSE", () => client.SendAsync(Encode("CLIENT PAUSE 600000 WRITE") + Encode($"DEL {EngineCluster.Key(2)}")),
            "CLIENT", "UNPAUSE");
        await RaisesAsync(
            ClusterStatus.Down, "Slots without an owner", "--cluster fix", () => server.RunAsync("CLUSTER DELSLOTS 77"),
            "CLUSTER", "ADDSLOTS", "77");
        await RaisesAsync(
            ClusterStatus.Degraded, "Connection limit reached", "raise maxclients", () => server.RunAsync("CONFIG SET maxclients 3"),
            "CONFIG", "SET", "maxclients", "1000");
        await RaisesAsync(
            ClusterStatus.Down, "Blocked by a script", "SCRIPT KILL",
            () => client.SendAsync(RespConnection.Encode("EVAL", "while true do end", "0")), "SCRIPT", "KILL");
    }

    [Fact]
    public async Task A_primary_without_a_replica_among_replicated_ones_degrades_the_cluster()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, prepare: async c =>
        {
            await c.AddReplicaAsync(c.A);
            await c.AddReplicaAsync(c.B);
        });

        await UntilAsync(scene.Steering, ClusterStatus.Degraded, $"No failover on {scene.Cluster.C.Name}", "Add one");
    }

    [Fact]
    public async Task A_refused_password_is_no_outage_and_a_rotated_one_is_read_again()
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "first");
        await using var scene = await Scene.StartAsync(Engine.Valkey, ["requirepass first"], configure: o => o.PasswordFile = file);
        await scene.Cluster.A.RunAsync("CONFIG SET requirepass second");
        await scene.Cluster.A.RunAsync("CLIENT KILL USER default");
        await UntilAsync(scene.Steering, ClusterStatus.Degraded, $"Sign-in refused on {scene.Cluster.A.Name}", "--redis-password-file");

        await File.WriteAllTextAsync(file, "second");

        await scene.Steering.UntilAsync("it signs in", state => state.Alerts.All(alert => alert.Impact == default));
        File.Delete(file);
    }

    private static string Encode(string command) => RespConnection.Encode(command.Split(' '));

    /// <summary>Waits for the status, with this alert first.</summary>
    private static async Task UntilAsync(Steering steering, ClusterStatus status, string title, string remedy) =>
        await steering.UntilAsync($"the status is {status} for \"{title}\"", state =>
            HealthCheck.Of(state, steering.Fleet.Capabilities, isResponding: true) is var health && health.Status == status
            && state.Alerts is [var first, ..] && first.Title.StartsWith(title, StringComparison.Ordinal)
            && health.Reason.Contains(title, StringComparison.Ordinal) && health.Remedy.Contains(remedy, StringComparison.Ordinal));
}
