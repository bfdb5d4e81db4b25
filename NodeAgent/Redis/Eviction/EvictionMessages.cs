using System.Buffers;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Eviction;

/// <summary>From a node at its memory limit to the leader of some of its replicas. On the wire in this order, as varints.</summary>
/// <param name="Round">Repeated in the response.</param>
/// <param name="Bytes">How much to evict; 0 only asks for an offer.</param>
/// <param name="Shards">The shards to evict from, each with the index that the requester has applied.</param>
internal sealed record EvictionRequest(ulong Round, long Bytes, IReadOnlyList<(ShardId Shard, ulong Applied)> Shards)
{
    /// <summary>Null if the frame is malformed.</summary>
    public static EvictionRequest? Read(ReadOnlySpan<byte> frame)
    {
        var reader = new WireReader(frame);
        var (round, bytes) = (reader.Varint(), reader.Number(0, long.MaxValue));
        var shards = new List<(ShardId, ulong)>();
        while (reader.Left > 0 && shards.Count <= ushort.MaxValue)
        {
            shards.Add((new ShardId((ushort)reader.Count(ushort.MaxValue)), reader.Varint()));
        }

        return reader.IsComplete ? new EvictionRequest(round, bytes, shards) : null;
    }

    public void Write(IBufferWriter<byte> to)
    {
        to.Varint(Round);
        to.Number(Bytes);
        foreach (var (shard, applied) in Shards)
        {
            to.Varint(shard.Value);
            to.Varint(applied);
        }
    }
}

/// <summary>A leader's response, sent once its deletions are applied. On the wire: round (varint), a flag, coldness (8 bytes).</summary>
/// <param name="Coldness">How cold its next victims are; null if it has none.</param>
internal sealed record EvictionOffer(ulong Round, long? Coldness)
{
    /// <summary>Null if the frame is malformed.</summary>
    public static EvictionOffer? Read(ReadOnlySpan<byte> frame)
    {
        var reader = new WireReader(frame);
        var (round, hasVictims, coldness) = (reader.Varint(), reader.Flag(), reader.I64());
        return reader.IsComplete ? new EvictionOffer(round, hasVictims ? coldness : null) : null;
    }

    public void Write(IBufferWriter<byte> to)
    {
        to.Varint(Round);
        to.Flag(Coldness is not null);
        to.I64(Coldness ?? 0);
    }
}
