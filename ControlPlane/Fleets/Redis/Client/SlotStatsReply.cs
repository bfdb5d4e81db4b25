using RESPite.Messages;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using StackExchange.Redis;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>Parses a reply to CLUSTER SLOT-STATS in place. As a tree of objects, it would be the largest cost of a poll.</summary>
internal static class SlotStatsReply
{
    /// <summary>Returns whether the slots have load counters; null if the reply has no slot.</summary>
    /// <exception cref="FormatException">The reply has another shape.</exception>
    public static SlotStats? AddTo(ICollection<SlotCounters> slots, RespResult reply, DateTimeOffset at)
    {
        try
        {
            var reader = reply.Read();
            SlotStats? stats = null;
            for (var left = reply.IsNull ? 0 : reader.AggregateLength(); left > 0; left--)
            {
                slots.Add(ReadSlot(ref reader, out var hasCpu) with { ReadAt = at });
                stats = hasCpu ? SlotStats.Enabled : SlotStats.Disabled;
            }

            return stats;
        }
        catch (Exception e) when (e is InvalidOperationException or EndOfStreamException)
        {
            throw new FormatException("CLUSTER SLOT-STATS is no list of slots with their counters.", e);
        }
    }

    private static SlotCounters ReadSlot(ref RespReader reader, out bool hasCpu)
    {
        reader.MoveNextAggregate();
        var slot = new SlotCounters((int)NextNumber(ref reader), 0, 0, 0, 0);
        hasCpu = false;
        reader.MoveNextAggregate();
        for (var fields = reader.AggregateLength() / 2; fields > 0; fields--)
        {
            reader.MoveNextScalar();
            if (reader.Is("key-count"u8))
            {
                slot = slot with { Keys = NextNumber(ref reader) };
            }
            else if (reader.Is("cpu-usec"u8))
            {
                (slot, hasCpu) = (slot with { CpuMicros = NextNumber(ref reader) }, true);
            }
            else if (reader.Is("network-bytes-in"u8))
            {
                slot = slot with { BytesIn = NextNumber(ref reader) };
            }
            else if (reader.Is("network-bytes-out"u8))
            {
                slot = slot with { BytesOut = NextNumber(ref reader) };
            }
            else if (reader.Is("memory-bytes"u8))
            {
                slot = slot with { MemoryBytes = NextNumber(ref reader) };
            }
            else
            {
                reader.MoveNext();
                reader.SkipChildren();
            }
        }

        return slot;
    }

    private static long NextNumber(ref RespReader reader)
    {
        reader.MoveNextScalar();
        return reader.ReadInt64();
    }
}
