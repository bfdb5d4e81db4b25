using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>The slots of segments and shards, as the read models show them.</summary>
internal static class SegmentSlots
{
    /// <summary>A segment's lowest and highest slot and all its slots as text; -1 and empty if it has none.</summary>
    public static (int First, int Last, string Text) Of(FleetState state, SegmentId segment)
    {
        var slots = SetOf(state, segment.Value);
        return slots.Count == 0 ? (-1, -1, "") : (slots.Ranges[0].First, slots.Ranges[^1].Last, slots.ToString());
    }

    /// <summary>The number of slots of each shard that owns any.</summary>
    public static Dictionary<ShardId, int> CountByShard(FleetState state)
    {
        var counts = new Dictionary<ShardId, int>();
        for (var segment = 0; segment < state.Map.SegmentCount; segment++)
        {
            var owner = state.Map.Owners[segment];
            counts[owner] = counts.GetValueOrDefault(owner) + SetOf(state, segment).Count;
        }

        return counts;
    }

    // A layout ends with the last segment that has a slot.
    private static SlotSet SetOf(FleetState state, int segment) =>
        segment < state.Layout.SegmentCount ? state.Layout.SlotsOf(new SegmentId((ushort)segment)) : SlotSet.Empty;
}
