using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Plans;

/// <summary>The sentence under a plan's title: what it moves, and what that achieves.</summary>
/// <param name="Verb">"Moves".</param>
/// <param name="What">"12 segments off s-07".</param>
/// <param name="Rest">What follows, with its punctuation.</param>
internal sealed record PlanHeadline(string Verb, string What, string Rest)
{
    private const int MaxNames = 4;

    /// <param name="primaryOf">Names a move's source where the cluster has primaries; otherwise null.</param>
    public static PlanHeadline Of(
        PlanDetail plan, Func<PlanMove, string>? primaryOf, DisplayZone zone, DateTimeOffset now, ClusterTerms terms)
    {
        var s = plan.Summary;
        var hasRun = s.State is PlanState.Done or PlanState.Failed or PlanState.Halted;
        var verb = !s.State.IsEnded() ? "Moves" : !hasRun ? "Would have moved" : s.MovesDone == s.ActionCount ? "Moved" : "Planned to move";
        var deadline = !s.State.IsEnded() && s.LateFor is null && s.UsefulUntil > now ? $" before {zone.When(s.UsefulUntil, now)}" : "";
        var progress = s.State == PlanState.Running || (hasRun && s.MovesDone < s.ActionCount) ? $" {PlanPhrases.Progress(s)}." : "";

        // The chart below follows the latest forecast. The figures of a plan that has started do not.
        var effect = s.Overdue || s.LateFor is not null || s.State.IsEnded() || s.State == PlanState.Running
            ? "" : Effect(plan, zone, now, terms);
        return new PlanHeadline(verb, string.Join(" and ", Parts(plan, primaryOf)), $"{deadline}{effect}.{progress}");
    }

    private static IEnumerable<string> Parts(PlanDetail plan, Func<PlanMove, string>? primaryOf)
    {
        if (plan.Transfers.Count > 0)
        {
            var shards = Few(plan.Transfers.Select(t => t.Transfer.Shard), "shard");
            yield return $"the leadership of {shards} off {Few(plan.Transfers.Select(t => t.FromName), "node")}";
        }

        if (plan.Moves.Count > 0)
        {
            yield return primaryOf is null
                ? $"{Show.Of(plan.Moves.Count, "segment")} off {Few(plan.Moves.Select(m => m.Move.From), "shard")}"
                : $"{Show.Of(plan.Moves.Sum(m => SlotSet.Parse(m.Slots).Count), "slot")} off {Few(plan.Moves.Select(primaryOf), "node")}";
        }

        if (plan.Replacements.Count > 0)
        {
            yield return $"{Show.Of(plan.Replacements.Count, "replica")} off {Few(plan.Replacements.Select(r => r.FromName), "node")}";
        }
    }

    // A plan without a CPU hot spot is described by its busiest node.
    private static string Effect(PlanDetail plan, DisplayZone zone, DateTimeOffset now, ClusterTerms terms)
    {
        if (plan.Summary.Findings is [{ Kind: FindingKind.PastOverload } past, ..])
        {
            return $". With that placement, {FindingText.Subject(past, terms)} would have peaked at "
                + $"{FindingText.Value(past, past.After, terms)} instead of {FindingText.Value(past, past.Before, terms)} in the last days";
        }

        var spot = plan.Summary.HotSpots is [var first, ..] ? first : plan.Nodes.MaxBy(n => n.Before) is { } node
            ? new PlanHotSpot(PlanHotSpot.Node, node.Name, node.Before, node.After, double.NaN) : null;
        if (spot is null || !double.IsFinite(spot.Before + spot.After))
        {
            return "";
        }

        var (before, after) = (PlanPhrases.Value(spot, spot.Before, terms), PlanPhrases.Value(spot, spot.After, terms));
        var until = plan.Summary.PlannedUntil is { } end ? $" until {zone.When(end, now)}" : "";
        var limit = double.IsFinite(spot.Limit) ? $" (limit {PlanPhrases.Value(spot, spot.Limit, terms)})" : "";
        var peaks = plan.Summary.IsForRisk ? "may reach" : "peaks at";
        return before == after ? "" : $", so that {spot.Name} {peaks} {after} instead of {before}{until}{limit}";
    }

    private static string Few<T>(IEnumerable<T> all, string one) =>
        all.Distinct().Order().ToList() is var names && names.Count <= MaxNames ? string.Join(", ", names) : Show.Of(names.Count, one);
}
