using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Members.Core;

/// <summary>What segments that change their shard find of memory.</summary>
/// <param name="Bytes">What each node has left inside its comfort zone; one that is missing or NaN is not limited.</param>
/// <param name="BytesOf">Bytes of keys and values of a segment.</param>
internal sealed record MemoryLeft(IReadOnlyDictionary<NodeId, double> Bytes, Func<SegmentId, long> BytesOf);

/// <summary>The same while segments are given away one by one.</summary>
/// <param name="left">Null: nobody is limited.</param>
internal sealed class MemoryBook(ShardMap map, MemoryLeft? left)
{
    private readonly Dictionary<NodeId, long> taken = [];

    /// <summary>Gives a segment to a shard if each node that has to copy it has memory for it; false: nothing has changed.</summary>
    public bool TryTake(SegmentId segment, ShardId to)
    {
        var bytes = left?.BytesOf(segment) ?? 0;
        if (bytes == 0)
        {
            return true;
        }

        // Who holds a replica of its present shard has the segment already.
        NodeId[] copying = [.. map.Find(to)!.Replicas.Except(map.Find(map.OwnerOf(segment))?.Replicas ?? [])];
        if (Array.Exists(copying, n => left!.Bytes.GetValueOrDefault(n, double.NaN) < taken.GetValueOrDefault(n) + bytes))
        {
            return false;
        }

        foreach (var node in copying)
        {
            taken[node] = taken.GetValueOrDefault(node) + bytes;
        }

        return true;
    }
}
