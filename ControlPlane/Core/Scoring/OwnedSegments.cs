using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>The segments of each shard, found in one walk over the map: asking the map for one shard after the other takes as many walks as there are shards. Immutable.</summary>
internal sealed class OwnedSegments
{
    private readonly Dictionary<ShardId, int[]> segments;

    private OwnedSegments(ShardMap map, Dictionary<ShardId, int[]> segments) => (Map, this.segments) = (map, segments);

    /// <summary>The map that they were found in.</summary>
    public ShardMap Map { get; }

    /// <summary>Those of a map.</summary>
    public static OwnedSegments Of(ShardMap map)
    {
        var owned = map.Shards.ToDictionary(s => s.Id, _ => new List<int>());
        for (var s = 0; s < map.SegmentCount; s++)
        {
            if (owned.TryGetValue(map.Owners[s], out var own))
            {
                own.Add(s);
            }
        }

        return new OwnedSegments(map, owned.ToDictionary(o => o.Key, o => o.Value.ToArray()));
    }

    /// <summary>What a shard owns, ascending; empty for a shard that the map does not have. Not to be changed.</summary>
    public int[] Of(ShardId shard) => segments.GetValueOrDefault(shard) ?? [];
}
