using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>Topology and load of real servers.</summary>
[Trait("Tier", "Slow")]
public sealed class WatchTests
{
    private static readonly string[] Harmless =
    [
        "ping", "auth", "quit", "info", "config|get", "memory|usage", "hotkeys|get", "hotkeys|start", "cluster|info", "cluster|nodes",
        "cluster|slot-stats", "cluster|countkeysinslot", "cluster|getkeysinslot", "cluster|getslotmigrations", "cluster|migration",
        "config|resetstat", "acl|list", "slowlog|get", "commandlog|get", "object|idletime", "object|freq",
    ];

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    [InlineData(Engine.Redis7)]
    public async Task Watching_sends_no_command_that_changes_the_cluster(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine, prepare: c => c.RunOnAllAsync("CONFIG RESETSTAT"), configure: o =>
            o.AllowMoves = false);
        var (steering, cluster) = (scene.Steering, scene.Cluster);

        var refused = await steering.TryMoveAsync(0, steering.ShardOf(cluster.B));
        var first = (await steering.ReportsAsync(cluster.A, 2))[^1].Segments[0];

        Assert.Equal((FleetRefusal.Unsupported, steering.State.AdviceOnly), (refused.Refusal, refused.Detail));
        Assert.Contains(engine == Engine.Redis7 ? "no atomic slot migration" : "--allow-moves", refused.Detail, StringComparison.Ordinal);
        Assert.Equal(engine == Engine.Redis7, steering.State.LoadEstimated is not null);
        Assert.Equal((new SegmentId(0), 15L), (first.Segment, first.Keys));
        Assert.InRange(first.DataBytes, 15 * 20, 15 * 200);
        Assert.All(steering.Get<LoadIntake>().Live!.Now(LoadMetric.Reads), reads => Assert.True(float.IsNaN(reads)));
        var used = (await cluster.A.RunAsync("INFO commandstats")).Text!.Split('\n').Where(line =>
            line.StartsWith("cmdstat_", StringComparison.Ordinal));
        Assert.Equal([], used.Select(line => line[8..line.IndexOf(':', StringComparison.Ordinal)]).Except(Harmless));
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task Scattered_slots_are_charged_to_their_owners_and_move_together(Engine engine)
    {
        await using var cluster = await EngineCluster.StartAsync(engine, ownerOf: slot => slot % 3);
        await cluster.FillAsync([3, 6, 9]);
        await using var steering = await Steering.StartAsync(cluster);
        var state = steering.State;
        Assert.All(Enumerable.Range(0, Slot.Count), slot =>
            Assert.Equal(steering.ShardOf(cluster.Servers[slot % 3]), state.Map.OwnerOf(state.Layout.SegmentOf(slot))));

        await using (new SlotTraffic(cluster, new Dictionary<int, int> { [300] = 20, [301] = 1 }))
        {
            var reports = await steering.ReportsAsync(cluster.A, 4);
            var busiest = reports.SelectMany(r => r.Segments).MaxBy(s => s.CpuMicros)!;
            Assert.Equal(state.Layout.SegmentOf(300), busiest.Segment);
            Assert.All(reports, r => Assert.True(r.Segments.Sum(s => s.CpuMicros) <= 1 + (r.Status.Use.CpuMillicores * r.BucketMs)));
        }

        await steering.DoneAsync(await steering.MoveAsync(3, cluster.C));
        Assert.Equal((cluster.C, cluster.B), (await cluster.OwnerOfAsync(3), await cluster.OwnerOfAsync(4)));
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_reset_a_failover_and_a_restart_are_gaps(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine, prepare: c => c.AddReplicaAsync(c.A));
        var (steering, cluster, replica) = (scene.Steering, scene.Cluster, scene.Cluster.Servers[3]);
        var (shard, node) = (steering.ShardOf(cluster.A), steering.Node(cluster.A).Id);
        Func<Task>[] events =
        [
            () => cluster.A.RunAsync("CONFIG RESETSTAT"),
            () => cluster.FailOverAsync(replica, cluster.A),
            async () =>
            {
                await cluster.A.KillAsync();
                await cluster.A.StartAsync(onNewPort: true);
            },
        ];

        foreach (var happen in events)
        {
            var before = (await steering.ReportsAsync(cluster.A, 2))[^1];
            await happen();
            await steering.ReportsAsync(cluster.A, 2);
            var since = steering.Reports.Where(r => r.Node == node && r.Sequence >= before.Sequence).ToList();
            Assert.Contains(since.Zip(since.Skip(1)), pair => pair.First.BucketUnixMs + pair.First.BucketMs < pair.Second.BucketUnixMs);
        }

        Assert.All(steering.Reports.SelectMany(r => r.Segments), s => Assert.True(s is { CpuMicros: >= 0, BytesIn: >= 0, BytesOut: >= 0 }));
        Assert.Equal(
            (shard, node, cluster.A.Name), (steering.ShardOf(replica), steering.Node(cluster.A).Id, steering.Node(cluster.A).Member.Name));
        Assert.Equal(steering.Node(replica).Id, steering.State.LeaderOf(shard));
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task A_shard_whose_last_slot_another_tool_takes_leaves_the_map(Engine engine)
    {
        await using var cluster = await EngineCluster.StartAsync(engine, ownerOf: slot => slot == 7 ? 2 : slot < 8192 ? 0 : 1);
        await using var steering = await Steering.StartAsync(cluster);
        Assert.Equal(SlotSet.Parse("7"), steering.State.Layout.SlotsOf(steering.State.Layout.SegmentOf(7)));

        await EngineCluster.MigrateAsync(cluster.C, cluster.A, SlotSet.Parse("7"));

        var state = await steering.UntilAsync("the shard has left", state => state.Map.Shards.Length == 2);
        Assert.All(state.Map.Owners, owner => Assert.NotNull(state.Map.Find(owner)));
        await steering.UntilAsync("the former primary has synced", later => later.Alerts.Count == 0);
    }

    [Fact]
    public async Task A_cluster_that_stops_answering_is_an_alert_even_across_a_restart()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey);
        var (steering, cluster, id) = (scene.Steering, scene.Cluster, scene.Steering.State.ClusterId);
        static bool IsAlerted(FleetState state) => state.Alerts is [{ Title: "The cluster does not respond" }];

        await Task.WhenAll(cluster.Servers.Select(s => s.KillAsync()));
        await steering.UntilAsync("the alert is raised", IsAlerted);
        await steering.StartAsync();
        await steering.UntilAsync("the alert is raised again", IsAlerted);

        // The seed stays down: the others are known from the database.
        await cluster.B.StartAsync();
        var state = await steering.UntilAsync("a node is back", state => state.Nodes.Any(n => n.Health == NodeHealth.Alive));
        Assert.Equal(id, state.ClusterId);
    }

    [Fact]
    public async Task A_server_whose_primaries_form_a_loop_gets_no_command_that_would_hang_it()
    {
        var (own, other) = (new string('a', 40), new string('b', 40));
        await using var server = new EngineServer(Engine.Redis8);
        server.WriteNodesFile(
            $"{own} :0@0,,shard-id={own} myself,slave {other} 0 0 0 connected",
            $"{other} :0@0,,shard-id={own} slave,noaddr {own} 0 0 0 disconnected");
        await server.StartAsync();
        var access = new RedisAccess(new RedisOptions { Seeds = server.Name }, TimeSpan.FromSeconds(30), TimeProvider.System);
        using var reader = new NodeReader(new("127.0.0.1", server.Port), access, TimeProvider.System);

        Assert.Null(await reader.PollAsync(PollDepth.Load | PollDepth.Jobs | PollDepth.Rights, default));

        Assert.Contains("replicas of each other", reader.Error!.Message, StringComparison.Ordinal);
        Assert.Equal("PONG", (await server.RunAsync("PING")).Text);
    }

    [Fact]
    public async Task Mixed_engines_get_advice()
    {
        await using var scene = await Scene.StartAsync(Engine.Redis8, prepare: c => c.AddAsync(other: Engine.Redis7));

        var state = await scene.Steering.UntilAsync("plans are advice", state => state.AdviceOnly is not null);

        Assert.StartsWith($"{scene.Cluster.Servers[3].Name} runs Redis 7", state.AdviceOnly, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Hot_keys_come_from_the_servers_that_track_them()
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Redis8);
        await using var traffic = new SlotTraffic(cluster, new Dictionary<int, int> { [300] = 30, [900] = 3 });
        await using var steering = await Steering.StartAsync(cluster, o => o.AllowMoves = false);

        var hottest = (await steering.UntilAsync("a hot key is known", state => state.HotKeys?.Count > 0)).HotKeys![0];

        Assert.Equal((SlotTraffic.Counter(300), 300, cluster.A.Name), (hottest.Key, hottest.Slot, hottest.Node));
        Assert.InRange(hottest.ShareOfNode, 0.3, 1);
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis7)]
    public async Task A_monitor_window_is_bounded_and_keeps_keys_but_no_values(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine);
        var (steering, cluster) = (scene.Steering, scene.Cluster);
        await using var traffic = new SlotTraffic(cluster, new Dictionary<int, int> { [300] = 2 }, valueBytes: 5000);
        await steering.ReportsAsync(cluster.A, 2);
        var limits = new MonitorLimits(3, 100_000);

        var cost = steering.Fleet.Estimate(limits).Single(c => c.Node == cluster.A.Name);
        var result = (await steering.Fleet.CaptureAsync(limits, default))!.Single(r => r.Node == cluster.A.Name);
        var reports = await steering.ReportsAsync(cluster.A, 2);

        Assert.True(cost.CpuMost > cost.CpuLeast && cost.CpuLeast > cost.CpuNow, $"{cost}");
        Assert.Equal((null, true, true), (result.Error, result.Bytes <= limits.MaxBytes, result.Requests is > 0 and <= 20));
        Assert.Equal([EngineCluster.Key(300)], steering.Reports.SelectMany(r => r.Samples).Select(s => s.Key).Distinct());
        Assert.Equal(steering.State.Layout.SegmentOf(300), reports.SelectMany(r => r.Segments).MaxBy(s => s.CpuMicros)!.Segment);
        await Eventually.TrueAsync("the monitor has disconnected", async () =>
            !(await cluster.A.RunAsync("CLIENT LIST")).Text!.Contains("cmd=monitor", StringComparison.Ordinal));
    }
}
