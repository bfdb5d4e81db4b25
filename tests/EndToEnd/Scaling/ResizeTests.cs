using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Install;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.EndToEnd.Scaling;

/// <summary>The real program adds and removes real servers under writes.</summary>
public sealed class ResizeTests
{
    private const string StaysEmpty = "cluster-allow-replica-migration no";

    [Theory]
    [InlineData(Engine.Valkey, true, "", Traits = ["Tier", "Slow"])]
    [InlineData(Engine.Redis8, false, StaysEmpty, Traits = ["Tier", "Soak"])]
    [InlineData(Engine.Valkey, true, StaysEmpty, Traits = ["Tier", "Soak"])]
    [InlineData(Engine.Redis8, true, "", Traits = ["Tier", "Soak"])]
    [Trait("Job", "Long")]
    public async Task Two_cycles_reuse_the_servers_and_clients_notice_nothing(Engine engine, bool hasReplicas, string setting)
    {
        await using var scene = await ScalingScene.StartAsync(engine, hasReplicas, [setting]);
        var copies = hasReplicas ? 2 : 1;

        for (var cycle = 0; cycle < 2; cycle++)
        {
            await scene.Console.ResizeAsync(4);
            await scene.ListsAsync(4 * copies, 4);
            Assert.Equal(copies - 1, (await scene.Cluster.A.NodesAsync()).Count(n => scene.Pool.Running.Exists(s => s.Id == n.PrimaryId)));
            await scene.Console.ResizeAsync(3);
        }

        await scene.AssertUnharmedAsync();
        Assert.Equal(copies, scene.Pool.Servers.Count);
        foreach (var founder in scene.Cluster.Servers.Take(3))
        {
            // No emptied server has become its replica.
            Assert.Equal(copies - 1, (await founder.InfoAsync("stats")).Number("sync_full"));
        }

        await scene.Console.ShowsAsync("/api/v1/audit?limit=200", "resize-step");
    }

    [Fact]
    [Trait("Tier", "Slow")]
    [Trait("Job", "Long")]
    public async Task A_primary_that_would_become_a_replica_is_not_drained()
    {
        await using var scene = await ScalingScene.StartAsync(Engine.Valkey, settings: ["user default on nopass ~* &* +@all -config|set"]);
        await scene.Console.ResizeAsync(4);

        await scene.Console.LimitAsync(3, 3);

        Assert.Contains("needs cluster-allow-replica-migration no", await scene.Console.FailureAsync(), StringComparison.Ordinal);
        await scene.ListsAsync(4, 4);
    }

    [Fact]
    [Trait("Tier", "Soak")]
    public async Task The_example_command_adds_and_removes_two_primaries()
    {
        var folder = Directory.CreateTempSubdirectory("shardconsole-servers-").FullName;
        Dictionary<string, string> environment = new()
        {
            ["SERVERS_DIR"] = folder,
            ["SERVERS_CONF"] = Path.Combine(folder, "server.conf"),
            ["SERVERS_PORTS"] = string.Join(' ', FreePorts.Take(6).Chunk(2).Select(pair => $"{pair[0]}@{pair[1]}")),
            ["SERVERS_PROGRAM"] = EnginePrograms.Require(Engine.Valkey),
        };
        File.WriteAllText(
            environment["SERVERS_CONF"], $"user {EngineServer.Admin} on >{EngineServer.AdminPassword} ~* &* +@all\nmaxmemory 1gb\n");
        var command = Path.Combine(Checkout.Root, "deploy", "scaling", "local-servers");
        await using var scene = await ScalingScene.StartAsync(
            Engine.Valkey, environment: environment, flags: ["--provision-command", command]);
        try
        {
            await scene.Console.ResizeAsync(5);
            await scene.ListsAsync(5, 5);
            await scene.Console.ResizeAsync(3);

            await scene.AssertUnharmedAsync();
            Assert.Empty(Directory.GetDirectories(folder));
        }
        finally
        {
            foreach (var file in Directory.GetFiles(folder, "pid", SearchOption.AllDirectories))
            {
                System.Diagnostics.Process.GetProcessById(int.Parse(File.ReadAllText(file), null)).Kill();
            }

            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact]
    [Trait("Tier", "Slow")]
    [Trait("Job", "Long")]
    public async Task A_kill_in_every_step_leaves_no_second_server_and_no_orphan()
    {
        await using var scene = await ScalingScene.StartAsync(Engine.Valkey);
        var (console, pool) = (scene.Console, scene.Pool);
        var (started, stopped) = (new TaskCompletionSource(), new TaskCompletionSource());
        var never = new TaskCompletionSource<string[]>().Task;

        // The first answer of each command is lost, after it has done its work.
        pool.OnStart = names => started.TrySetResult() ? never : Task.FromResult(names);
        pool.OnStop = async stop =>
        {
            await stop();
            await (stopped.TrySetResult() ? never : Task.CompletedTask);
        };
        async Task KillAfterAsync(Task step)
        {
            await step.WaitAsync(Eventually.Guard);
            await console.Process.KillAndStartAsync();
        }

        await console.LimitAsync(4, 4);
        await KillAfterAsync(started.Task);
        await KillAfterAsync(console.StepAsync("joining"));
        await KillAfterAsync(console.StepAsync("filling"));
        await console.DoneAsync();
        await scene.ListsAsync(4, 4);
        await console.LimitAsync(3, 3);
        await KillAfterAsync(console.StepAsync("draining"));
        await KillAfterAsync(console.StepAsync("removing"));
        await KillAfterAsync(stopped.Task);
        await console.DoneAsync();

        await scene.AssertUnharmedAsync();
        Assert.Single(pool.Servers);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Only_servers_that_were_added_or_handed_over_are_removed()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        await using var pool = new ServerPool(() => throw new InvalidOperationException("No server is needed."));
        var (handed, kept) = (await cluster.AddAsync(), await cluster.AddAsync());
        await cluster.SettleAsync();
        await EngineCluster.MigrateAsync(cluster.A, handed, SlotSet.Of(Enumerable.Range(0, 32)));
        await EngineCluster.MigrateAsync(cluster.A, kept, SlotSet.Of(Enumerable.Range(32, 32)));
        await using var console = await ScalingConsole.StartAsync(
            [], "--fleet", "redis", "--redis", cluster.A.Name, "--provision-command", pool.Command, "--handed-over", handed.Name);

        await console.ResizeAsync(3);

        await console.ShowsAsync("/api/v1/capacity", "No primary can be removed");
        Assert.Equal([handed.Name], pool.StopCalls);
        Assert.InRange((await kept.NodesAsync()).Single(node => node.IsSelf).Slots.Count, 32, 64);
    }

    [Theory]
    [InlineData(true, Traits = ["Tier", "Soak"])]
    [InlineData(false, Traits = ["Tier", "Soak"])]
    public async Task A_failover_of_the_added_shard_does_not_stop_its_resize(bool duringDrain)
    {
        await using var scene = await ScalingScene.StartAsync(Engine.Valkey, hasReplicas: true, [StaysEmpty]);
        await (duringDrain ? scene.Console.ResizeAsync(4) : Task.CompletedTask);

        // Slow copies keep the moves going while the roles change.
        var sources = duringDrain ? scene.Pool.Running : scene.Cluster.Servers;
        await Task.WhenAll(sources.Select(server => server.RunAsync("CONFIG SET rdb-key-save-delay 1000000")));
        await scene.Console.LimitAsync(duringDrain ? 3 : 4, duringDrain ? 3 : 4);
        await Eventually.TrueAsync("a job runs", async () =>
            (await Task.WhenAll(sources.Select(server => server.InfoAsync("persistence")))).Any(info => info["current_cow_peak"] != "0")
            || (await Task.WhenAll(sources.Select(server => server.JobsAsync()))).SelectMany(jobs => jobs).Any(job => !job.IsImport));
        var replica = (await scene.Cluster.A.NodesAsync()).Single(n => !n.IsPrimary && scene.Pool.Running.Exists(s => s.Id == n.Id));
        await scene.Pool.Running.Single(server => server.Id == replica.Id).RunAsync("CLUSTER FAILOVER");
        await Eventually.TrueAsync("the replica has taken over", async () =>
            (await scene.Cluster.A.NodesAsync()).Single(node => node.Id == replica.Id).IsPrimary);
        await Task.WhenAll(sources.Select(server => server.RunAsync("CONFIG SET rdb-key-save-delay 0")));
        await scene.Console.DoneAsync();

        await (duringDrain ? Task.CompletedTask : scene.Console.ResizeAsync(3));
        await scene.AssertUnharmedAsync();
    }

    [Fact]
    [Trait("Tier", "Soak")]
    public async Task A_departing_server_that_has_become_another_shards_primary_is_not_touched()
    {
        await using var scene = await ScalingScene.StartAsync(Engine.Valkey, hasReplicas: true, [StaysEmpty]);
        await scene.Console.ResizeAsync(4);
        var entry = (await scene.Cluster.A.NodesAsync()).Single(n => !n.IsPrimary && scene.Pool.Running.Exists(s => s.Id == n.Id));
        var (moved, primary) =
            (scene.Pool.Running.Single(server => server.Id == entry.Id), scene.Pool.Running.Single(s => s.Id != entry.Id));

        await primary.RunAsync("CONFIG SET rdb-key-save-delay 1000000");
        await scene.Console.LimitAsync(3, 3);
        await scene.Console.StepAsync("draining");
        await moved.RunAsync($"CLUSTER REPLICATE {scene.Cluster.B.Id}");
        await EngineCluster.SyncAsync(scene.Cluster.B, moved);
        await moved.RunAsync("CLUSTER FAILOVER");
        await Eventually.TrueAsync("it has taken over", async () => (await moved.NodesAsync()).Single(node => node.IsSelf).Slots.Count > 0);
        await primary.RunAsync("CONFIG SET rdb-key-save-delay 0");

        Assert.Contains(moved.Name, await scene.Console.FailureAsync(), StringComparison.Ordinal);
        await scene.Writer.AssertNothingLostAsync();
        Assert.DoesNotContain(moved.Name, scene.Pool.StopCalls);
        Assert.Equal(moved.Id, (await moved.RunAsync("CLUSTER MYID")).Text);
    }

    [Theory]
    [InlineData(Engine.Valkey, Traits = ["Tier", "Soak"])]
    [InlineData(Engine.Redis8, Traits = ["Tier", "Soak"])]
    public async Task A_removed_server_stays_out_although_a_member_missed_its_removal_and_it_returns_with_an_old_file(Engine engine)
    {
        await using var scene = await ScalingScene.StartAsync(engine, hasReplicas: true, ["cluster-node-timeout 5000", StaysEmpty]);
        await scene.Console.ResizeAsync(4);
        var (absent, former) = (scene.Cluster.Servers[^1], scene.Pool.Running[^1]);
        var file = (await former.RunAsync("CLUSTER NODES")).Text!.TrimEnd().Split('\n');

        await scene.Console.LimitAsync(3, 3);
        await scene.Console.StepAsync("removing");
        await absent.KillAsync();
        await scene.Console.DoneAsync();
        await absent.StartAsync();
        former.WriteNodesFile([.. file, "vars currentEpoch 0 lastVoteEpoch 0"]);
        await former.StartAsync();

        // Servers ban a forgotten id for a minute. The member's uptime is the clock.
        await Eventually.TrueAsync("the ban has ended", async () => (await absent.InfoAsync("server")).Number("uptime_in_seconds") > 75);
        await scene.ListsAsync(6, 3);
        await former.KillAsync();
        await scene.AssertUnharmedAsync();
    }
}
