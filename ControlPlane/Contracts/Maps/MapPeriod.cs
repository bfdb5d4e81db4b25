using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts.Maps;

/// <summary>The part of a timeline that a view covers.</summary>
internal sealed class MapPeriod
{
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public MapPeriod(MapTimeline timeline, DateTimeOffset from, DateTimeOffset to)
    {
        First = timeline.At(from);
        Versions = [.. timeline.Between(from, to)];
        var placements = First.Shards.ToList();
        foreach (var version in Versions)
        {
            foreach (var delta in version.Shards)
            {
                if (delta.After is not null)
                {
                    placements.Add(delta.After);
                }
            }
        }

        Placements = placements;
        ShardLimit = 1 + placements.Select(shard => (int)shard.Id.Value).DefaultIfEmpty().Max();
    }

    /// <summary>The map at the start.</summary>
    public MapSnapshot First { get; }

    public ImmutableArray<MapVersion> Versions { get; }

    /// <summary>Every placement that a shard had in the period, the oldest first.</summary>
    public IReadOnlyList<ShardPlacement> Placements { get; }

    /// <summary>Above the value of every <see cref="ShardId"/> of the period.</summary>
    public int ShardLimit { get; }

    /// <summary>A period in which the map does not change.</summary>
    public static MapPeriod Constant(MapSnapshot map) => new(MapTimeline.Assuming(map), default, default);

    public static MapPeriod Covering(MapTimeline timeline, SegmentMatrix load) =>
        load.Starts.Count == 0 ? Constant(timeline.Latest) : new MapPeriod(timeline, load.Starts[0], load.Starts[^1] + load.Spans[^1]);
}
