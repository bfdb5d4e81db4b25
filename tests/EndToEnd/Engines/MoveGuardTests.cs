using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>The checks before and after a job, on real servers.</summary>
[Trait("Tier", "Slow")]
public sealed class MoveGuardTests
{
    [Theory]
    [InlineData(Engine.Valkey, false)]
    [InlineData(Engine.Valkey, true)]
    [InlineData(Engine.Redis8, false)]
    public async Task A_mark_on_one_node_is_named_and_nothing_starts(Engine engine, bool onReplica)
    {
        await using var scene = await Scene.StartAsync(engine);
        var cluster = scene.Cluster;
        var marked = onReplica ? await cluster.AddReplicaAsync(cluster.C) : cluster.C;
        await cluster.C.RunAsync($"CLUSTER SETSLOT 99 IMPORTING {cluster.A.Id}");
        if (onReplica)
        {
            // Valkey replicates the mark, and a replica that is cut off misses its removal.
            await EngineCluster.SyncAsync(cluster.C, marked);
            await cluster.C.RunAsync("ACL SETUSER default -psync -sync");
            await cluster.C.RunAsync("CLIENT KILL TYPE replica");
            await cluster.C.RunAsync("CLUSTER SETSLOT 99 STABLE");
        }

        var move = await scene.Steering.MoveAsync(0, cluster.B);

        await scene.Steering.WaitsAsync(move, $"{marked.Name}: Slot 99 is marked as importing");
        Assert.Empty(await cluster.B.JobsAsync());
        Assert.Contains(scene.Steering.State.Alerts, alert => alert.Title == $"A slot is open on {marked.Name}");
        if (!onReplica)
        {
            await cluster.C.RunAsync("CLUSTER SETSLOT 99 STABLE");
            await scene.Steering.DoneAsync(move);
        }
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_target_near_maxmemory_is_refused_and_evicts_nothing(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine, ["maxmemory-policy allkeys-lru"], async c =>
        {
            // One big key hides behind small ones, where a sample of the slot would miss it.
            await c.FillAsync([3], 1, 6_000_000);
            await c.FillAsync([4], 300);
            await c.FillAsync([6000], 200, 1000);
            await c.B.RunAsync($"CONFIG SET maxmemory {(await c.B.InfoAsync()).UsedMemory + 5_000_000}");
        });
        var (steering, cluster) = (scene.Steering, scene.Cluster);

        var reason = await steering.AbortedAsync(await steering.MoveAsync(0, cluster.B));
        await steering.DoneAsync(await steering.MoveAsync(100, cluster.B));

        Assert.Matches($"{cluster.B.Name} has .* free below 90 % of its maxmemory", reason);
        Assert.Equal(0, (await cluster.B.InfoAsync()).Number("evicted_keys"));
        await scene.AssertOwnerAsync(cluster.A);
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task No_move_starts_while_the_targets_replica_is_stalled(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine, prepare: c => c.AddReplicaAsync(c.B));
        var (cluster, replica) = (scene.Cluster, scene.Cluster.Servers[3]);
        replica.Stall();

        var move = await scene.Steering.MoveAsync(0, cluster.B);
        await scene.Steering.WaitsAsync(move, replica.Name);
        Assert.Empty(await cluster.B.JobsAsync());

        // It answers again, but cannot replicate.
        await cluster.B.RunAsync("ACL SETUSER default -psync -sync");
        await cluster.B.RunAsync("CLIENT KILL TYPE replica");
        replica.Resume();
        await scene.Steering.WaitsAsync(move, $"replica {replica.Name} is not linked");
        Assert.Empty(await cluster.B.JobsAsync());

        // SYNC stays forbidden. A replica falls back to it when PSYNC is refused, and then never learns its primary's offset.
        await cluster.B.RunAsync("ACL SETUSER default +psync");
        await scene.Steering.DoneAsync(move);
        Assert.Equal("5", (await replica.RunAsync("CLUSTER COUNTKEYSINSLOT 15")).Text);
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task The_last_slots_stay_unless_the_primary_is_being_emptied(Engine engine)
    {
        await using var cluster = await EngineCluster.StartAsync(engine, ownerOf: slot => slot < 16 ? 0 : slot < 8192 ? 1 : 2);
        await cluster.FillAsync([0, 15]);
        await using var steering = await Steering.StartAsync(cluster);

        var reason = await steering.AbortedAsync(await steering.MoveAsync(0, cluster.B));
        await steering.Fleet.ChangeMemberAsync(steering.Node(cluster.A).Id, MemberChange.Retire, "test", "", default);
        await steering.DoneAsync(await steering.MoveAsync(0, cluster.B));

        Assert.Contains($"last slots of {cluster.A.Name}", reason, StringComparison.Ordinal);
        var state = await steering.UntilAsync(
            "the shard is empty", state => state.Map.Owners.Distinct().Count() == 2 && state.Alerts is []);
        Assert.Equal([steering.Node(cluster.A).Id], state.Draining);
        await cluster.AssertKeysAsync();
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_move_to_a_node_that_has_just_joined_waits_until_all_agree(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine);
        var joined = await scene.Cluster.AddAsync();

        var done = await scene.Steering.DoneAsync(await scene.Steering.MoveAsync(0, joined));

        Assert.Equal(1, done.Attempt);
        await scene.AssertOwnerAsync(joined);
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task No_job_starts_beside_a_fork_or_another_tools_job(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine, prepare: c => c.FillAsync([12000]));
        var cluster = scene.Cluster;
        await cluster.RunOnAllAsync("CONFIG SET rdb-key-save-delay 60000000");
        await cluster.A.RunAsync("BGSAVE");
        var move = await scene.Steering.MoveAsync(0, cluster.B);
        await scene.Steering.WaitsAsync(move, $"{cluster.A.Name} is running a fork");

        await EngineCluster.MigrateAsync(cluster.C, cluster.B, SlotSet.Parse("12000"), wait: false);

        await scene.Steering.WaitsAsync(move, "another tool's migration of slots 12000");
        Assert.Empty(await cluster.A.JobsAsync());
    }

    [Fact]
    public async Task A_Valkey_source_with_io_threads_needs_consent_and_then_loses_no_key()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, ["io-threads 3"], c => c.FillAsync([0], 5, 500));
        var (steering, cluster) = (scene.Steering, scene.Cluster);
        Assert.Contains(steering.State.Alerts, alert => alert.Detail.Contains("I/O threads are on", StringComparison.Ordinal));
        Assert.Contains(
            "--allow-io-threads", await steering.AbortedAsync(await steering.MoveAsync(0, cluster.B)), StringComparison.Ordinal);

        (steering.Options.AllowIoThreads, steering.Options.MoveDeadlineSeconds) = (true, 10);
        await steering.StartAsync();
        await using (new SlotTraffic(cluster, new Dictionary<int, int> { [0] = 64 }, valueBytes: 500))
        {
            // The engine's fault is a race: either end is right, as long as the attempts are bounded.
            var ended = await steering.UntilAsync(await steering.MoveAsync(0, cluster.B), "it has ended", m => m.Phase.IsEnded());
            Assert.InRange(ended.Attempt, 1, 3);
        }

        await cluster.AssertKeysAsync();
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_job_that_keeps_failing_stops_after_three_attempts_with_the_servers_messages(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine);
        var cluster = scene.Cluster;

        // Valkey's target refuses the writes, and hides why; Redis's target cannot reach the source.
        await (engine == Engine.Valkey ? cluster.B.RunAsync("ACL SETUSER default -@write -acl|log")
            : cluster.A.RunAsync($"CONFIG SET cluster-announce-port {FreePorts.Take(1)[0]}"));
        await Eventually.TrueAsync("the target knows the source's port", async () =>
            (await cluster.B.NodesAsync()).Any(n => n.Port == cluster.A.Port) == (engine == Engine.Valkey));

        var reason = await scene.Steering.AbortedAsync(await scene.Steering.MoveAsync(0, cluster.B));

        Assert.Matches($"^Failed 3 times. .*{cluster.B.Name}: ", reason);
        Assert.DoesNotContain(await cluster.B.JobsAsync(), job => job.IsLive);
        await scene.AssertOwnerAsync(cluster.A);
    }
}
