using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>A segment while it is with one shard or node.</summary>
/// <param name="Node">The index of the leader.</param>
internal readonly record struct Lane(ushort Segment, ushort Shard, ushort Node);

/// <summary>
/// Where segments are grouped or filtered by owner, a segment that has moved has a lane under each of its owners. A column's load belongs
/// to the lane of the owner in the middle of that column. In all other views a segment has one lane.
/// </summary>
internal sealed class SegmentLanes
{
    /// <summary>The lane of a segment that is not shown.</summary>
    public const int None = -1;

    private readonly HeatmapOwners owners;
    private readonly HeatmapOrder order;
    private readonly List<Lane> lanes = [];

    // A segment's lanes form a linked list, which is nearly always one or two long.
    private readonly List<int> earlierLane = [];
    private readonly int[] latestLane;

    // By shard, at the time that has been reached: the index of its leader, or None if the filter excludes it.
    private readonly int[] nodeOfShard;

    public SegmentLanes(HeatmapInput input, HeatmapOwners owners)
    {
        (this.owners, order) = (owners, input.View.Order);
        latestLane = [.. Enumerable.Repeat(None, input.Map.SegmentCount)];
        nodeOfShard = new int[Math.Max(owners.Past.ShardLimit, owners.Ahead.ShardLimit)];
        var dependsOnOwners = input.View.IsFiltered || order is HeatmapOrder.Shard or HeatmapOrder.Node;

        // Growing would leave several copies of each list on the large object heap.
        Switches.Capacity = dependsOnOwners ? owners.Past.Versions.Length : 0;
        lanes.Capacity = earlierLane.Capacity = owners.Segments.Length + Switches.Capacity;
        Current = LanesIn(owners.Ahead.First);
        if (dependsOnOwners)
        {
            First = input.FirstForecastColumn == 0 ? Current : LanesIn(owners.Past.First);
            Follow(input);
        }
    }

    public List<Lane> All => lanes;

    /// <summary>The lane of each segment in the forecast.</summary>
    public int[] Current { get; }

    /// <summary>The lane of each segment at the start; null if the view does not depend on owners.</summary>
    public int[]? First { get; }

    /// <summary>The changes of lane, ascending by column.</summary>
    public List<(ushort Column, ushort Segment, int Lane)> Switches { get; } = [];

    public bool AreSameAs(List<Lane> others) =>
        MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(lanes)).SequenceEqual(MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(others)));

    /// <summary>The lane of a segment under an owner, or <see cref="None"/>.</summary>
    public int Find(int segment, ShardId shard, int node)
    {
        var lane = latestLane[segment];
        while (lane != None && !IsUnder(lanes[lane], shard, node))
        {
            lane = earlierLane[lane];
        }

        return lane;
    }

    private bool IsUnder(Lane lane, ShardId shard, int node) => order switch
    {
        HeatmapOrder.Shard => lane.Shard == shard.Value,
        HeatmapOrder.Node => lane.Shard == shard.Value && lane.Node == node,
        _ => true,
    };

    private int[] LanesIn(MapSnapshot map)
    {
        foreach (var shard in map.Shards)
        {
            Place(shard.Id, shard);
        }

        return [.. map.Owners.Select((shard, segment) => LaneOf(segment, shard))];
    }

    private void Place(ShardId shard, ShardPlacement? placement) =>
        nodeOfShard[shard.Value] = placement is not null && owners.Includes(placement) ? owners.NodeOf(placement) : None;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int LaneOf(int segment, ShardId shard)
    {
        var node = nodeOfShard[shard.Value];
        if (node == None || !owners.Includes(new SegmentId((ushort)segment)))
        {
            return None;
        }

        if (Find(segment, shard, node) is var known and not None)
        {
            return known;
        }

        lanes.Add(new Lane((ushort)segment, shard.Value, (ushort)node));
        earlierLane.Add(latestLane[segment]);
        return latestLane[segment] = lanes.Count - 1;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Follow(HeatmapInput input)
    {
        var (versions, next) = (owners.Past.Versions, 0);
        var (ownerOf, moved, isPlaced) = (owners.Past.First.Owners.ToArray(), new List<int>(), new bool[nodeOfShard.Length]);
        for (var column = 0; column < input.FirstForecastColumn; column++)
        {
            var middle = input.Columns[column].Start + (input.Columns[column].Span / 2);
            for (; next < versions.Length && versions[next].At <= middle; next++)
            {
                foreach (var delta in versions[next].Owners)
                {
                    ownerOf[delta.Segment.Value] = delta.To;
                    moved.Add(delta.Segment.Value);
                }

                foreach (var delta in versions[next].Shards)
                {
                    Place(delta.Shard, delta.After);
                    isPlaced[delta.Shard.Value] = true;
                }
            }

            if (isPlaced.AsSpan().Contains(true))
            {
                moved.AddRange(owners.Segments.Where(segment => isPlaced[ownerOf[segment].Value]));
                Array.Clear(isPlaced);
            }

            foreach (var segment in moved)
            {
                Switches.Add(((ushort)column, (ushort)segment, LaneOf(segment, ownerOf[segment])));
            }

            moved.Clear();
        }
    }
}
