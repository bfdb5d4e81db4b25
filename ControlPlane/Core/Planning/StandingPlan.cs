using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.ControlPlane.Core.Planning.Value;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>Judges a plan that waits for a person under newer demand.</summary>
internal static class StandingPlan
{
    /// <summary>A plan that saves this much more is clearly better, unless that is little beside the waiting plan's own value.</summary>
    private const double ClearGain = 5 * Valuation.PlanPrice;

    private static readonly TimeSpan Young = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Whether it keeps waiting: the rules allow it, and the newer plan is not clearly more valuable. Without one, it has to be useful.
    /// </summary>
    /// <param name="newer">The planner's result for <paramref name="input"/>, with or without a plan.</param>
    public static bool Stays(Plan waiting, PlanningInput input, PlanningResult newer, PlanningOptions options)
    {
        var kept = Valuation.Of(waiting, input, options);
        if (!IsAllowed(waiting, kept.Placement, options))
        {
            return false;
        }

        if (newer.Plan is not { } other)
        {
            return IsUseful(kept);
        }

        var better = Valuation.Of(other, input, options);
        if (options.BytesPerCoAccess > 0 && SplitsGroup(kept.Placement) && !SplitsGroup(better.Placement))
        {
            return false;
        }

        // Near a limit, noise takes a plan's value away and gives it to a similar one.
        var gain = better.Value - kept.Value;
        return gain <= ClearGain || (IsUseful(kept) && gain <= options.ReplaceGain * better.Value && !IsOutgrown(waiting, kept, better));
    }

    /// <summary>A plan that exists needs only half the saving of a new one.</summary>
    public static bool IsUseful(Valuation plan) => plan.Saved > (plan.Price + Valuation.PlanPrice) / 2;

    /// <summary>Whether the rules still allow all of a plan's actions.</summary>
    /// <param name="after">The placement with the plan.</param>
    public static bool IsAllowed(Plan plan, Evaluation after, PlanningOptions options)
    {
        var (before, rules) = (after.Baseline, new PlacementRules(after.Model, options));
        bool MayMove(Move move) =>
            before.OwnerOf(move.Segment.Value) == after.Model.IndexOf(move.From) && rules.WhyStays(move.Segment.Value) is null;
        return after.Changes.Count == plan.Moves.Length + plan.Transfers.Length && plan.Moves.All(MayMove)
            && after.Changes.TrueForAll(change => !change.IsTransfer || rules.WhyNotLead(before, change.Item, change.To) is null)
            && rules.WhyNot(before, [.. after.Changes.Where(change => !change.IsTransfer)]) is null;
    }

    // A young overload got only the moves that paid at its age. A person should get the whole remedy once that pays too.
    private static bool IsOutgrown(Plan waiting, Valuation kept, Valuation better)
    {
        static IEnumerable<Easing> OfPresent(Valuation plan) => Easing.Of(plan).Where(easing => easing.Set.Kind == ScenarioKind.Present);

        var isSmall = 2 * better.Placement.Changes.Count >= 3 * waiting.ActionCount;
        return isSmall && kept.Placement.Model.Input.Now - waiting.MadeAt < Young && OfPresent(kept).Any(left =>
            left.After > 1 + PlanLimits.Far
            && OfPresent(better).Any(ended => ended.Subject.Index == left.Subject.Index && ended.After <= 1));
    }

    private static bool SplitsGroup(Evaluation after) =>
        PlanClumps.Binding(after.Model.Input.Links).Any(link => Benefit.IsSplit(after, link) && !Benefit.IsSplit(after.Baseline, link));
}
