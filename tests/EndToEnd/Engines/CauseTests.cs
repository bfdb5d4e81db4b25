using System.Text.Json;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>What real servers' CPU is put down to.</summary>
[Trait("Tier", "Slow")]
public sealed class CauseTests
{
    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_tenant_without_pipelining_outweighs_one_with_three_times_its_requests(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine, configure: options => options.PollMs = 500);
        await using var tenants = new Requests(
            scene.Cluster.A, [(4, $"GET {EngineCluster.Key(0)}", 16), (20, $"GET {EngineCluster.Key(1)}", 1)]);
        double? Pipelined() => scene.Steering.Explain(scene.Cluster.A).Causes.FirstOrDefault(cause => cause.Slot == 0)?.Share;

        await CauseAsync(scene, scene.Cluster.A, cause => cause is { Slot: 1, Measured: false } && cause.Share > 1.2 * Pipelined());
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis7)]
    public async Task A_command_without_a_key_is_named_and_charged_to_no_slot(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine);
        scene.Steering.Settings = scene.Steering.Settings with { Servers = [new("*") { CpuMillicores = 20 }] };
        await using var topology = new Requests(scene.Cluster.A, 14, "CLUSTER NODES");
        await using var tenant = new Requests(scene.Cluster.A, 2, $"GET {EngineCluster.Key(1)}");

        await CauseAsync(scene, scene.Cluster.A, cause => cause is { Kind: CauseKind.Keyless, Command: "cluster|nodes", Share: > 0.5 });

        await scene.Steering.UntilAsync("an alert names it", state => state.Alerts.Any(alert => alert.Detail.Contains("CLUSTER NODES")));
        var reports = await scene.Steering.ReportsAsync(scene.Cluster.A, 2);
        Assert.True(2 * reports.Sum(r => r.Segments.Sum(s => s.CpuMicros)) < reports.Sum(r => r.Status.Use.CpuMillicores * r.BucketMs));
    }

    [Fact]
    public async Task A_replicas_reads_are_told_from_its_replication()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, prepare: cluster => cluster.AddReplicaAsync(cluster.A));
        var replica = scene.Cluster.Servers[3];
        await using var writes = new Requests(scene.Cluster.A, 10, $"SET {EngineCluster.Key(0)} value");
        await CauseAsync(scene, replica, cause => cause.Kind == CauseKind.Replication);

        await using var reads = new Requests(replica, 60, $"GET {EngineCluster.Key(1)}");

        await CauseAsync(scene, replica, cause => cause is { Kind: CauseKind.Tenant, Slot: 1 });
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis7)]
    public async Task A_big_key_is_named_with_its_size_and_command_and_no_value(Engine engine)
    {
        const string Fill = "for i = 1, 30000 do redis.call('HSET', KEYS[1], i, 'secret' .. string.rep('v', 80)) end";
        var key = EngineCluster.Key(300, 99);
        await using var scene = await Scene.StartAsync(engine, ["slowlog-log-slower-than 1000"], async cluster =>
        {
            await cluster.FillAsync([300], keysPerSlot: 90);
            await cluster.A.TryAsync("EVAL", Fill, "1", key);
        });
        await using var reads = new Requests(scene.Cluster.A, 0.05, $"HVALS {key}");

        await CauseAsync(scene, scene.Cluster.A, cause =>
            cause is { Kind: CauseKind.BigKey, Command: "hvals", Bytes: > 2_000_000, LongestMs: > 0 } && cause.Name == key);

        await Eventually.TrueAsync("its slot has its size", () =>
            Task.FromResult(scene.Steering.Get<KeyGroupCache>().Report().Largest is [{ Slot: 300, Bytes: > 2_000_000 }, ..]));
        var explained = scene.Steering.Explain(scene.Cluster.A);
        Assert.NotNull(explained.RoundTrip);
        Assert.DoesNotContain("secret", JsonSerializer.Serialize(explained), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("allkeys-lru")]
    [InlineData("allkeys-lfu")]
    public async Task A_key_that_turns_hot_is_named_without_MONITOR(string policy)
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, [$"maxmemory-policy {policy}"], c => c.A.RunAsync("SET 06S value"));
        await scene.Steering.ReportsAsync(scene.Cluster.A, 2);

        await using var reads = new Requests(scene.Cluster.A, 20, "GET 06S");

        await CauseAsync(scene, scene.Cluster.A, cause => cause is { Kind: CauseKind.HotKey, Name: "06S" });
        Assert.DoesNotContain("monitor", (await scene.Cluster.A.InfoAsync()).Commands);
    }

    [Fact]
    public async Task Under_a_policy_that_ignores_reads_the_search_for_hot_keys_is_off()
    {
        await using var scene = await Scene.StartAsync(Engine.Redis8, ["maxmemory-policy allkeys-lrm"]);

        await scene.Steering.ReportsAsync(scene.Cluster.A, 3);

        Assert.Contains("LRM", scene.Steering.Node(scene.Cluster.A).Account!.NoHotKeys, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_that_grows_among_small_ones_is_found_and_counted_once()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, prepare: cluster => cluster.FillAsync([300], keysPerSlot: 100));
        var (steering, key) = (scene.Steering, EngineCluster.Key(300, 999));
        await using var writes = new Requests(scene.Cluster.A, 1, $"XADD {key} * field {new string('v', 20_000)}");

        await steering.UntilAsync(
            "the key is named",
            _ => steering.Explain(scene.Cluster.A).Memory is { Causes: [{ BytesPerSecond: > 0 } first, ..] } memory
                && first.Name == key && steering.Get<KeyGroupCache>().Report().Largest.Sum(slot => slot.Bytes) < memory.UsedBytes,
            () => JsonSerializer.Serialize(steering.Explain(scene.Cluster.A).Memory));
    }

    [Fact]
    public async Task Without_the_right_a_hot_key_is_not_put_down_to_its_neighbours_and_a_window_names_it()
    {
        // "06S" is in slot 0, beside keys of another prefix.
        var keys = Enumerable.Range(0, 200_000).Select(n => $"cart:{n}").Where(key => Shared.Cluster.KeyName.Of(
            System.Text.Encoding.ASCII.GetBytes(key)).Slot is > 15 and < 80 or 0).ToList();
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey, ["user default on nopass ~* +@all -object"]);
        using var connection = await cluster.A.ConnectAsync();
        foreach (var key in keys.Append("06S"))
        {
            await connection.ExecuteAsync("SET", key, "value");
        }

        await using var steering = await Steering.StartAsync(cluster);
        await using var reads = new Requests(cluster.A, 30, "GET 06S");

        await CauseAsync(steering, cluster.A, cause => cause is { Kind: CauseKind.HotKey, Slot: 0, Name: null });
        await steering.UntilAsync(
            "no prefix has its load", _ => steering.Get<KeyGroupCache>().Report().Groups is [{ Name: "cart:", ShareOfLoad: double.NaN }]);
        await steering.UntilAsync("the right is named", _ => steering.Explain(cluster.A).Unknown.Any(t => t.Contains("+object|idletime")));

        await steering.Fleet.CaptureAsync(new MonitorLimits(2, 50_000), default);
        await CauseAsync(steering, cluster.A, cause => cause is { Kind: CauseKind.HotKey, Name: "06S" });
    }

    [Fact]
    public async Task Without_slot_statistics_no_tenant_is_named_before_a_window()
    {
        await using var scene = await Scene.StartAsync(Engine.Redis7, prepare: cluster => cluster.FillAsync([500], keysPerSlot: 200));
        await using var reads = new Requests(scene.Cluster.A, 40, $"GET {EngineCluster.Key(1)}");
        await CauseAsync(scene, scene.Cluster.A, cause => cause.Kind == CauseKind.Unknown);

        scene.Steering.Settings = scene.Steering.Settings with { MonitorEveryMinutes = 5 };

        await CauseAsync(scene, scene.Cluster.A, cause => cause is { Slot: 1, Measured: false });
        Assert.Equal(LoadSplit.Sample, scene.Steering.Explain(scene.Cluster.A).Split);
    }

    // Alone, because a starved machine withholds more CPU than the quota does.
    [Fact(DisableParallelization = true)]
    public async Task A_server_that_is_held_like_one_under_a_quota_is_limited_there_even_after_a_restart()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey);
        var (steering, server) = (scene.Steering, scene.Cluster.A);

        // Behind longer searches, a slow machine answers too few probes to judge.
        await server.TryAsync("EVAL", "for i = 1, 5000 do redis.call('RPUSH', KEYS[1], i) end", "1", EngineCluster.Key(2));
        static bool IsLimited(FleetState state) => state.Nodes.Any(node => node.Account?.Limits.Cpu == LimitSource.Measured);
        await using (new Requests(server, 200, $"LPOS {EngineCluster.Key(2)} missing", depth: 4))
        {
            using var throttle = new Throttle(server, millicores: 40);

            var state = steering.State;
            await Eventually.TrueAsync("the limit is found", () => Task.FromResult(IsLimited(state = steering.State)));

            Assert.Contains(state.Alerts, alert => alert is { Impact: Impact.Degraded } && alert.Title == $"CPU limit on {server.Name}");
        }

        await steering.StartAsync();
        await steering.UntilAsync("the limit is remembered", IsLimited);
        Assert.Equal(CauseKind.CpuLimit, steering.Explain(server).Causes[0].Kind);
        Assert.InRange(steering.Node(server).Member.Capacity.CpuMillicores, 20, 150);
    }

    private static Task CauseAsync(Scene scene, EngineServer server, Func<HeatCause, bool> isExpected) =>
        CauseAsync(scene.Steering, server, isExpected);

    private static Task<FleetState> CauseAsync(Steering steering, EngineServer server, Func<HeatCause, bool> isExpected) =>
        steering.UntilAsync(
            "the first cause is the expected one", _ => steering.Explain(server).Causes is [var first, ..] && isExpected(first),
            () => string.Join('\n', steering.Explain(server).Causes));
}
