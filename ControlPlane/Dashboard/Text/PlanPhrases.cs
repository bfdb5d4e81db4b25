using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Steering;

namespace ShardConsole.ControlPlane.Dashboard.Text;

/// <summary>What the list of plans and a plan's page both say.</summary>
internal static class PlanPhrases
{
    private const int MaxNames = 3;

    /// <summary>The label of a plan that is not for predicted load; otherwise null.</summary>
    public static string? Label(PlanSummary plan) => plan.Purpose switch
    {
        PlanKinds.Membership => "fill or drain",
        PlanKinds.Resize or PlanKinds.Revert or PlanKinds.CoLocate or PlanKinds.Manual or PlanKinds.Balance or Planner.Reactive =>
            plan.Purpose,
        SteeringPlanner.Kind => "leader balancing",
        RebalancePlanner.Kind => "low priority",
        _ => null,
    };

    public static string Value(PlanHotSpot spot, double value, ClusterTerms terms) =>
        spot.IsNode ? Show.Percent(value) : terms.Load(value);

    public static GlossaryEntry Limit(PlanHotSpot spot) => spot.IsNode ? Glossary.ComfortZone : Glossary.ShardingThreshold;

    public static string Minutes(double minutes) => minutes < 0.5 ? "0" : Show.Seconds(60 * minutes);

    /// <summary>Null unless the plan is overdue.</summary>
    public static string? Overdue(PlanSummary plan, DisplayZone zone, DateTimeOffset now) => !plan.Overdue ? null
        : $"Overdue: the overload {(plan.UsefulUntil > plan.MadeAt ? "was predicted for" : "had begun by")} "
            + $"{zone.When(plan.UsefulUntil, now)}."
            + (plan.ReassessedAt is { } at ? $" The time over the limit was recomputed at {zone.When(at, now)}." : "");

    /// <summary>Why a plan would not run when chosen, or not in time; null if it would.</summary>
    public static string? Timing(PlanEta? eta, DisplayZone zone, DateTimeOffset now)
    {
        if (eta is null or { LateFor: null, Obstacle: null })
        {
            return null;
        }

        return $"{PlanEtaText.Late(eta, now, at => zone.When(at, now))} {zone.InText(PlanEtaText.Delay(eta) ?? "", now)}".Trim();
    }

    /// <summary>Null unless an overload comes before the plan will have run.</summary>
    public static string? Late(PlanSummary plan, DisplayZone zone, DateTimeOffset now) =>
        plan.LateFor is null ? null : Timing(plan.Eta, zone, now);

    /// <summary>The hot spots that a plan leaves, or that a revert brings back; null if there are none.</summary>
    public static string? Remaining(PlanSummary plan, ClusterTerms terms)
    {
        // Once a plan has run, the measurement overrules the prediction. What a late plan leaves is a matter of its time, and is said so.
        if (plan.MayBeUndone || plan.Promise is { Verdict: PromiseVerdict.Kept } || plan.LateFor is not null)
        {
            return null;
        }

        // What a manual plan raises is among its warnings.
        var spots = plan.HotSpots.Where(s => s.Remains && !(plan.Purpose == PlanKinds.Manual && s.After > s.Before))
            .OrderByDescending(s => s.After / s.Limit).ToList();
        var returning = plan.Reverts is null ? [] : spots.FindAll(s => s.After > s.Before);
        var named = returning.Count > 0 ? returning : spots;
        var list = string.Join(", ", named.Take(MaxNames).Select(spot => Excess(spot, plan.IsForRisk ? "up to" : "peak", terms)))
            + (named.Count > MaxNames ? " and others" : "");
        return spots.Count == 0 ? null
            : returning.Count > 0 ? $"Reverting brings back {(named.Count == 1 ? "a hot spot" : "hot spots")}: {list}."
            : $"Not resolved by this plan: {list}.";
    }

    /// <summary>"7 of 8 done, 1 rolled back".</summary>
    public static string Progress(PlanSummary plan) =>
        plan.Resize is { } resize ? CapacityText.Of(resize) : $"{plan.MovesDone} of {plan.ActionCount} done"
        + (plan.MovesRolledBack > 0 ? $", {plan.MovesRolledBack} rolled back" : "")
        + (plan.MovesCancelled > 0 ? $", {plan.MovesCancelled} cancelled" : "")
        + (plan.MovesFailed > 0 ? $", {plan.MovesFailed} failed" : "")
        + (Skipped(plan) is > 0 and var skipped ? $", {skipped} skipped after a new check of the load" : "");

    private static int Skipped(PlanSummary plan) => plan.State != PlanState.Done ? 0
        : plan.ActionCount - plan.MovesDone - plan.MovesRolledBack - plan.MovesCancelled - plan.MovesFailed;

    private static string Excess(PlanHotSpot spot, string label, ClusterTerms terms)
    {
        var (peak, limit) = (Value(spot, spot.After, terms), Value(spot, spot.Limit, terms));
        var origin = spot.Before <= spot.Limit ? "new, " : "";
        return $"{spot.Name} ({origin}{(peak == limit ? $"just over its limit of {limit}" : $"{label} {peak}, limit {limit}")})";
    }
}
