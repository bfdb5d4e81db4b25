using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>Two segments that are used together. Their slots are set where the slots of a segment can change.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
internal sealed record SeparatedPair(int One, int Other, SlotSet? OneSlots, SlotSet? OtherSlots);

/// <summary>The pairs of co-accessed segments that share a shard before a plan, and not after it.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Strongest">The first few of them.</param>
internal sealed record SeparatedPairs(int Count, IReadOnlyList<SeparatedPair> Strongest)
{
    private const int MaxNamed = 3;

    /// <summary>Null if the plan separates none.</summary>
    public static SeparatedPairs? Of(Plan plan, FleetState state, IReadOnlyList<SegmentLink> links)
    {
        var moves = plan.Moves.ToLookup(move => move.Segment, move => move.To);
        var running = ClusterMoves.UnderWay(state.Migrations, null).Where(move => !move.HasArrived).ToLookup(m => m.Segment, m => m.To);
        ShardId Before(SegmentId segment) => running[segment].FirstOrDefault(state.Map.OwnerOf(segment));
        ShardId After(SegmentId segment) => moves[segment].FirstOrDefault(Before(segment));

        var separated = PlanClumps.Binding(links).Where(link => Math.Max(link.One.Value, link.Other.Value) < state.Map.SegmentCount)
            .Where(link => Before(link.One) == Before(link.Other) && After(link.One) != After(link.Other)).ToList();
        var strongest = separated.OrderByDescending(link => link.PerSecond).Take(MaxNamed).Select(link =>
            new SeparatedPair(link.One.Value, link.Other.Value, state.OwnLayout?.SlotsOf(link.One), state.OwnLayout?.SlotsOf(link.Other)));
        return separated.Count == 0 ? null : new SeparatedPairs(separated.Count, [.. strongest]);
    }

    public string Warning()
    {
        static string Name(int segment, SlotSet? slots) => slots is null ? $"segment {segment}" : $"slots {Show.Slots($"{slots}", 2)}";

        var named = string.Join("; ", Strongest.Select(p => $"{Name(p.One, p.OneSlots)} from {Name(p.Other, p.OtherSlots)}"));
        var more = Count > Strongest.Count ? $"; and {Show.Of(Count - Strongest.Count, "more pair")}" : "";
        return $"This plan separates keys that are used together: {named}{more}. Clients that use both will need two shards.";
    }
}
