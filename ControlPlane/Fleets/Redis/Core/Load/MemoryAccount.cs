using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Fleets.Accounts.Core;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>Divides a server's memory by its own counters, and its data by the sampled keys.</summary>
internal static class MemoryAccount
{
    private const double TroubleShare = 0.25;

    /// <summary>No counter has the size of the tracking table. A key takes 90 bytes or more there, and each further client a few.</summary>
    private const int BytesPerTrackedKey = 110, BytesPerTrackedItem = 20;

    private static readonly string[] Buffers =
    [
        "mem_aof_buffer", "mem_replicas_repl_buffer", "mem_replica_full_sync_buffer", "mem_cluster_slot_import", "mem_cluster_slot_export",
        "mem_cluster_slot_migration_output_buffer", "mem_cluster_slot_migration_input_buffer",
    ];

    /// <param name="stored">The prefixes and big keys of its shard.</param>
    public static MemoryReading Read(Server server, IReadOnlyList<MemoryCause> stored)
    {
        var info = server.Now!.Info;
        return new MemoryReading(server.Now.At, info.UsedMemory, info.Number("used_memory_rss"), info.Number("maxmemory"), Of(info, stored))
        {
            ResidentLimit = server.Resident?.Limit,
            Stated = server.Stated.MemoryBytes,
            Backlog = info.Number("repl_backlog_size"),
        };
    }

    /// <summary>The memory of keys and values. The server's own figure includes the tracking table, and can wrap below zero.</summary>
    public static long Dataset(ServerInfo info)
    {
        var reported = HasWrapped(info)
            ? info.Number("used_memory") - info.Number("used_memory_overhead") + info.Number("mem_clients_normal")
            : info.Number("used_memory_dataset");
        return Math.Max(0, reported - Tracking(info));
    }

    /// <summary>An estimate.</summary>
    public static long Tracking(ServerInfo info) =>
        (BytesPerTrackedKey * info.Number("tracking_total_keys")) + (BytesPerTrackedItem * info.Number("tracking_total_items"));

    /// <summary>Whether the keys leave too little room for the client buffers that the server reports.</summary>
    public static bool OverstatesBuffers(ServerInfo? info, MemoryExplanation? memory) => info is not null && SharesReplies(info)
        && 2 * memory?.Causes.Where(c => c.Kind == MemoryKind.ClientBuffers).Sum(c => c.Bytes) < info.Number("mem_clients_normal");

    // Valkey counts a large value in full for each reply that only refers to it.
    private static bool SharesReplies(ServerInfo info) => info.IsValkey && info.Release >= new Version(9, 1);

    private static bool HasWrapped(ServerInfo info) => info.Number("used_memory_overhead") > info.Number("used_memory");

    private static List<MemoryCause> Of(ServerInfo info, IReadOnlyList<MemoryCause> stored)
    {
        var (used, clients, scripts) = (info.Number("used_memory"), info.Number("mem_clients_normal"), info.Number("used_memory_scripts"));
        var replication = info.Number("mem_replication_backlog") + info.Number("mem_clients_slaves") + Buffers.Sum(info.Number);
        var process = info.Number("used_memory_startup") + info.Number("mem_cluster_links");
        var spare = Math.Max(0, used - scripts - replication - process - stored.Sum(part => part.Bytes));
        if (SharesReplies(info))
        {
            clients = HasWrapped(info) ? 0 : Math.Min(clients, spare);
        }

        var tracking = Math.Clamp(spare - clients, 0, Tracking(info));
        var data = Math.Max(0, used - clients - tracking - scripts - replication - process);

        // Connections also take memory that no counter has.
        if (info.Keys == 0 && stored.Count == 0)
        {
            (process, data) = (process + data, 0);
        }

        var scale = Math.Min(1, data / Math.Max(1.0, stored.Sum(part => part.Bytes)));
        var named = stored.Select(part => part with { Bytes = (long)(scale * part.Bytes) }).ToList();

        // The Lua heap and the program's code are resident, but are no part of the used memory.
        var outside = Math.Max(0, info.Number("used_memory_rss") - used);
        var heap = Math.Clamp(info.Number("used_memory_vm_total"), 0, outside);
        var code = Math.Clamp(info.Number("rss_overhead_bytes") - heap, 0, outside - heap);
        return
        [
            .. named, new(MemoryKind.Data, data - named.Sum(part => part.Bytes)), new(MemoryKind.ClientBuffers, clients),
            new(MemoryKind.Replication, replication), new(MemoryKind.Scripts, scripts + heap),
            new(MemoryKind.Fork, info.Number("current_cow_size")), new(MemoryKind.Fragmentation, outside - heap - code),
            new(MemoryKind.Other, process + code), new(MemoryKind.Tracking, tracking),
        ];
    }

    /// <summary>The cause and the remedy if client buffers hold much of maxmemory; otherwise null.</summary>
    public static string? BufferTrouble(ServerInfo info)
    {
        var (buffers, limit) = (new MemoryCause(MemoryKind.ClientBuffers, info.Number("mem_clients_normal")), info.Number("maxmemory"));
        return limit > 0 && !HasWrapped(info) && buffers.Bytes >= TroubleShare * limit
            ? $"Client buffers hold {Words.Bytes(buffers.Bytes)} of its maxmemory of {Words.Bytes(limit)}. {buffers.Remedy}" : null;
    }
}
