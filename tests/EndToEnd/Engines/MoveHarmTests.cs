using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>Moves that would crash a server, evict or lose keys, or strand what the keys need, on real servers.</summary>
[Trait("Tier", "Slow")]
public sealed class MoveHarmTests
{
    private static readonly string[] Cache = ["maxmemory-policy allkeys-lru"];

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task No_job_starts_to_a_server_that_refuses_writes(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine, prepare: c => c.FillAsync([6000]));
        var (steering, target) = (scene.Steering, scene.Cluster.B);
        await target.FailSaveAsync();

        var move = await steering.MoveAsync(0, target);
        await steering.WaitsAsync(move, "MISCONF");

        // Before 8.12, Redis gets no slots at all with this setting.
        if (engine == Engine.Valkey)
        {
            await target.RunAsync("CONFIG SET min-replicas-to-write 1 stop-writes-on-bgsave-error no");
            await steering.WaitsAsync(move, "NOREPLICAS");
        }

        Assert.Empty(await target.JobsAsync());
        await target.RunAsync("CONFIG SET min-replicas-to-write 0 stop-writes-on-bgsave-error no");
        await steering.DoneAsync(move);
        await scene.AssertOwnerAsync(target);
    }

    [Theory]
    [InlineData(Engine.Valkey, 100_000, "free below 90 %")]
    [InlineData(Engine.Redis8, 100_000, "free below 90 %")]
    [InlineData(Engine.Valkey, SlotWeigher.MostAtOnce, "too many to weigh")]
    public async Task Large_fields_among_tiny_ones_are_not_missed(Engine engine, int tinyFields, string expected)
    {
        await using var scene = await Scene.StartAsync(engine, Cache, async c =>
        {
            await c.A.FillHashAsync(EngineCluster.Key(3), "tiny", tinyFields, 1);
            await c.A.FillHashAsync(EngineCluster.Key(3), "large", 12, 3_000_000);
            await c.FillAsync([6000], 500);
            await c.B.LimitMemoryAsync(30_000_000);
        });

        var reason = await scene.Steering.AbortedAsync(await scene.Steering.MoveAsync(0, scene.Cluster.B));

        Assert.Contains(expected, reason, StringComparison.Ordinal);
        Assert.Empty(await scene.Cluster.B.JobsAsync());
    }

    [Fact]
    public async Task A_hash_too_large_to_weigh_moves_by_the_size_that_Redis_tracks()
    {
        // The target has room for the hash, but not for all of the source's data.
        await using var scene = await Scene.StartAsync(Engine.Redis8, Cache, async c =>
        {
            await c.A.FillHashAsync(EngineCluster.Key(3), "tiny", SlotWeigher.MostAtOnce + 1, 1);
            await c.A.FillHashAsync(EngineCluster.Key(100), "large", 20, 3_000_000);
            await c.B.LimitMemoryAsync(50_000_000);
        });

        await scene.Steering.DoneAsync(await scene.Steering.MoveAsync(0, scene.Cluster.B));

        Assert.Equal($"{SlotWeigher.MostAtOnce + 1}", (await scene.Cluster.B.TryAsync("HLEN", EngineCluster.Key(3))).Text);
    }

    [Fact]
    public async Task A_target_that_evicts_during_a_move_ends_it_without_a_retry_and_raises_an_alert()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, Cache, c => c.FillAsync([6000], 500, 1000));
        var (move, target) = (await scene.CopyingAsync(), scene.Cluster.B);

        await target.TryAsync("CONFIG", "SET", "maxmemory", $"{(await target.InfoAsync()).UsedMemory - 200_000}");

        Assert.Equal(1, (await scene.Steering.UntilAsync(move, "it is aborted", m => m.Phase == MigrationPhase.Aborted)).Attempt);
        Assert.Contains(scene.Steering.State.Alerts, alert => alert.Title == $"{target.Name} evicted keys during the move of slots 0-15");
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_full_cache_takes_slots_only_within_the_share_that_it_may_evict(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine, Cache, async c =>
        {
            await c.FillAsync([3], 500, 1000);
            await c.FillAsync([100], 8000, 1000);
            await c.FillAsync([6000], 20_000, 1000);
            await c.B.LimitMemoryAsync(0);
        });
        var (steering, target) = (scene.Steering, scene.Cluster.B);
        Assert.Contains("--allow-eviction", await steering.AbortedAsync(await steering.MoveAsync(0, target)), StringComparison.Ordinal);
        Assert.Contains(await FindingsAsync(steering, target), f => f.Problem.Contains("--allow-eviction", StringComparison.Ordinal));

        steering.Options.AllowEvictionPercent = 10;
        await steering.StartAsync();
        await steering.UntilAsync("the cluster is known", state => state.Nodes.Count > 0);
        var tooLarge = await steering.AbortedAsync(await steering.MoveAsync(100, target));
        var done = await steering.DoneAsync(await steering.MoveAsync(0, target));

        Assert.Contains("would evict up to", tooLarge, StringComparison.Ordinal);
        Assert.InRange(done.EvictedKeys, 1, 2000);
        Assert.Empty(steering.State.Alerts);
    }

    [Theory]
    [InlineData(Engine.Valkey, "lacks")]
    [InlineData(Engine.Valkey, "has other code in")]
    [InlineData(Engine.Redis8, "has other code in")]
    public async Task A_function_library_that_differs_is_named(Engine engine, string problem)
    {
        static Task LoadAsync(EngineServer server, int result) => server.TryAsync(
            "FUNCTION", "LOAD", "REPLACE", $"#!lua name=cart\nredis.register_function('f', function() return {result} end)");
        await using var scene = await Scene.StartAsync(engine);
        var (steering, source, target) = (scene.Steering, scene.Cluster.A, scene.Cluster.B);
        await LoadAsync(source, 1);
        await (problem == "lacks" ? Task.CompletedTask : LoadAsync(target, 2));

        var reason = await steering.AbortedAsync(await steering.MoveAsync(0, target));

        Assert.StartsWith($"{target.Name} {problem} the function library cart of {source.Name}.", reason, StringComparison.Ordinal);
        Assert.Contains(new Finding(FindingLevel.Moves, reason), await FindingsAsync(steering, target));
        Assert.Contains(reason, steering.Fleet.Checks().Single(check => check.Id == "functions").Objections!);
        await LoadAsync(target, 1);
        await steering.DoneAsync(await steering.MoveAsync(0, target));
        Assert.Equal("1", (await target.RunAsync($"FCALL f 1 {EngineCluster.Key(0)}")).Text);
    }

    [Fact]
    public async Task A_move_to_a_primary_without_a_replica_needs_the_override_for_its_plan()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, prepare: c => c.AddReplicaAsync(c.A));
        var (steering, target) = (scene.Steering, scene.Cluster.B);

        var reason = await steering.AbortedAsync(await steering.MoveAsync(0, target));
        var done = await steering.DoneAsync(await steering.MoveAsync(0, target, acceptFewerCopies: true));

        Assert.StartsWith($"{target.Name} has 0 replicas, and {scene.Cluster.A.Name} has 1.", reason, StringComparison.Ordinal);
        Assert.EndsWith("All primaries name the target. It has no replica.", done.Log[^1].Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_handover_that_the_source_does_not_hear_of_loses_no_write_and_is_not_confirmed()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey);
        var source = scene.Cluster.A;
        await source.RunAsync("DEBUG DROP-CLUSTER-PACKET-FILTER -2");
        var move = await scene.Steering.MoveAsync(0, scene.Cluster.B);
        await Eventually.TrueAsync("the source has given up", async () => await source.JobsAsync() is [{ IsLive: false }]);

        using var client = await source.ConnectAsync();
        await client.SendAsync(RespConnection.Encode("SET", EngineCluster.Key(0), "1"));
        await source.RunAsync("DEBUG DROP-CLUSTER-PACKET-FILTER -1");
        await source.RunAsync($"DEBUG CLUSTERLINK KILL ALL {scene.Cluster.B.Id}");

        Assert.StartsWith("-MOVED", (await client.ReceiveAsync()).ToString(), StringComparison.Ordinal);
        var reason = await scene.Steering.AbortedAsync(move);
        Assert.Matches($"writes after the handover.* {scene.Cluster.A.Name}: failed \\(Unpaused", reason);
        Assert.Contains(scene.Steering.State.Alerts, alert => alert.Title == "Slots 0-15 moved, but a check failed");
    }

    [Fact]
    public async Task A_slot_whose_deletion_comes_near_the_node_timeout_stays()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, ["cluster-node-timeout 15000"], c =>
            c.A.RunAsync($"DEBUG POPULATE 2600000 {EngineCluster.Key(3)}"));
        await scene.Steering.UntilAsync("planners know", state => state.Stalls.GetValueOrDefault(new(0)) is { RisksFailover: true });

        var reason = await scene.Steering.AbortedAsync(await scene.Steering.MoveAsync(0, scene.Cluster.B));

        Assert.Contains("risks a failover with a cluster-node-timeout of 15 s", reason, StringComparison.Ordinal);
        Assert.Empty(await scene.Cluster.B.JobsAsync());
    }

    [Fact]
    public async Task Keys_that_expire_during_the_copy_are_not_missed()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey);
        var source = scene.Cluster.A;
        await source.RunAsync("DEBUG SET-ACTIVE-EXPIRE 0");
        await source.TryAsync("EVAL", "for i = 1, 500 do redis.call('SET', KEYS[1] .. i, 1, 'PX', 1) end", "1", EngineCluster.Key(3));
        await source.RunAsync("DEBUG SLOTMIGRATION PREVENT-PAUSE 1");
        var move = await scene.Steering.MoveAsync(0, scene.Cluster.B);
        await scene.Steering.UntilAsync(move, "it copies", m => m.Phase == MigrationPhase.Shadowing && m.TotalKeys > 500);

        await source.RunAsync("DEBUG SET-ACTIVE-EXPIRE 1");
        await Eventually.TrueAsync("the keys have expired", async () => (await source.RunAsync("CLUSTER COUNTKEYSINSLOT 3")).Text == "0");
        await source.RunAsync("DEBUG SLOTMIGRATION PREVENT-PAUSE 0");

        await scene.Steering.DoneAsync(move);
    }

    private static async Task<IReadOnlyList<Finding>> FindingsAsync(Steering steering, EngineServer server) =>
        (await steering.Fleet.DiagnoseAsync(default)).Single(node => node.Node == server.Name).Findings;
}
