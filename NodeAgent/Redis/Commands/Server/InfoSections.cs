using System.Globalization;
using ShardConsole.NodeAgent.Redis.Commands.Server.Statistics;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Commands.Server;

/// <summary>A section of INFO: its name and its lines.</summary>
internal sealed record InfoSection(string Name, Func<ClientServices, IEnumerable<(string Name, string Value)>> Fields, bool IsDefault = true);

/// <summary>The sections of INFO, in the order in which they are shown.</summary>
internal static class InfoSections
{
    public static IReadOnlyList<InfoSection> All { get; } =
    [
        new("Server", Server), new("Clients", Clients), new("Memory", Memory), new("Persistence", Persistence), new("Stats", Stats),
        new("Replication", Replication), new("CPU", Cpu), new("Modules", _ => []),
        new("Commandstats", InfoCommandSections.CommandStats, IsDefault: false), new("Errorstats", InfoCommandSections.ErrorStats),
        new("Latencystats", InfoCommandSections.LatencyStats, IsDefault: false),
        new("Cluster", _ => [("cluster_enabled", "1")]), new("Keyspace", Keyspace),
    ];

    private static IEnumerable<(string Name, string Value)> Server(ClientServices node)
    {
        var uptime = node.Clock.GetUtcNow() - node.Stats.StartedAt;
        return
        [
            ("redis_version", NodeFacts.RedisVersion), ("redis_git_sha1", "00000000"), ("redis_git_dirty", "0"), ("redis_mode", "cluster"),
            ("server_name", "shardconsole"), ("os", Environment.OSVersion.ToString()), ("arch_bits", Text(IntPtr.Size * 8)), ("monotonic_clock", "TimeProvider"),
            ("multiplexing_api", "epoll"), ("process_id", Text(Environment.ProcessId)), ("run_id", node.Facts.RunId), ("tcp_port", Text(node.Facts.ClientPort)),
            ("server_time_usec", Text(node.NowMs * 1000)), ("uptime_in_seconds", Text((long)uptime.TotalSeconds)), ("uptime_in_days", Text((long)uptime.TotalDays)),
        ];
    }

    private static IEnumerable<(string Name, string Value)> Clients(ClientServices node)
    {
        var sessions = node.Clients.All;
        return
        [
            ("connected_clients", Text(node.Clients.Count)), ("cluster_connections", Text(node.View.Links.Count)), ("maxclients", Text(node.Options.MaxClients)),
            ("client_recent_max_input_buffer", Text(sessions.Select(s => s.InputBytes).DefaultIfEmpty().Max())),
            ("client_recent_max_output_buffer", Text(sessions.Select(s => s.OutputBytes).DefaultIfEmpty().Max())),
            ("blocked_clients", Text(sessions.Count(s => s.Unblock is not null))),
            ("pubsub_clients", Text(sessions.Count(s => s.IsSubscribed))),
        ];
    }

    private static IEnumerable<(string Name, string Value)> Memory(ClientServices node)
    {
        var (_, _, dataBytes) = CountHeld(node.View, onlyLed: false);
        var resident = Environment.WorkingSet;
        var (used, peak) = node.Observer.Samples.SampleMemory();
        var reserved = NativeArena.Shared.BytesReserved;
        return
        [
            ("used_memory", Text(used)), ("used_memory_human", Human(used)), ("used_memory_rss", Text(resident)),
            ("used_memory_rss_human", Human(resident)), ("used_memory_dataset", Text(dataBytes)), ("total_system_memory", Text(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes)),
            ("maxmemory", Text(node.Config.Number("maxmemory"))), ("maxmemory_human", Human(node.Config.Number("maxmemory"))), ("maxmemory_policy", node.Config.Word("maxmemory-policy")), ("mem_allocator", "native"),
            ("used_memory_peak", Text(peak)), ("used_memory_peak_human", Human(peak)),
            ("used_memory_peak_perc", Ratio(100 * used, peak) + "%"), ("used_memory_overhead", Text(Math.Max(0, used - dataBytes))),
            ("used_memory_dataset_perc", Ratio(100 * dataBytes, used) + "%"), ("allocator_allocated", Text(used)),
            ("allocator_active", Text(reserved)), ("allocator_frag_ratio", Ratio(reserved, used)),
            ("allocator_frag_bytes", Text(reserved - used)), ("mem_fragmentation_ratio", Ratio(resident, used)),
            ("mem_fragmentation_bytes", Text(resident - used)), ("mem_clients_normal", Text(node.Clients.BufferBytes)),
            ("used_memory_lua", Text(node.Workers.LuaBytes)), ("number_of_cached_scripts", Text(node.Scripts.Count)),
        ];
    }

    private static IEnumerable<(string Name, string Value)> Persistence(ClientServices node) =>
    [
        ("loading", "0"), ("async_loading", "0"), ("rdb_bgsave_in_progress", "0"), ("rdb_last_bgsave_status", "ok"), ("aof_enabled", "1"),
        ("aof_rewrite_in_progress", "0"), ("aof_last_bgrewrite_status", "ok"), ("aof_last_write_status", node.IsStoreFailing() ? "err" : "ok"),
    ];

    private static IEnumerable<(string Name, string Value)> Stats(ClientServices node)
    {
        var stats = node.Stats;
        var rates = node.Observer.Samples.PerSecond;
        return
        [
            ("total_connections_received", Text(stats.Connections)), ("total_commands_processed", Text(stats.Commands)), ("total_net_input_bytes", Text(stats.InputBytes)),
            ("total_net_output_bytes", Text((long)Traffic.Of(node).OutputBytes)), ("rejected_connections", Text(stats.Rejected)), ("evicted_keys", Text(stats.EvictedKeys)), ("migrate_cached_sockets", "0"),
            ("keyspace_hits", Text(stats.Hits)), ("keyspace_misses", Text(stats.Misses)),
            ("total_error_replies", Text(node.Observer.Errors.Read().Sum(error => error.Value))), ("expired_keys", Text(stats.ExpiredKeys)),
            ("pubsub_channels", Text(node.Broker.Counts.Channels)), ("pubsub_patterns", Text(node.Broker.Counts.Patterns)),
            ("pubsubshard_channels", Text(node.Broker.Counts.ShardChannels)),
            ("instantaneous_ops_per_sec", Text((long)Math.Round(rates.Commands))),
            ("instantaneous_input_kbps", Ratio((long)rates.InputBytes, 1024)),
            ("instantaneous_output_kbps", Ratio((long)rates.OutputBytes, 1024)),
        ];
    }

    /// <summary>Every node is a master: see <see cref="Routing.ClusterTopology"/>.</summary>
    private static IEnumerable<(string Name, string Value)> Replication(ClientServices node) =>
    [
        ("role", "master"), ("connected_slaves", "0"), ("master_failover_state", "no-failover"), ("master_replid", node.Facts.RunId),
        ("master_repl_offset", "0"),
    ];

    private static IEnumerable<(string Name, string Value)> Cpu(ClientServices node)
    {
        var use = Environment.CpuUsage;
        return
        [
            ("used_cpu_sys", use.PrivilegedTime.TotalSeconds.ToString("F6", CultureInfo.InvariantCulture)),
            ("used_cpu_user", use.UserTime.TotalSeconds.ToString("F6", CultureInfo.InvariantCulture)),
        ];
    }

    private static IEnumerable<(string Name, string Value)> Keyspace(ClientServices node)
    {
        var (keys, expiring, _) = CountHeld(node.View, onlyLed: true);
        return keys == 0 ? [] : [("db0", $"keys={Text(keys)},expires={Text(expiring)},avg_ttl=0")];
    }

    /// <summary>Keys, keys with an expiry, and bytes: of what this node leads, or of all copies that it holds.</summary>
    public static (long Keys, long Expiring, long DataBytes) CountHeld(INodeView view, bool onlyLed)
    {
        var (keys, expiring, bytes) = (0L, 0L, 0L);
        foreach (var replica in view.Replicas.Where(r => !onlyLed || r.ServingTerm > 0))
        {
            for (var number = 0; number < view.Map.SegmentCount; number++)
            {
                var segment = replica.Segment(new SegmentId((ushort)number));
                lock (replica.Gate(segment.Id))
                {
                    if (segment.Table is { } table && (!onlyLed || segment.State == SegmentState.Owned))
                    {
                        keys += table.Count;
                        expiring += table.ExpiringCount;
                        bytes += table.DataBytes;
                    }
                }
            }
        }

        return (keys, expiring, bytes);
    }

    private static string Text(long value) => value.ToString(CultureInfo.InvariantCulture);

    private static string Ratio(long part, long whole) => MemoryStatsRow.Ratio(part, whole).ToString("F2", CultureInfo.InvariantCulture);

    private static string Human(long bytes) => bytes switch
    {
        >= 1L << 30 => (bytes / (double)(1L << 30)).ToString("F2", CultureInfo.InvariantCulture) + "G",
        >= 1L << 20 => (bytes / (double)(1L << 20)).ToString("F2", CultureInfo.InvariantCulture) + "M",
        >= 1L << 10 => (bytes / 1024.0).ToString("F2", CultureInfo.InvariantCulture) + "K",
        _ => Text(bytes) + "B",
    };
}
