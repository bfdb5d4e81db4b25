using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

/// <summary>Which versions and workloads get a hold or a refusal. "+name" stands for a command that has run.</summary>
public sealed class EngineDefectTests
{
    private const string Full = "maxmemory:1000 used_memory:990 maxmemory_policy:allkeys-lru";

    private static readonly NodeSetup Usual = new(MigrationDialect.Export, SlotStats.Enabled) { IoThreads = 1, Databases = 1 };

    [Theory]
    [InlineData("valkey_version:9.1.0 +set +exec +config|get +function|load", null)]
    [InlineData("valkey_version:9.1.0 +evalsha +xadd", null)]
    [InlineData("valkey_version:9.2.2 +exec +evalsha", "runs transactions and scripts")]
    [InlineData("valkey_version:9.2.2 +exec +fcall_ro", "runs transactions and scripts")]
    [InlineData("redis_version:8.8.0 +exec +eval", null)]
    [InlineData("redis_version:8.8.0 +msetex", "runs MSETEX, and Redis 8.8.0 does not forward MSETEX (fixed in Redis 8.12.0)")]
    [InlineData("redis_version:8.11.241 +msetex", "runs MSETEX")]
    [InlineData("redis_version:8.12.0 +msetex", null)]
    [InlineData("redis_version:9.0.0 +msetex", null)]
    [InlineData("redis_version:255.255.255 +msetex", "runs MSETEX")]
    [InlineData("redis_version:8.8.0 +set cmdstat_msetex:calls=0,usec=0,rejected_calls=4", null)]
    [InlineData("valkey_version:9.0.6 +set db1:keys=1", "uses several databases")]
    [InlineData("valkey_version:9.0.7 +set db1:keys=1", null)]
    [InlineData("valkey_version:9.1.2 +set db1:keys=1", "uses several databases")]
    [InlineData("valkey_version:9.1.3 +set db1:keys=1", null)]
    [InlineData("valkey_version:9.2.0 valkey_release_stage:rc1 +set db1:keys=1", "uses several databases")]
    [InlineData("valkey_version:9.2.0 valkey_release_stage:ga +set db1:keys=1", null)]
    [InlineData($"valkey_version:9.1.0 +set {Full}", "is a full cache")]
    [InlineData("valkey_version:9.2.1 +xreadgroup", "has consumer groups")]
    [InlineData("redis_version:8.12.2 +xreadgroup", "has consumer groups")]
    [InlineData("redis_version:8.12.2 +JSON.SET", "runs JSON.SET, which is not known to survive a move")]
    [InlineData("valkey_version:9.2.2 +cluster|flushslot", "runs CLUSTER FLUSHSLOT")]
    [InlineData("valkey_version:9.2.2", "does not report which commands it runs")]
    public void A_hold_follows_from_the_exact_version_and_the_commands(string fields, string? expected) =>
        Assert.StartsWith(expected ?? "no hold", EngineDefects.WhyHold(Info(fields), Usual) ?? "no hold", StringComparison.Ordinal);

    [Theory]
    [InlineData("valkey_version:9.1.4 +msetex", "", "Upgrade to Valkey 9.1.5, or stop using MSETEX")]
    [InlineData("valkey_version:9.1.5 +msetex", "", null)]
    [InlineData("redis_version:8.8.0 +msetex", "", null)]
    [InlineData("redis_version:8.8.0 +msetex +evalsha", "", "slots that have moved away. Upgrade to Redis 8.12.0")]
    [InlineData("valkey_version:9.0.3", "db2:keys=1", "wrong database while it receives slots. Upgrade to Valkey 9.0.7")]
    [InlineData("valkey_version:9.1.3", "db2:keys=1", null)]
    [InlineData("valkey_version:9.1.0", Full, "bring those keys back. Upgrade to Valkey 9.1.3")]
    [InlineData("valkey_version:9.2.0", Full, null)]
    [InlineData("redis_version:8.10.5", "min_slaves_good_slaves:1", "Upgrade to Redis 8.12.0, or set min-replicas-to-write to 0")]
    [InlineData("redis_version:8.12.0", "min_slaves_good_slaves:1", null)]
    [InlineData("valkey_version:9.1.0", "min_slaves_good_slaves:1", null)]
    [InlineData("valkey_version:9.2.2", "aof_enabled:1", "aof-use-rdb-preamble cannot be checked without CONFIG GET")]
    public void A_refusal_names_the_release_or_the_setting_that_cures_it(string both, string target, string? expected) =>
        Assert.Contains(expected ?? "none", Refusal(both, target, Usual), StringComparison.Ordinal);

    [Theory]
    [InlineData("9.0.5", true)]
    [InlineData("9.0.6", false)]
    [InlineData("9.1.1", true)]
    [InlineData("9.1.2", false)]
    [InlineData("9.2.0", false)]
    public void A_fixed_version_may_have_io_threads(string version, bool isRefused) => Assert.Equal(
        isRefused, EngineDefects.IoThreads.Objections(Pair($"valkey_version:{version}", "", Usual with { IoThreads = 4 })).Any());

    [Theory]
    [InlineData("9.1.0", 199, "none")]
    [InlineData("9.1.0", 200, "CONFIG SET cluster-slot-migration-log-max-len 10")]
    [InlineData("9.1.5", 1000, "none")]
    public void No_job_is_added_to_a_list_that_slows_every_write(string version, int ended, string expected)
    {
        var jobs = Enumerable.Repeat(new EngineJob("1", SlotSet.Empty, false, "success", "", 0, 0), ended);

        Assert.Contains(expected, Refusal($"valkey_version:{version}", "", Usual, [.. jobs]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, false, "none")]
    [InlineData(false, false, "CONFIG SET aof-use-rdb-preamble yes")]
    [InlineData(true, true, "CONFIG SET repl-diskless-load disabled")]
    public void A_setting_that_loses_or_crashes_an_import_is_refused(bool hasPreamble, bool swaps, string expected) => Assert.Contains(
        expected,
        Refusal("valkey_version:9.1.0", "aof_enabled:1", Usual with { HasAofPreamble = hasPreamble, SwapsDatabaseOnSync = swaps }),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("restore", "", "It lacks RESTORE")]
    [InlineData("sort", "", "none")]
    [InlineData("sort", "+sort", "It lacks SORT")]
    public void A_disabled_command_matters_if_the_copy_or_a_client_needs_it(string missing, string ran, string expected) => Assert.Contains(
        expected, Refusal($"redis_version:8.8.0 {ran}", "", Usual with { Readiness = new() { MissingCommands = [missing] } }),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("valkey_version:9.1.0", false)]
    [InlineData("valkey_version:9.1.0 +xack", true)]
    [InlineData("valkey_version:9.1.0 rdb_last_load_keys_loaded:5", true)]
    [InlineData("valkey_version:9.1.0 +config|resetstat", true)]
    [InlineData("valkey_version:9.1.5 +xack", false)]
    public void Streams_are_inspected_unless_the_server_cannot_have_a_consumer_group(string fields, bool expected)
    {
        var info = Info($"rdb_last_load_keys_loaded:0 aof_enabled:0 {fields}");

        Assert.Equal(expected, PendingEntries.NeedsInspection(info, info));
    }

    [Theory]
    [InlineData("+get", "denied", null)]
    [InlineData("+xreadgroup", null, null)]
    [InlineData("+xreadgroup", "denied", "Its streams cannot be inspected. denied")]
    [InlineData("+xreadgroup db1:keys=1", null, "outside database 0")]
    public void Streams_that_cannot_be_inspected_stay_if_clients_use_groups(string fields, string? error, string? expected)
    {
        var info = Info($"valkey_version:9.1.0 {fields}");

        var refusal = PendingEntries.WhyRefused(new(SlotSet.Empty, error), info, info);

        Assert.Contains(expected ?? "none", refusal ?? "none", StringComparison.Ordinal);
    }

    internal static ServerInfo Info(string fields) => new(string.Join(
        '\n', fields.Split(' ').Select(field => field.StartsWith('+') ? $"cmdstat_{field[1..]}:calls=1,usec=1" : field)));

    private static string Refusal(string both, string target, NodeSetup setup, params EngineJob[] jobs) =>
        EngineDefects.Refusals(Pair(both, target, setup, jobs)).FirstOrDefault()?.Reason ?? "none";

    // The target's replica is a copy of it.
    private static PairCase Pair(string both, string target, NodeSetup setup, params EngineJob[] jobs)
    {
        var topology = MoveCheckTests.Poll("", "", setup, "", jobs);
        Server With(int node, string fields) =>
            topology.Servers[node] with { Now = topology.Servers[node].Now! with { Info = Info(fields) } };
        var to = With(1, $"{both} {target}");
        var policy = new MovePolicy(true, false, "default", TimeSpan.FromMinutes(1)) { EvictionShare = 0.1 };
        return new PairCase(topology, policy, new(new ShardId(1), With(0, both), []), new(new ShardId(2), to, [to]));
    }
}
