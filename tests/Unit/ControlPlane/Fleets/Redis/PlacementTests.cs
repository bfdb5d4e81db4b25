using System.Collections.Immutable;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

/// <summary>Primaries and their replicas, in that order, on the hosts 10.0.0.N that a string of digits names.</summary>
public sealed class PlacementTests
{
    private const long Giga = 1_000_000_000;

    [Theory]
    [InlineData("123231", null)]
    [InlineData("111111", null)]
    [InlineData("112221", "Too few hosts for a failover: Add a third host.")]
    [InlineData("113321", "Too many primaries share a host: valkey-cli -h 10.0.0.2 -p 7004 CLUSTER FAILOVER")]
    [InlineData("11232311", "Too few hosts for a failover: Add a fifth primary or a fourth host.")]
    [InlineData("111223222332", "Too many primaries share a host: valkey-cli -h 10.0.0.3 -p 7009 CLUSTER FAILOVER")]
    [InlineData("111223222111", "Too many primaries share a host: a working replica in the host 10.0.0.3")]
    [InlineData("123132", "All copies share a host: valkey-cli -h 10.0.0.2 -p 7005 CLUSTER REPLICATE aaaaaaaa")]
    public void An_avoidable_single_point_of_failure_is_a_problem_with_its_repair(string hosts, string? expected)
    {
        var topology = Cluster(hosts);

        var problem = topology.Servers.SelectMany(server => ServerConditions.ProblemsOf(server, topology)).FirstOrDefault();

        Assert.Equal(expected?.Split(": ")[0], problem?.Title);
        Assert.Contains(expected?.Split(": ")[1] ?? "", problem?.Detail ?? "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("111111222333")]
    [InlineData("111223222332")]
    [InlineData("111222333333")]
    [InlineData("11112222332231")]
    public void The_printed_failovers_end_in_a_placement_that_survives_the_loss_of_any_host(string start)
    {
        var (hosts, shards) = (start.ToCharArray(), start.Length / 2);
        for (var repairs = 0; RepairOf(Cluster(new string(hosts))) is { } repair; repairs++)
        {
            Assert.InRange(repairs, 0, shards);
            var replica = int.Parse(repair.Split(" -p ")[1][..4], null) - 7000;
            (hosts[replica], hosts[replica - shards]) = (hosts[replica - shards], hosts[replica]);
        }

        Assert.All(hosts[..shards].CountBy(host => host), lost => Assert.True(shards - lost.Value > shards / 2, new string(hosts)));

        static string? RepairOf(Topology topology) =>
            topology.Servers.Select(server => FailureDomains.Hosts.Majority(server, topology)).FirstOrDefault(text => text is not null);
    }

    [Theory]
    [InlineData("maxmemory:2000000000", "maxmemory:250000000 maxmemory_policy:allkeys-lru", "evict about 75")]
    [InlineData("maxmemory:2000000000", "maxmemory:250000000", "refuse writes with OOM")]
    [InlineData("maxmemory:0", "maxmemory:990000000", "CONFIG SET maxmemory 0")]
    [InlineData("maxmemory:2000000000", "maxmemory:500000000 used_memory:499000000 maxmemory_policy:allkeys-lru", "evict about 50")]
    [InlineData("maxmemory:2000000000", "maxmemory:2000000000 used_memory:3000000000", "Raise its maxmemory")]
    [InlineData("maxmemory:2000000000", "maxmemory:1500000000", null)]
    [InlineData("maxmemory:1000000000 maxmemory_policy:allkeys-lru", "maxmemory:1000000000 used_memory:1020000000", null)]
    public void A_replica_that_could_not_keep_its_data_after_a_failover_degrades_the_cluster(string primary, string replica, string? harm)
    {
        var topology = Cluster("123231", primary, replica);

        var problem = ServerConditions.ProblemsOf(topology.Servers.First(server => !server.Line.IsPrimary), topology).SingleOrDefault();

        Assert.Equal(harm is null ? null : Impact.Degraded, problem?.Impact);
        Assert.Contains(harm ?? "", problem?.Detail ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void The_doctor_names_a_replicas_stricter_memory_settings_before_they_do_harm()
    {
        var topology = Cluster(
            "123231", "maxmemory:4000000000 maxmemory_policy:noeviction", "maxmemory:2000000000 maxmemory_policy:allkeys-lru");

        var fixes = Diagnosis.Of(topology.Servers.First(server => !server.Line.IsPrimary), topology, "default")
            .Where(found => found.Level == FindingLevel.Risk).Select(found => found.Fix);

        Assert.Equal(["maxmemory 4000000000", "maxmemory-policy noeviction"], fixes.Select(fix => fix!.Split("CONFIG SET ")[1]));
    }

    [Fact]
    public void No_failover_is_advised_to_a_replica_that_is_too_small()
    {
        var topology = Cluster("113321", "maxmemory:2000000000", "maxmemory:250000000");

        Assert.Contains("a working replica", FailureDomains.Hosts.Majority(topology.Servers[0], topology), StringComparison.Ordinal);
    }

    [Fact]
    public void Stated_zones_count_and_the_longest_pattern_wins()
    {
        var topology = Cluster("123456").With(
            [new("*") { Zone = "a", CpuMillicores = 200 }, new("10.0.0.4") { Zone = "b" }, new("*:7004") { Zone = "c" }],
            [new("10.0.0.1:7000") { CpuMillicores = 500, MemoryBytes = Giga }]);

        Assert.Equal("aaabca", string.Concat(topology.Servers.Select(server => server.Zone)));
        Assert.Equal((200, Giga), (topology.Servers[0].Stated.CpuMillicores, topology.Servers[0].MemoryLimit));
        Assert.Equal("Too many primaries share a zone", ServerConditions.ProblemsOf(topology.Servers[0], topology).Single().Title);
    }

    [Theory]
    [InlineData("123456", "", 16, LimitSource.Assumed)]
    [InlineData("112233", "", 8, LimitSource.Host)]
    [InlineData("111122", "maxmemory:12000000000", 4, LimitSource.Host)]
    [InlineData("111122", "maxmemory:3000000000", 3, LimitSource.Maxmemory)]
    [InlineData("111111", "used_memory:9000000000", 16, LimitSource.Assumed)]
    internal void Servers_on_one_host_share_its_memory(string hosts, string info, double gigabytes, LimitSource source)
    {
        var topology = Cluster(hosts, info);

        var (capacity, sources) = new ServerLimits(topology, new NodeCapacity(1000, 0, 0, Giga), 0.7, _ => 0).Of(topology.Servers[0], null);

        Assert.Equal((gigabytes, source), (Math.Round((double)capacity.MemoryBytes / Giga, 3), sources.Memory));
    }

    [Fact]
    public void A_silent_server_keeps_its_part_of_the_host()
    {
        var topology = Cluster("112233", "");
        var silent = topology.Servers[0] with { Now = null, Earlier = topology.Servers[0].Now };
        var limits = new ServerLimits(topology with { Servers = topology.Servers.SetItem(0, silent) }, new(1000, 0, 0, Giga), 0.7, _ => 0);

        Assert.Equal(8, (double)limits.Of(silent, null).Capacity.MemoryBytes / Giga, 3);
    }

    [Fact]
    public void Io_threads_of_an_older_Valkey_and_a_missing_CPU_time_are_named()
    {
        string TitleOf(string info) => Cluster("123456", info) is var topology
            ? ServerConditions.ProblemsOf(topology.Servers[0], topology).Single().Title : "";

        Assert.Equal(("CPU overstated", "CPU unknown"), (TitleOf("io_threads_active:1"), TitleOf("used_cpu_user:")));
    }

    [Theory]
    [InlineData("", 100, null, "name")]
    [InlineData("10.0.0.1; rm", 100, null, "name")]
    [InlineData("*", 2000, null, "cpuMillicores: 2000")]
    [InlineData("*", null, 512L, "memoryBytes: 512")]
    [InlineData("*", null, null, "name: * states nothing")]
    public void A_bad_rule_names_its_field(string name, int? cpu, long? memory, string expected) =>
        Assert.StartsWith(expected, new ServerRule(name) { CpuMillicores = cpu, MemoryBytes = memory }.Problem(), StringComparison.Ordinal);

    [Theory]
    [InlineData("used_memory_rss:1100000000", 0, true, true)]
    [InlineData("used_memory_rss:3500000000", 0, false, true)]
    [InlineData("used_memory_rss:3900000000 maxmemory:2000000000", 0, false, false)]
    [InlineData("used_memory_rss:3900000000 maxmemory:1000000000 maxmemory_policy:allkeys-lru", Giga, false, false)]
    public void A_container_limits_resident_memory_before_and_during_a_move(string info, long mayEvict, bool starts, bool continues)
    {
        var topology = Cluster("123456", info).With([new("*:7004") { MemoryBytes = 4 * Giga }], []);
        RedisShard Shard(ushort n) => new(new ShardId(n), topology.Servers[n], [topology.Servers[n + 3]]);
        var job = new SlotJob(MigrationDialect.Export, SlotSet.Parse("5"), "", "", [], 0, 0, 0) { MayEvict = mayEvict };

        Assert.Equal(starts, MoveChecks.First(new SlotsCase(Shard(0), Shard(1), Giga / 10, false, mayEvict)) is null);
        Assert.Equal(continues, MoveChecks.First(new CopyCase(topology, job, Shard(1))) is null);
    }

    [Fact]
    public void CPU_use_is_unknown_until_a_second_poll()
    {
        var topology = Cluster("123456", "used_cpu_user:5 used_cpu_sys:5");
        var (view, record) = ClusterView.Of(topology, new("c-1"), SlotLayout.Even(64), default);
        var unread = new LoadReadings(new Dictionary<string, LoadReport>(), null);
        var ledger = new Ledger(record, view.Layout, ImmutableSortedDictionary<ulong, SlotMove>.Empty);

        var state = FleetStates.Of(view, ledger, unread, new(1000, 0, 0, 0), 0.7, new(true, false, "default", TimeSpan.FromMinutes(1)));

        Assert.Equal(Enumerable.Repeat(double.NaN, 6), state.Nodes.Select(node => node.Use.CpuMillicores));
    }

    [Fact]
    public void A_managed_service_may_hide_its_hosts_and_its_CPU_time()
    {
        var servers = Cluster("111111", "used_cpu_user:0.00 used_cpu_sys:0.00 uptime_in_seconds:500").Servers
            .Select(server => server with { Now = server.Now! with { Setup = server.Now.Setup with { IsManaged = true } } }).ToList();

        Assert.Distinct(servers.Select(server => server.Host));
        Assert.Null(servers[0].Now!.Info.CpuSeconds);
    }

    [Theory]
    [InlineData("mem_cluster_slot_import:0 cmdstat_cluster|syncslots:calls=2", false)]
    [InlineData("mem_cluster_slot_import:1672 cmdstat_cluster|syncslots:calls=2", true)]
    [InlineData("mem_cluster_slot_import:0 cmdstat_cluster|syncslots:calls=5", true)]
    public void Another_tools_migration_is_seen_without_the_right_to_list_it(string info, bool isMigrating)
    {
        var server = Cluster("123", info).Servers[0] with { Earlier = Cluster("123", "cmdstat_cluster|syncslots:calls=2").Servers[0].Now };
        var denied = server.Now! with { Setup = server.Now.Setup with { Denied = ["cluster|getslotmigrations"] } };

        Assert.Equal(isMigrating, (server with { Now = denied }).IsMigrating);
    }

    private static Topology Cluster(string hosts, string info = "", string ofReplicas = "")
    {
        var shards = Math.Max(3, hosts.Length / 2);
        static string Id(int node) => new("abcdef0123456789"[node], 40);
        string Line(int node, int self) => $"{Id(node)} 10.0.0.{hosts[node]}:{7000 + node}@0 {(node == self ? "myself," : "")}"
            + (node < shards
                ? $"master - 0 0 {node} connected {Slot.Count * node / shards}-{(Slot.Count * (node + 1) / shards) - 1}"
                : $"slave {Id(node - shards)} 0 0 0 connected");

        var fields = "valkey_version:9.0.3 used_memory:1000000000 maxmemory:0 evicted_keys:0 rdb_bgsave_in_progress:0 master_repl_offset:0 "
            + $"used_cpu_user:1 used_cpu_sys:1 total_system_memory:{16 * Giga} {info}";
        NodeSnapshot[] snapshots =
        [
            .. hosts.Select((host, self) => new NodeSnapshot(
                new ServerAddress($"10.0.0.{host}", 7000 + self), default,
                new ServerInfo($"{fields} {(self < shards ? "" : ofReplicas)}".Replace(' ', '\n')), true,
                NodeEntry.ParseAll(string.Join('\n', hosts.Select((_, node) => Line(node, self)))),
                new NodeSetup(MigrationDialect.Export, SlotStats.Enabled))),
        ];
        return Topology.Merge(snapshots, new HashSet<string>(), null)!;
    }
}
