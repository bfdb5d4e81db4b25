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

    /// <summary>
    /// Whether it keeps waiting: the rules allow it, it is still useful, and the newer result is not clearly more valuable.
    /// </summary>
    /// <param name="newer">The planner's result for <paramref name="input"/>, with or without a plan.</param>
    public static bool Stays(Plan waiting, PlanningInput input, PlanningResult newer, PlanningOptions options)
    {
        var kept = Valuation.Of(waiting, input, options);
        if (!IsAllowed(waiting, kept.Placement, options) || !IsUseful(kept))
        {
            return false;
        }

        if (newer.Plan is not { } other)
        {
            return true;
        }

        var better = Valuation.Of(other, input, options);
        if (options.BytesPerCoAccess > 0 && SplitsGroup(kept.Placement) && !SplitsGroup(better.Placement))
        {
            return false;
        }

        return better.Value - kept.Value <= Math.Max(ClearGain, options.ReplaceGain * better.Value);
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

    private static bool SplitsGroup(Evaluation after) =>
        PlanClumps.Binding(after.Model.Input.Links).Any(link => Benefit.IsSplit(after, link) && !Benefit.IsSplit(after.Baseline, link));
}
