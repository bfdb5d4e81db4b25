using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Accounts.Core;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Agents.Core;

/// <summary>Divides a node's memory by its own counters, and its data by the sampled keys.</summary>
internal static class NodeMemoryAccount
{
    /// <summary>A node keeps up to 4 MB of each shard's log for followers that are a little behind.</summary>
    private const long UsualLogBytes = 64 << 20;

    /// <param name="stored">The prefixes and big keys of its replicas.</param>
    public static MemoryReading Read(NodeMemory memory, IReadOnlyList<MemoryCause> stored, DateTimeOffset at)
    {
        var (data, unused) = (Math.Max(0, memory.Used - memory.Copies), Math.Max(0, memory.Reserved - memory.Used));
        var scale = Math.Min(1, data / Math.Max(1.0, stored.Sum(part => part.Bytes)));
        var named = stored.Select(part => part with { Bytes = (long)(scale * part.Bytes) }).ToList();
        List<MemoryCause> parts =
        [
            .. named, new(MemoryKind.Data, data - named.Sum(part => part.Bytes)), new(MemoryKind.Copies, memory.Copies),
            new(MemoryKind.ClientBuffers, memory.ClientBuffers), new(MemoryKind.Replication, memory.Log),
            new(MemoryKind.Scripts, memory.Scripts),
        ];
        long Rest() => Math.Max(0, memory.Resident - parts.Sum(part => part.Bytes));
        parts.Add(new MemoryCause(MemoryKind.Fragmentation, Math.Min(unused, Rest())));
        parts.Add(new MemoryCause(MemoryKind.Other, Rest()));
        return new MemoryReading(at, memory.Used, memory.Resident, memory.Max, parts)
        {
            ResidentLimit = memory.Limit,
            Stated = memory.Limit,
            Backlog = UsualLogBytes,
            CountsOnlyData = true,
        };
    }
}
