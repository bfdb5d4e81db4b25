using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>
/// What the demonstration reads one after the other, as an application does that looks up a cart, its article and its price: so that the page of access patterns has something to find.
/// Of each node two baskets of three segments, one within a shard and one cut between two. Pure.
/// </summary>
internal static class DemoBaskets
{
    /// <summary>Segments of a basket.</summary>
    public const int Length = 3;

    /// <summary>The baskets; a node that leads less than two shards with as many segments has none.</summary>
    public static IReadOnlyList<int[]> Of(ShardMap map)
    {
        var baskets = new List<int[]>();
        foreach (var node in map.Shards.OrderBy(s => s.Id).GroupBy(s => s.PreferredLeader))
        {
            var shards = node.Select(shard => Enumerable.Range(0, map.SegmentCount).Where(i => map.Owners[i] == shard.Id).ToArray()).Where(s => s.Length >= 2 * Length).Take(2).ToArray();
            if (shards is [var one, var other])
            {
                baskets.Add(one[..Length]);
                baskets.Add([one[Length], other[0], other[1]]);
            }
        }

        return baskets;
    }
}
