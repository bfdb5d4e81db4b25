using System.Globalization;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>A line of INFO commandstats, or its growth. The commands that a script calls count beside it.</summary>
internal readonly record struct CommandCalls(string Name, long Calls, long Micros);

/// <summary>The reply to INFO or CLUSTER INFO. A missing field is empty or 0.</summary>
internal sealed class ServerInfo
{
    /// <summary>The memory that client buffers can take up between two polls.</summary>
    private const long BufferBytes = 256 << 10;

    private static readonly string[] Required =
        ["used_memory", "maxmemory", "evicted_keys", "rdb_bgsave_in_progress", "master_repl_offset"];

    private static readonly string[] Flushing = ["flushall", "flushdb", "cluster|flushslot", "sflush"];

    private static readonly string[] CollectionWrites = ["hset", "hmset", "hsetex", "hincrby", "sadd", "zadd", "zincrby"];

    private readonly Dictionary<string, string> fields = new(StringComparer.Ordinal);
    private readonly Dictionary<string, CommandCalls> calls = new(StringComparer.Ordinal);
    private readonly List<string> modules = [];

    public ServerInfo(string reply)
    {
        foreach (var line in reply.Split('\n', StringSplitOptions.TrimEntries))
        {
            if (line.IndexOf(':', StringComparison.Ordinal) is > 0 and var colon)
            {
                fields[line[..colon]] = line[(colon + 1)..];
                modules.AddRange(line[..colon] == "module" ? [PartOf(this["module"], "name") ?? ""] : []);
            }
        }

        foreach (var (field, value) in fields.Where(field => field.Key.StartsWith("cmdstat_", StringComparison.Ordinal)))
        {
            var name = field["cmdstat_".Length..];
            calls[name] = new CommandCalls(name, Whole(PartOf(value, "calls")), Whole(PartOf(value, "usec")));
        }
    }

    // Valkey reports redis_version 7.2.4 for compatibility.
    public bool IsValkey => fields.ContainsKey("valkey_version");

    public string Version => IsValkey ? $"Valkey {this["valkey_version"]}" : $"Redis {this["redis_version"]}";

    /// <summary>The major and minor version; null if it cannot be read.</summary>
    public Version? Release => System.Version.TryParse(this[IsValkey ? "valkey_version" : "redis_version"].Split('-')[0], out var full)
        ? new Version(full.Major, full.Minor) : null;

    /// <summary>With its patch number. Null for a release candidate, and for a development build, which calls itself 255.255.255.</summary>
    public Version? ExactRelease =>
        System.Version.TryParse(this[IsValkey ? "valkey_version" : "redis_version"], out var exact)
            && exact is { Major: < 255, Build: >= 0 } && this["valkey_release_stage"] is "" or "ga" ? exact : null;

    /// <summary>The first field that the safety checks need and the reply lacks; null if it has all.</summary>
    public string? Missing => Release is null ? "version" : Array.Find(Required, name => !long.TryParse(this[name], out _));

    /// <summary>Valkey 9.1 lists its built-in Lua as a module.</summary>
    public IEnumerable<string> Modules => modules.Where(name => name != "lua");

    /// <summary>The name of the engine's command-line client.</summary>
    public string Cli => IsValkey ? "valkey-cli" : "redis-cli";

    /// <summary>Known for Valkey only.</summary>
    public bool HasIoThreads => fields.ContainsKey("used_active_time_io_thread_1") || Number("io_threads_active") > 0;

    /// <summary>With I/O threads, Valkey's main thread busy-polls. Since 9.1 it reports its active time too.</summary>
    public bool CountsActiveTime => Has("used_active_time_io_thread_1") && Has("used_active_time_main_thread");

    /// <summary>Its CPU time includes that busy-polling.</summary>
    public bool Spins => IsValkey && HasIoThreads && !CountsActiveTime;

    /// <summary>CPU time of the thread that runs commands; null if the server reports none, or a placeholder of zero.</summary>
    public double? CpuSeconds => ReportedCpuSeconds == 0 && Number("uptime_in_seconds") > 0 ? null : ReportedCpuSeconds;

    /// <summary>The elapsed time in which that thread had work. Before Redis 7.2, only that in commands is known.</summary>
    public double BusySeconds => (Real("eventloop_duration_sum") ?? calls.Values.Sum(command => command.Micros)) / 1e6;

    /// <summary>The memory that the server compares with maxmemory.</summary>
    public long UsedMemory => Number("used_memory") - Number("mem_not_counted_for_evict");

    /// <summary>maxmemory, or the machine's memory where there is none; 0 if unknown.</summary>
    public long MemoryLimit => Number("maxmemory") is > 0 and var limit ? limit : Number("total_system_memory");

    public bool Evicts => EvictionPolicy.EvictsAtLimit(this["maxmemory_policy"], Number("maxmemory"), Number("evicted_keys"));

    /// <summary>Which keys its policy may evict: 0 for none, 1 for those with an expiry, 2 for all.</summary>
    public int Evictable => this["maxmemory_policy"].Split('-')[0] switch { "allkeys" => 2, "volatile" => 1, _ => 0 };

    /// <summary>It has a limit, and may evict most of its keys there.</summary>
    public bool IsCache => Number("maxmemory") > 0 && (Evictable == 2 || (Evictable == 1 && 2 * Keyspace("expires") > Keyspace("keys")));

    /// <summary>Evictions alone do not show this: a replica evicts nothing itself, and a restart resets their count.</summary>
    public bool IsFullByDesign => Evicts || IsCache;

    public bool IsOutOfMemory => Number("maxmemory") is > 0 and var limit && limit - UsedMemory < Math.Max(limit / 100, BufferBytes)
        && (Evictable == 0 || (Evictable == 1 && Keyspace("expires") == 0));

    public LimitUse? Connections => Number("maxclients") is > 0 and var most
        ? new LimitUse(Number("connected_clients") + Number("connected_slaves") + Number("cluster_connections"), most) : null;

    public bool IsAtMaxClients => Connections?.Used >= Connections?.Limit;

    /// <summary>Redis does not report a pause. Its clients count as blocked, as those of a module's commands do.</summary>
    public bool HasPostponedClients => !IsValkey && Number("blocked_clients") > 0 && this["total_blocking_keys"] == "0"
        && Number("clients_in_timeout_table") == 0 && !Modules.Any(name => name != "vectorset");

    /// <summary>Redis stops counting errors by their code after 128 codes, until CONFIG RESETSTAT.</summary>
    public bool LacksErrorCodes => Has("errorstat_ERRORSTATS_DISABLED");

    public IEnumerable<string> ErrorCodes =>
        fields.Keys.Where(name => name.StartsWith("errorstat_", StringComparison.Ordinal)).Select(name => name["errorstat_".Length..]);

    public bool HasMigrationFork => Number("slot_migration_fork_in_progress") > 0;

    public bool HasFork =>
        HasMigrationFork || Number("rdb_bgsave_in_progress") + Number("aof_rewrite_in_progress") + Number("module_fork_in_progress") > 0;

    public long ReplicationOffset => fields.ContainsKey("slave_repl_offset") ? Number("slave_repl_offset") : Number("master_repl_offset");

    public bool IsLinkedToPrimary => this["master_link_status"] == "up";

    /// <summary>Replicas that are online and acknowledged within the last two seconds.</summary>
    public int ResponsiveReplicas => OnlineReplicas.Count(line => PartOf(line, "lag") is "0" or "1" or "2");

    /// <summary>Valkey 9 allows several databases in a cluster; of the commands about slots, only SLOT-STATS sees them all.</summary>
    public bool HasOtherDatabases => HighestDatabase > 0;

    public long Keys => Keyspace("keys");

    /// <summary>A hash goes with its last field, and that counts only as the expiry of a field.</summary>
    public long MostExpiredKeys => Number("expired_keys") + Number("expired_fields") + Number("expired_subkeys");

    /// <summary>Clients have written hashes, sets or sorted sets since its start.</summary>
    public bool HasCollections => Array.Exists(CollectionWrites, calls.ContainsKey);

    /// <summary>Redis is deleting the keys of moved slots on its main thread.</summary>
    public bool IsTrimming => Number("cluster_slot_migration_active_trim_running") > 0;

    public ClientState ClientState => new(
        Number("number_of_cached_scripts"), calls.ContainsKey("evalsha") || calls.ContainsKey("evalsha_ro"),
        Number("pubsubshard_channels"));

    public long KeysOutsideDatabase0 => Keys - Whole(PartOf(this["db0"], "keys"));

    /// <summary>The highest database with keys.</summary>
    public long HighestDatabase => Numbered("db").Select(f => Whole(f.Key[2..])).DefaultIfEmpty().Max();

    /// <summary>The bytes by which a primary's slowest online replica is behind; null without one.</summary>
    public long? ReplicationLag =>
        OnlineReplicas.Max(line => (long?)Math.Max(0, Number("master_repl_offset") - Whole(PartOf(line, "offset"))));

    /// <summary>The commands in INFO commandstats, such as "get" and "cluster|info".</summary>
    public IEnumerable<string> Commands => calls.Keys;

    public IEnumerable<CommandCalls> Calls => calls.Values;

    private IEnumerable<string> OnlineReplicas => Numbered("slave").Select(f => f.Value).Where(line => PartOf(line, "state") == "online");

    private double? ReportedCpuSeconds => CountsActiveTime ? Real("used_active_time_main_thread")
        : Real("used_cpu_user_main_thread") + Real("used_cpu_sys_main_thread") ?? Real("used_cpu_user") + Real("used_cpu_sys");

    public string this[string name] => fields.GetValueOrDefault(name, "");

    public bool Has(string name) => fields.ContainsKey(name);

    /// <summary>A command that the server has only rejected is listed too, with no calls.</summary>
    public bool HasRun(string command) => calls.GetValueOrDefault(command).Calls > 0;

    public long Number(string name) => Whole(this[name]);

    /// <summary>A number, or the count of a field such as errorstat_OOM.</summary>
    public long Count(string name) => Whole(PartOf(this[name], "count") ?? this[name]);

    /// <summary>One number of a field such as "calls=3,usec=17"; null if it is missing.</summary>
    public double? Part(string name, string part) =>
        double.TryParse(PartOf(this[name], part), CultureInfo.InvariantCulture, out var value) ? value : null;

    /// <summary>Null while it loads its data.</summary>
    public ServerVitals? VitalsAt(DateTimeOffset at) => Number("loading") > 0 ? null : new(at, Keys, Keyspace("expires"))
    {
        EvictedKeys = Number("evicted_keys"),
        ExpiredKeys = MostExpiredKeys + Number("rdb_last_load_keys_expired"),
        Connections = Connections,
        FullSyncs = Number("sync_full"),
        Flushes = Flushing.Sum(command => calls.GetValueOrDefault(command).Calls),
        KeysWithExpiringFields = Keyspace("keys_with_volatile_items") + Keyspace("subexpiry"),
        StartedEmpty = this["aof_enabled"] == "0" && this["rdb_last_load_keys_loaded"] == "0" && Number("rdb_last_load_keys_expired") == 0,
        EvictsOnlyExpiring = Evictable == 1 && Number("maxmemory") > 0,
    };

    /// <summary>The commands that were called since an earlier reply.</summary>
    public IEnumerable<CommandCalls> CallsSince(ServerInfo before) => calls.Values
        .Select(now => before.calls.GetValueOrDefault(now.Name) is var old
            ? now with { Calls = now.Calls - old.Calls, Micros = Math.Max(0, now.Micros - old.Micros) } : now)
        .Where(growth => growth.Calls > 0);

    /// <summary>An atomic slot migration has a connection open, or has exchanged a message since an earlier reply.</summary>
    public bool ShowsMigrationSince(ServerInfo before) => Number("mem_cluster_slot_import") + Number("mem_cluster_slot_export") > 0
        || CallsSince(before).Any(command => command.Name == "cluster|syncslots");

    private static long Whole(string? text) => long.TryParse(text, CultureInfo.InvariantCulture, out var value) ? value : 0;

    private long Keyspace(string name) => Numbered("db").Sum(f => Whole(PartOf(f.Value, name)));

    // A poll reads several parts of every command's line, so this allocates only its result.
    private static string? PartOf(string pairs, string name)
    {
        foreach (var range in pairs.AsSpan().Split(','))
        {
            var pair = pairs.AsSpan(range);
            if (pair.StartsWith(name, StringComparison.Ordinal) && pair[name.Length..] is ['=', .. var value])
            {
                return value.ToString();
            }
        }

        return null;
    }

    private double? Real(string name) =>
        double.TryParse(this[name], CultureInfo.InvariantCulture, out var value) && double.IsFinite(value) ? value : null;

    private IEnumerable<KeyValuePair<string, string>> Numbered(string prefix) => fields.Where(f =>
        f.Key.Length > prefix.Length && f.Key.StartsWith(prefix, StringComparison.Ordinal)
            && f.Key.Skip(prefix.Length).All(char.IsAsciiDigit));
}
