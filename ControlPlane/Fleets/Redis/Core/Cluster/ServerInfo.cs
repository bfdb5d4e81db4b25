using System.Globalization;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>The reply to INFO or CLUSTER INFO. A missing field is empty or 0.</summary>
internal sealed class ServerInfo
{
    private readonly Dictionary<string, string> fields = new(StringComparer.Ordinal);

    public ServerInfo(string reply)
    {
        foreach (var line in reply.Split('\n', StringSplitOptions.TrimEntries))
        {
            if (line.IndexOf(':', StringComparison.Ordinal) is > 0 and var colon)
            {
                fields[line[..colon]] = line[(colon + 1)..];
            }
        }
    }

    // Valkey reports redis_version 7.2.4 for compatibility.
    public bool IsValkey => fields.ContainsKey("valkey_version");

    public string Version => IsValkey ? $"Valkey {this["valkey_version"]}" : $"Redis {this["redis_version"]}";

    /// <summary>The name of the engine's command-line client.</summary>
    public string Cli => IsValkey ? "valkey-cli" : "redis-cli";

    /// <summary>Known for Valkey only.</summary>
    public bool HasIoThreads => fields.ContainsKey("used_active_time_io_thread_1") || Number("io_threads_active") > 0;

    /// <summary>CPU time of the thread that runs commands. With I/O threads it busy-polls, so its active time counts instead.</summary>
    public double CpuSeconds =>
        HasIoThreads && fields.ContainsKey("used_active_time_main_thread") ? Real("used_active_time_main_thread")
        : fields.ContainsKey("used_cpu_user_main_thread") ? Real("used_cpu_user_main_thread") + Real("used_cpu_sys_main_thread")
        : Real("used_cpu_user") + Real("used_cpu_sys");

    /// <summary>The memory that the server compares with maxmemory.</summary>
    public long UsedMemory => Number("used_memory") - Number("mem_not_counted_for_evict");

    /// <summary>maxmemory, or the machine's memory where there is none; 0 if unknown.</summary>
    public long MemoryLimit => Number("maxmemory") is > 0 and var limit ? limit : Number("total_system_memory");

    public bool Evicts => EvictionPolicy.EvictsAtLimit(this["maxmemory_policy"], Number("maxmemory"), Number("evicted_keys"));

    public bool HasMigrationFork => Number("slot_migration_fork_in_progress") > 0;

    public bool HasFork =>
        HasMigrationFork || Number("rdb_bgsave_in_progress") + Number("aof_rewrite_in_progress") + Number("module_fork_in_progress") > 0;

    public long ReplicationOffset => fields.ContainsKey("slave_repl_offset") ? Number("slave_repl_offset") : Number("master_repl_offset");

    public bool IsLinkedToPrimary => this["master_link_status"] == "up";

    /// <summary>Replicas that are online and acknowledged within the last two seconds.</summary>
    public int ResponsiveReplicas => Numbered("slave").Select(f => Pairs(f.Value))
        .Count(pairs => pairs.GetValueOrDefault("state") == "online" && pairs.GetValueOrDefault("lag") is "0" or "1" or "2");

    /// <summary>Valkey 9 allows several databases in a cluster; commands about a slot's keys see only database 0.</summary>
    public bool HasOtherDatabases => Numbered("db").Any(f => f.Key != "db0");

    public string this[string name] => fields.GetValueOrDefault(name, "");

    public long Number(string name) => long.TryParse(this[name], CultureInfo.InvariantCulture, out var value) ? value : 0;

    private static Dictionary<string, string> Pairs(string value) =>
        value.Split(',').Select(pair => pair.Split('=', 2)).DistinctBy(pair => pair[0]).ToDictionary(pair => pair[0], pair => pair[^1]);

    private double Real(string name) => double.TryParse(this[name], CultureInfo.InvariantCulture, out var value) ? value : 0;

    private IEnumerable<KeyValuePair<string, string>> Numbered(string prefix) => fields.Where(f =>
        f.Key.Length > prefix.Length && f.Key.StartsWith(prefix, StringComparison.Ordinal)
            && f.Key.Skip(prefix.Length).All(char.IsAsciiDigit));
}
