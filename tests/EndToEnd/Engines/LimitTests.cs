using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Sharding.Health.Core;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Scaling;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>Limits, hosts and zones of real servers.</summary>
[Trait("Tier", "Slow")]
public sealed class LimitTests
{
    [Fact]
    public async Task A_stated_memory_limit_ends_the_doctors_warning_and_guards_a_move()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, ["maxmemory 0"], cluster => cluster.FillAsync([2], 100, 100_000));
        var steering = scene.Steering;
        async Task<int> RisksAsync() =>
            (await steering.Fleet.DiagnoseAsync(default)).Sum(node => node.Findings.Count(finding => finding.Level == FindingLevel.Risk));
        Assert.Equal(3, await RisksAsync());

        steering.Settings = steering.Settings with { Servers = [new(scene.Cluster.B.Name) { MemoryBytes = 10_000_000 }] };

        Assert.Equal(2, await RisksAsync());
        Assert.Contains(
            "of its memory limit", await steering.AbortedAsync(await steering.MoveAsync(0, scene.Cluster.B)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_fragmented_server_takes_no_slots_that_its_container_has_no_room_for()
    {
        const string Fragment = "for i = 1, 60000 do redis.call('SET', KEYS[1] .. i, string.rep('x', 900)) end "
            + "for i = 1, 60000 do if i % 4 > 0 then redis.call('DEL', KEYS[1] .. i) end end";
        await using var scene = await Scene.StartAsync(Engine.Valkey, ["maxmemory 0"], async cluster =>
        {
            await cluster.FillAsync([2], 100, 100_000);
            await cluster.B.TryAsync(["EVAL", Fragment, "1", "{c}"]);
        });
        var (steering, target) = (scene.Steering, scene.Cluster.B);
        steering.Settings = steering.Settings with { Servers = [new(target.Name) { MemoryBytes = 75_000_000 }] };
        await steering.UntilAsync(
            "the gaps are measured", state => state.Nodes.Any(n => n.Account?.Resident is { Bytes: > 60_000_000, Limit: 75_000_000 }));

        Assert.Contains("Turn on activedefrag", await steering.AbortedAsync(await steering.MoveAsync(0, target)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_memory_limit_no_policy_fills_a_server_further_and_there_is_no_scale_in()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey, ["maxmemory 0"]);
        var fourth = await cluster.AddAsync();
        await cluster.SettleAsync();
        await EngineCluster.MigrateAsync(cluster.C, fourth, Shared.Cluster.SlotSet.Of(Enumerable.Range(16_000, 384)));
        await cluster.SettleAsync();
        foreach (var slot in new[] { 0, 6000, 12_000, 16_000 })
        {
            await cluster.FillAsync([slot], 100, 100_000);
        }

        await using var pool = new ServerPool(() => new EngineServer(Engine.Valkey));
        await using var console = await ScalingConsole.StartAsync(
            new() { ["SHARDCONSOLE_Scaling__HandedOver"] = fourth.Name },
            ["--fleet", "redis", "--redis", cluster.A.Name, "--provision-command", pool.Command]);
        var rest = console.Rest;

        await console.LimitAsync(3, 3);
        await Eventually.TrueAsync("the scale-in is held", async () =>
            $"{(await rest.GetAsync("/api/v1/capacity")).GetProperty("noResize")}".Contains("no known memory limit"));
        var plan = (await rest.PostAsync("/api/v1/plans", new { segments = new[] { 0, 375 }, together = true })).Text("id");

        var summary = (await rest.GetAsync($"/api/v1/plans/{plan}")).GetProperty("summary");
        Assert.Contains("more than any server has held", $"{summary.GetProperty("warnings")[0]}", StringComparison.Ordinal);
        Assert.Contains("so a person must approve", summary.Text("policyVerdict"), StringComparison.Ordinal);

        await rest.PostAsync("/api/v1/configuration/apply", new { file = "servers:\n  - name: \"*\"\n    memoryBytes: 200000000\n" });
        await rest.PostAsync($"/api/v1/plans/{plan}/reject", new { reason = "test" });
        await console.DoneAsync();
    }

    [Fact]
    public async Task A_failover_that_gathers_the_primaries_in_a_zone_degrades_the_cluster_until_the_printed_command_has_run()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, prepare: async cluster =>
        {
            await cluster.AddReplicaAsync(cluster.B);
            await Task.WhenAll(cluster.Servers.Zip("abca", (server, zone) => server.RunAsync($"CONFIG SET availability-zone {zone}")));
        });
        var (steering, cluster) = (scene.Steering, scene.Cluster);
        ClusterHealth HealthOf(ControlPlane.Contracts.Fleet.FleetState state) => HealthCheck.Of(state, steering.Fleet.Capabilities, true);

        await cluster.FailOverAsync(cluster.Servers[3], cluster.B);
        await EngineCluster.FollowAsync(cluster.Servers[3], cluster.B);
        var repair = $"valkey-cli -h 127.0.0.1 -p {cluster.B.Port} CLUSTER FAILOVER";
        var health = HealthOf(
            await steering.UntilAsync("the repair is printed", state => HealthOf(state).Remedy.EndsWith(repair, StringComparison.Ordinal)));
        Assert.Equal(ClusterStatus.Degraded, health.Status);

        await cluster.B.RunAsync("CLUSTER FAILOVER");
        await steering.UntilAsync("the cluster is ok", state => HealthOf(state).Status == ClusterStatus.Ok);
    }

    [Fact]
    public async Task A_control_plane_that_was_paused_says_so_and_calls_no_server_down()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        Dictionary<string, string> environment = new() { ["SHARDCONSOLE_Redis__PollMs"] = "500" };
        await using var console = await ConsoleProcess.StartAsync(environment, "--fleet", "redis", "--redis", cluster.A.Name);
        using var rest = await RestClient.SignInAsync(console);
        await Eventually.TrueAsync("the cluster is ok", async () => (await rest.GetAsync("/api/v1/cluster")).Text("status") == "ok");

        await Eventually.TrueAsync("it says that it was late", async () =>
        {
            await console.PauseAsync(seconds: 8);
            var summary = await rest.GetAsync("/api/v1/cluster");
            Assert.Equal(("ok", 0), (summary.Text("status"), summary.GetProperty("nodesDown").GetInt32()));
            return $"{summary.GetProperty("alerts")}".Contains("The control plane is running late");
        });
    }
}
