namespace ShardConsole.Shared.Cluster;

/// <summary>Makes the genesis of a new cluster from the nodes that have enrolled.</summary>
public static class Founding
{
    /// <summary>Version of everything on disk and on the wire that a genesis starts with.</summary>
    public const int FormatVersion = 1;

    /// <summary>
    /// Founds a cluster: <paramref name="shardsPerNode"/> shards for each node, which is their preferred leader; replicas by
    /// <see cref="ReplicaSpread"/>; segments by the <see cref="PlacementRing"/>; 1, 3 or 5 voters of the meta group, in as many zones as there are.
    /// </summary>
    /// <param name="clusterId">Identity of the cluster, drawn by the caller.</param>
    /// <param name="members">Nodes in the order of their names; at least one.</param>
    /// <param name="segmentCount">A power of two from 64 to 16384.</param>
    /// <param name="shardsPerNode">1..64.</param>
    /// <param name="replicationFactor">Replicas of each shard; null for 3, or the number of nodes where there are fewer.</param>
    /// <exception cref="ArgumentException">A value is outside its range; the message names it.</exception>
    public static Genesis Create(
        string clusterId, IReadOnlyList<Member> members, int segmentCount, int shardsPerNode, int? replicationFactor)
    {
        if (members.Count == 0)
        {
            throw new ArgumentException("Bootstrapping a cluster needs at least one node.");
        }

        if (shardsPerNode is < 1 or > 64)
        {
            throw new ArgumentException($"Shards per node {shardsPerNode} is outside 1..64.");
        }

        var factor = replicationFactor ?? Math.Min(3, members.Count);
        if (factor < 1 || factor > members.Count)
        {
            throw new ArgumentException($"Replication factor {factor} is outside 1..{members.Count}, the number of nodes.");
        }

        var spread = new ReplicaSpread(members);
        ShardInfo[] shards = [.. Enumerable.Range(0, members.Count * shardsPerNode).Select(i => spread.Next(new ShardId((ushort)(i + 1)), i % members.Count, factor))];
        var voters = members.Count >= 5 ? 5 : members.Count >= 3 ? 3 : 1;
        var map = new ShardMap
        {
            Epoch = 1,
            Owners = PlacementRing.Assign(segmentCount, shards.Select(s => s.Id)),
            Shards = [.. shards],
        };
        return new Genesis(
            clusterId, FormatVersion, segmentCount, factor, [.. members], [.. ReplicaSpread.OverZones([], members, voters).Select(m => m.Id).Order()], map);
    }
}
