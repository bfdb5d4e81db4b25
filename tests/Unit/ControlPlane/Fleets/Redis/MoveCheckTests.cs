using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

/// <summary>Two primaries, a and b, whose INFO is that of a healthy Valkey 9.0 with some fields replaced.</summary>
public sealed class MoveCheckTests
{
    private const string Healthy = "valkey_version:9.0.3 used_memory:1000000 maxmemory:0 evicted_keys:0 rdb_bgsave_in_progress:0 "
        + "master_repl_offset:0 maxmemory_policy:noeviction io_threads_active:0 aof_enabled:0 used_cpu_user:1 used_cpu_sys:1 "
        + "role:master run_id:1 total_commands_processed:1 cmdstat_get:calls=1,usec=1";

    private static readonly NodeSetup Usual = new(MigrationDialect.Export, SlotStats.Enabled) { IoThreads = 1, Databases = 1 };

    [Theory]
    [InlineData("", "", null)]
    [InlineData("valkey_version:9.1.0", "", "refused: 127.0.0.1:7002 runs Valkey 9.0.3")]
    [InlineData("", "valkey_version:9.1.0", null)]
    [InlineData("module:name=bf,ver=1 module:name=lua,ver=1", "", "refused: 127.0.0.1:7002 lacks the module bf")]
    [InlineData("module:name=lua,ver=1", "", null)]
    [InlineData("db3:keys=1,expires=0", "", "refused: 127.0.0.1:7002 has no database 3")]
    [InlineData("", "maxmemory:9000000 maxmemory_policy:allkeys-lru", "refused: 127.0.0.1:7002 has maxmemory-policy allkeys-lru")]
    [InlineData("aof_enabled:1", "", "refused: 127.0.0.1:7002 has no AOF")]
    [InlineData("", "maxmemory:1000000", "waits: 127.0.0.1:7002: Memory full")]
    [InlineData("maxmemory:1000000", "", null)]
    [InlineData("paused_actions:write paused_reason:client_pause", "", "waits: 127.0.0.1:7001: Writes paused")]
    [InlineData("", "used_memory:lots", "waits: 127.0.0.1:7002: Incomplete INFO")]
    public void A_pair_is_checked(string source, string target, string? expected)
    {
        var obstacle = Check(Poll(source, target, Usual));

        var outcome = obstacle is null ? "passes" : $"{(obstacle.IsFinal ? "refused" : "waits")}: {obstacle.Reason}";
        Assert.StartsWith(expected ?? "passes", outcome, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3, "I/O threads are on")]
    [InlineData(null, "io-threads cannot be checked")]
    public void Idle_io_threads_of_Valkey_9_0_are_found_in_its_settings(int? setting, string expected) =>
        Assert.Contains(expected, Check(Poll("", "", Usual with { IoThreads = setting }))?.Reason, StringComparison.Ordinal);

    [Fact]
    public void Libraries_that_cannot_be_listed_do_not_pass()
    {
        var topology = Poll("", "", Usual);
        var source = topology.Servers[0] with { Now = topology.Servers[0].Now! with { Libraries = null } };

        Assert.Contains(
            "+function|list", Check(topology with { Servers = [source, topology.Servers[1]] })?.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", null, Impact.None)]
    [InlineData("maxmemory:1100000 maxmemory_policy:volatile-lru db0:keys=9,expires=0", "Memory full", Impact.Outage)]
    [InlineData("maxmemory:1100000 maxmemory_policy:volatile-lru db0:keys=9,expires=5", null, Impact.None)]
    [InlineData("maxmemory:1000000 maxmemory_policy:allkeys-lfu", null, Impact.None)]
    [InlineData("paused_actions:write paused_reason:slot_migration_in_progress", null, Impact.None)]
    [InlineData("min_slaves_good_slaves:0", "Too few replicas for writes", Impact.Outage)]
    [InlineData("maxmemory:64000000 mem_clients_normal:40000000", "Client buffers fill the memory", Impact.None)]
    [InlineData("rdb_last_bgsave_status:err", "Save failed", Impact.None)]
    [InlineData("maxmemory:", "Incomplete INFO", Impact.Degraded)]
    public void A_condition_has_its_impact(string info, string? title, Impact impact)
    {
        var topology = Poll(info, "", Usual);

        var problem = ServerConditions.ProblemsOf(topology.Servers[0], topology).SingleOrDefault();

        Assert.Equal((title, impact), (problem?.Title, problem?.Impact ?? Impact.None));
    }

    [Fact]
    public void An_error_is_recent_for_twenty_seconds()
    {
        var (before, after) = (new ServerInfo("errorstat_OOM:count=3"), new ServerInfo("errorstat_OOM:count=4\nerrorstat_MOVED:count=9"));
        var rose = RecentErrors.None.Next(before, after, DateTimeOffset.UnixEpoch);

        Assert.Equal(["errorstat_OOM"], rose.Next(after, after, DateTimeOffset.UnixEpoch.AddSeconds(15)).RoseAt.Keys);
        Assert.Empty(rose.Next(after, after, DateTimeOffset.UnixEpoch.AddSeconds(25)).RoseAt);
    }

    [Theory]
    [InlineData("redis_version:8.4.0", "yes")]
    [InlineData("redis_version:8.8.0", "\"cpu net\"")]
    public void The_line_that_enables_statistics_fits_the_version(string info, string value)
    {
        var server = Poll("", "", Usual with { Stats = SlotStats.Disabled }).Servers[0];

        var finding = Diagnosis.Stats(server with { Now = server.Now! with { Info = new ServerInfo(info) } }, "default");

        Assert.EndsWith($"cluster-slot-stats-enabled {value}", finding?.Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void A_remedy_signs_in_as_the_server_demands() => Assert.Equal(
        "valkey-cli --tls --cacert 'ca.pem' --askpass -h 127.0.0.1 -p 7001 PING",
        Poll("", "", Usual with { RequiresAuth = true, UsesTls = true, TlsFlags = " --cacert 'ca.pem'" }).Servers[0].Run("PING"));

    [Fact]
    public void A_repair_line_has_an_IPv6_address_without_brackets() => Assert.Equal(
        "valkey-cli --cluster fix ::1:7000", (Poll("", "", Usual).Servers[0].Now! with { Address = new("::1", 7000) }).Cli("fix"));

    [Fact]
    public void A_node_without_an_address_counts_as_failed() =>
        Assert.True(Poll("", "", Usual, $"{new string('c', 40)} :0@0 master,noaddr - 0 0 0 disconnected").Servers[2].HasFailed);

    [Theory]
    [InlineData("first", true)]
    [InlineData("second", false)]
    public void A_sources_failure_counts_only_for_the_attempt_that_the_target_lists(string targetsJob, bool objects)
    {
        var (topology, slots) = (Poll("", "", Usual), SlotSet.Parse("0"));
        Server Listing(int node, string id, string state) => topology.Servers[node] is var server
            ? server with { Now = server.Now! with { Jobs = [new(id, slots, IsImport: node == 1, state, "", 0, 0)] } } : null!;
        topology = topology with { Servers = [Listing(0, "first", "failed"), Listing(1, targetsJob, "completed")] };
        var view = ClusterView.Of(topology, new ClusterRecord(""), SlotLayout.Even(64), default).View;
        var job = new SlotJob(MigrationDialect.Import, slots, topology.Servers[0].Id, topology.Servers[1].Id, [], 0, 0, 0);

        var objection = Assert.Single(HandoverRules.SourceSucceeded(new(view, job, view.Shards[0], view.Shards[1], default!, false)));

        Assert.Equal(objects, objection is not null);
    }

    private static Obstacle? Check(Topology topology) => MoveChecks.First(new PairCase(
        topology, new MovePolicy(true, false, "default", TimeSpan.FromMinutes(1)), new(new ShardId(1), topology.Servers[0], []),
        new(new ShardId(2), topology.Servers[1], [])));

    // Two equal polls.
    internal static Topology Poll(string a, string b, NodeSetup setup, string otherLine = "", params EngineJob[] jobs)
    {
        string Line(int node, int self) =>
            $"{new string((char)('a' + node), 40)} 127.0.0.1:{7001 + node}@0 {(node == self ? "myself," : "")}master "
            + $"- 0 0 {node} connected {8192 * node}-{(8192 * node) + 8191}";
        NodeSnapshot[] snapshots =
        [
            .. new[] { a, b }.Select((info, self) => new NodeSnapshot(
                new ServerAddress("127.0.0.1", 7001 + self), default, new ServerInfo($"{Healthy} {info}".Replace(' ', '\n')), true,
                NodeEntry.ParseAll($"{Line(0, self)}\n{Line(1, self)}\n{otherLine}"), setup) { Jobs = [.. jobs] }),
        ];
        return Topology.Merge(snapshots, new HashSet<string>(), Topology.Merge(snapshots, new HashSet<string>(), null))!;
    }
}
