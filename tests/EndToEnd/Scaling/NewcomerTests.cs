using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Scaling;

/// <summary>New servers that differ from the cluster's, or fail.</summary>
public sealed class NewcomerTests
{
    private const string App = "user app on >app-secret ~* +@read +@write";

    [Theory]
    [InlineData(Engine.Valkey, Traits = ["Tier", "Slow"])]
    [InlineData(Engine.Redis8, Traits = ["Tier", "Soak"])]
    [Trait("Job", "Long")]
    public async Task A_server_that_is_unlike_the_members_is_stopped_before_it_joins_and_a_person_decides_on_the_next(Engine engine)
    {
        await using var scene = await ScalingScene.StartAsync(engine, settings: [App, "maxmemory 100mb"], flags: ["--clock", "60"]);
        (string Command, string Reason)[] cases =
        [
            ("ACL DELUSER app", "lacks the ACL user app"), ("ACL SETUSER app -@write", "app has other rights"),
            ("CONFIG SET maxmemory 10mb", "has a memory limit of"), ("CONFIG SET maxmemory-policy allkeys-lru", "has maxmemory-policy"),
        ];
        var launches = 0;
        scene.Pool.OnLaunch = server => server.RunAsync(launches < cases.Length ? cases[launches++].Command : "PING");

        await scene.Console.LimitAsync(4, 4);
        foreach (var (_, reason) in cases)
        {
            Assert.Contains(reason, await scene.Console.FailureAsync(), StringComparison.Ordinal);
            await scene.Console.ProposedAsync("no policy will");
            Assert.Empty(scene.Pool.Running);
            Assert.Equal(3, (await scene.Cluster.A.NodesAsync()).Count);
            await scene.Console.RetryAsync();
        }

        await scene.Console.DoneAsync();
        await scene.ListsAsync(4, 4);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    [Trait("Job", "Long")]
    public async Task A_server_with_another_password_is_not_followed_by_more()
    {
        await using var scene = await ScalingScene.StartAsync(Engine.Valkey, flags: ["--clock", "600"]);
        scene.Pool.OnLaunch = server => server.RunAsync("CONFIG SET requirepass another");

        await scene.Console.LimitAsync(4, 4);
        await scene.Console.FailureAsync();
        await Eventually.TrueAsync("the next attempt is decided", async () => scene.Pool.Servers.Count > 1
            || (await scene.Console.Rest.GetAsync("/api/v1/capacity")).ToString().Contains("no policy will", StringComparison.Ordinal));

        Assert.Single(scene.Pool.Servers);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    [Trait("Job", "Long")]
    public async Task Users_that_cannot_be_listed_are_named_in_the_plan()
    {
        await using var scene = await ScalingScene.StartAsync(Engine.Valkey, settings: ["user default on nopass ~* &* +@all -acl|list"]);

        await scene.Console.ResizeAsync(4);

        Assert.Contains("Grant +acl|list", (await scene.Console.Rest.GetAsync("/api/v1/plans")).ToString(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Soak")]
    public async Task A_new_primary_that_dies_during_the_fill_leaves_an_alert_for_its_shard()
    {
        await using var scene = await ScalingScene.StartAsync(Engine.Valkey, hasReplicas: true, ["cluster-node-timeout 5000"]);
        await scene.Console.Rest.PatchAsync("/api/v1/limits", new { batchSegments = 32, maxConcurrentMoves = 1 });
        await scene.Console.LimitAsync(4, 4);
        await scene.ListsAsync(8, 4);
        var owners = (await scene.Cluster.A.NodesAsync()).Where(node => node.Slots.Count > 0).Select(node => node.Id).ToList();

        await scene.Pool.Running.Single(server => owners.Contains(server.Id)).KillAsync();

        await scene.Console.EndAsync();
        await Eventually.TrueAsync("the dead server is released", () => Task.FromResult(!scene.Pool.StopCalls.IsEmpty));
        Assert.Contains(
            $"{scene.Pool.Running.Single().Name} owns slots with 0 of 1 replicas",
            (await scene.Console.Rest.GetAsync("/api/v1/cluster")).ToString(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    [Trait("Job", "Long")]
    public async Task Members_that_announce_other_addresses_to_clients_are_joined_and_found()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        await using var pool = new ServerPool(() => new EngineServer(Engine.Valkey, "cluster-announce-client-ipv4 127.0.0.2"));
        await cluster.RunOnAllAsync("CONFIG SET cluster-announce-client-ipv4 127.0.0.2 cluster-announce-hostname localhost");
        await Eventually.TrueAsync("all have heard of it", async () => (await Task.WhenAll(cluster.Servers.Select(s => s.NodesAsync())))
            .All(nodes => nodes.All(node => node is { Ip: "127.0.0.2", Hostname: "localhost" })));
        await using var console = await ScalingConsole.StartAsync(
            new() { ["SHARDCONSOLE_Scaling__DeadlineSeconds"] = "90" }, "--fleet", "redis", "--redis", cluster.A.Name,
            "--redis-map", "127.0.0.2=127.0.0.1", "--provision-command", pool.Command, "--handed-over", $"{cluster.C.Name},127.0.0.1:1");

        await console.LimitAsync(4, 4);
        await console.StepAsync("filling");

        Assert.Equal(4, (await cluster.A.NodesAsync()).Count(node => !node.InHandshake));
        await console.AlertAsync("--handed-over names 127.0.0.1:1,");
    }
}
