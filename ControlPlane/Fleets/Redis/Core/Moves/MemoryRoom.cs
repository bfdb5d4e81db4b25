using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>
/// Keeps a move from making its target evict. Valkey evicts the target's own keys for an import; Redis does so afterwards.
/// </summary>
internal static class MemoryRoom
{
    /// <summary>A move may fill a server to this ratio of its limit.</summary>
    private const double MostFull = 0.9;

    /// <summary>A running job is cancelled at this ratio, which clients' writes can reach meanwhile.</summary>
    private const double CancelAt = 0.95;

    /// <summary>MEMORY USAGE accounts for 83 to 88 % of what keys add to used_memory.</summary>
    private const double Overhead = 1.25;

    /// <summary>The most that any slots of a server can hold.</summary>
    public static long AllDataOf(Server source) =>
        source.Now!.Info.Number("used_memory") - source.Now.Info.Number("used_memory_startup");

    /// <summary>Why the target or one of its replicas cannot take so many bytes; null if all can.</summary>
    public static string? WhyNot(RedisShard target, long bytes)
    {
        foreach (var server in target.Servers)
        {
            // Imported keys also pass through the replication backlog, which counts towards maxmemory.
            var info = server.Now!.Info;
            var backlog = info.Number("repl_backlog_active") * (info.Number("repl_backlog_size") - info.Number("repl_backlog_histlen"));
            var (needed, free) =
                ((long)(Overhead * bytes) + Math.Clamp(backlog, 0, bytes), (long)(MostFull * info.MemoryLimit) - info.UsedMemory);
            if (info.MemoryLimit > 0 && needed > free)
            {
                return $"{server.Name} has {Words.Bytes(Math.Max(0, free))} free below {Words.Percent(MostFull)} of its maxmemory, and the "
                    + $"slots need {Words.Bytes(needed)}. Raise its maxmemory, or move the slots to another primary.";
            }
        }

        return null;
    }

    /// <summary>Why a running job has to stop; null while the target has room.</summary>
    public static string? WhyStop(RedisShard target) => target.Servers
        .Where(s => s.Now?.Info is { MemoryLimit: > 0 } info && info.UsedMemory > CancelAt * info.MemoryLimit)
        .Select(s => $"{s.Name} reached {Words.Percent(CancelAt)} of its maxmemory during the copy.").FirstOrDefault();
}
