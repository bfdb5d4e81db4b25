using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Server;

/// <summary>MEMORY STATS, with those of Redis's fields that a node can measure. It covers all replicas on the node.</summary>
internal static class MemoryStatsRow
{
    public static CommandSpec Row => NodeRow.Of("memory|stats", 2, CommandFlags.None, "4.0.0", "Returns details of memory use.", Answer);

    /// <summary>A quotient that is 0 for an empty node.</summary>
    public static double Ratio(long part, long whole) => whole > 0 ? part / (double)whole : 0;

    private static void Answer(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var node = client.Services;
        var (keys, _, dataBytes) = InfoSections.CountHeld(node.View, onlyLed: false);
        var (used, peak) = node.Observer.Samples.SampleMemory();
        var (reserved, resident) = (NativeArena.Shared.BytesReserved, Environment.WorkingSet);
        (string Name, long Value)[] counts =
        [
            ("peak.allocated", peak), ("total.allocated", used), ("clients.normal", node.Clients.BufferBytes),
            ("cluster.links", node.View.Links.Sum(link => link.SendBufferBytes)), ("overhead.total", Math.Max(0, used - dataBytes)),
            ("keys.count", keys), ("keys.bytes-per-key", (long)Ratio(used, keys)), ("dataset.bytes", dataBytes),
            ("allocator.allocated", used), ("allocator.active", reserved), ("allocator-fragmentation.bytes", reserved - used),
            ("fragmentation.bytes", resident - used),
        ];
        (string Name, double Value)[] ratios =
        [
            ("dataset.percentage", 100 * Ratio(dataBytes, used)), ("peak.percentage", 100 * Ratio(used, peak)),
            ("allocator-fragmentation.ratio", Ratio(reserved, used)), ("fragmentation", Ratio(resident, used)),
        ];
        reply.Map(counts.Length + ratios.Length);
        foreach (var (name, value) in counts)
        {
            reply.Bulk(name);
            reply.Integer(value);
        }

        foreach (var (name, value) in ratios)
        {
            reply.Bulk(name);
            reply.Double(Math.Round(value, 2));
        }
    }
}
