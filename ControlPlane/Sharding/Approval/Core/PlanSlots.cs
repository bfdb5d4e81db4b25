using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>Checks a plan's slots against a cluster in which other tools can move slots too.</summary>
internal static class PlanSlots
{
    /// <summary>The slots of each move; null where the slots of a segment never change.</summary>
    public static IReadOnlyList<SlotSet>? Of(Plan plan, FleetState state) =>
        state.OwnLayout is { } layout && plan.Resize is null ? [.. plan.Moves.Select(m => layout.SlotsOf(m.Segment))] : null;

    public static bool HaveArrived(SlotSet slots, ShardId target, FleetState state) =>
        slots.Slots.All(slot => state.Map.OwnerOf(state.Layout.SegmentOf(slot)) == target);

    /// <summary>Why a move is no longer what was approved; null if it is.</summary>
    public static string? WhyChanged(Plan plan, IReadOnlyList<SlotSet>? planned, int number, FleetState state) =>
        planned?.ElementAtOrDefault(number - 1) is { } slots && plan.Moves[number - 1].Segment is var segment
            && state.OwnLayout?.SlotsOf(segment) is { } now && now != slots
            ? $"segment {segment} now has slots {now.Brief()} instead of {slots.Brief()}" : null;

    /// <summary>Primaries that the plan would leave without a slot although they are not being emptied.</summary>
    public static IEnumerable<string> LastSlots(Plan plan, FleetState state)
    {
        var moving = plan.Moves.Select(m => (int)m.Segment.Value).ToHashSet();
        var keeping = state.Map.Owners.Where((_, segment) =>
            !moving.Contains(segment)).Concat(plan.Moves.Select(m => m.To)).Concat(state.Retiring);
        return plan.Moves.Select(m => m.From).Except(keeping).Select(shard =>
            $"it would take the last slots of {state.Find(state.LeaderOf(shard))?.Member.Name ?? shard.ToString()}, which would turn "
            + "that primary into a replica; empty the primary instead");
    }
}
