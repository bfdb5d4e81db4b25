using System.Runtime.CompilerServices;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts.Maps;

/// <summary>A mutable map that steps through versions. A step costs only as much as it changes.</summary>
internal sealed class MapCursor(MapSnapshot map)
{
    private readonly ShardId[] owners = [.. map.Owners];
    private readonly Dictionary<ShardId, ShardPlacement> shards = map.Shards.ToDictionary(shard => shard.Id);

    /// <summary>Starts at a time. It goes back from the latest map, since most views are of the recent past.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public MapCursor(MapTimeline timeline, DateTimeOffset time)
        : this(timeline.Latest)
    {
        var later = timeline.Between(time, DateTimeOffset.MaxValue);
        for (var i = later.Length - 1; i >= 0; i--)
        {
            foreach (var delta in later[i].Owners)
            {
                owners[delta.Segment.Value] = delta.From;
            }

            foreach (var delta in later[i].Shards)
            {
                Set(delta.Shard, delta.Before);
            }
        }
    }

    public ReadOnlySpan<ShardId> Owners => owners;

    public IReadOnlyDictionary<ShardId, ShardPlacement> Shards => shards;

    public void Apply(MapVersion version)
    {
        foreach (var delta in version.Owners)
        {
            owners[delta.Segment.Value] = delta.To;
        }

        foreach (var delta in version.Shards)
        {
            Set(delta.Shard, delta.After);
        }
    }

    public MapSnapshot ToSnapshot() => new([.. owners], [.. shards.Values.OrderBy(shard => shard.Id)]);

    private void Set(ShardId shard, ShardPlacement? placement)
    {
        if (placement is null)
        {
            shards.Remove(shard);
            return;
        }

        shards[shard] = placement;
    }
}
