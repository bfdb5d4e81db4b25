using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>Writes the reasons and warnings of a manual plan.</summary>
internal static class ManualText
{
    private const int MaxListed = 4;

    /// <summary>The share of a limit by which a peak has to rise to count as raised.</summary>
    private const double Noise = 0.001;

    public static (string Headline, string Reason) Reason(Plan plan, MoveSelection selection, ManualFacts facts)
    {
        var (cluster, target) = (facts.Cluster, plan.Moves[0].To);
        var segments = plan.Moves.Select(move => move.Segment).ToList();
        var place = facts.Terms.Place(target, cluster.Find(cluster.LeaderOf(target))?.Member.Name ?? "an unknown node");
        List<string> sentences = [$"Moves {Name(segments, facts)} ({Words.Bytes(plan.Moves.Sum(move => move.Bytes))}) to {place}."];
        if (selection.OtherSlots(segments, cluster.Layout) is { Count: > 0 } others)
        {
            sentences.Add(Along(others, facts.Terms));
        }

        if (selection.Segments(cluster.Layout).Except(segments).ToList() is [_, ..] staying)
        {
            sentences.Add($"The target already holds {Name(staying, facts)}.");
        }

        if (selection.Pin)
        {
            sentences.Add("What has moved is then pinned.");
        }

        return (sentences[0], string.Join(' ', sentences));
    }

    public static string MoveReason(MoveSelection selection) => selection.To == MoveRequest.Best
        ? "Chosen by an operator. The target has the most room for it."
        : "Chosen by an operator.";

    /// <summary>"segment 7", "segments 7, 9–12" or "slots 112–127".</summary>
    public static string Name(IReadOnlyList<SegmentId> segments, ManualFacts facts)
    {
        var (noun, numbers) = facts.Terms.HasPrimaries
            ? ("slot", MoveSelection.SlotsOf(segments, facts.Cluster.Layout))
            : ("segment", SlotSet.Of(segments.Select(segment => (int)segment.Value)));
        if (numbers.Ranges.Length > MaxListed)
        {
            return $"{numbers.Count} {noun}s";
        }

        return numbers.Count == 1 ? $"{noun} {numbers}" : $"{noun}s {Show.Slots(numbers.ToString())}";
    }

    /// <summary>One sentence for each node or shard that the plan takes over its limit, or further over it.</summary>
    public static IEnumerable<string> Warnings(IEnumerable<PlanHotSpot> spots, ClusterTerms terms) => spots
        .Where(spot => spot.After > spot.Limit && spot.After - spot.Before > Noise * spot.Limit)
        .Select(spot => spot.IsNode
            ? $"This move raises the CPU peak of {spot.Name} from {Words.Percent(spot.Before)} to {Words.Percent(spot.After)}, "
                + $"beyond its comfort zone of {Words.Percent(spot.Limit)}."
            : $"This move raises the peak of {spot.Name} from {terms.PlainLoad(spot.Before)} to {terms.PlainLoad(spot.After)}"
                + $"{terms.OfCpu}, beyond its limit of {terms.PlainLoad(spot.Limit)}.");

    /// <summary>One sentence for each key that looks like a pattern. The console shows a prefix as "feed:*".</summary>
    public static IEnumerable<string> PatternWarnings(IEnumerable<string> keys) => keys
        .Where(key => key.Contains('*', StringComparison.Ordinal)).Distinct().Take(MaxListed)
        .Select(key => $"\"{key}\" is taken as the name of one key, not as a pattern. Name each key, or a hash tag that they share.");

    private static string Along(SlotSet others, ClusterTerms terms)
    {
        var slots = others.Slots.ToHashSet();
        var tags = terms.KeyGroups().Groups.Where(group => group.Slot is { } slot && slots.Contains(slot))
            .OrderByDescending(group => group.Millicores).Take(MaxListed).Select(group => group.Name).ToList();
        var count = others.Count == 1 ? "1 other slot comes" : $"{others.Count} other slots come";
        var keys = tags.Count == 0 ? "" : $", including the keys of {string.Join(", ", tags)}";
        return $"{count} along ({Show.Slots(others.ToString(), MaxListed)}){keys}.";
    }
}
