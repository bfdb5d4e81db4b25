using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>Judges a plan that has not started under a newer outlook.</summary>
internal static class WaitingPlan
{
    /// <summary>
    /// Whether a plan keeps waiting for approval, so that operators do not find another one after every forecast. It does while it is
    /// allowed and worth its moves, and the newer result neither leaves clearly less overload nor splits clearly fewer co-accesses.
    /// </summary>
    /// <param name="newer">The planner's result for <paramref name="input"/>, with or without a plan.</param>
    public static bool Stays(Plan waiting, PlanningInput input, PlanningResult newer, PlanningOptions options)
    {
        if (waiting.Kind != Planner.Reactive && (waiting.Kind != Planner.Predictive || input.Scores.Reactive is not null))
        {
            return false;
        }

        // The demand on a saturated node is a guess that comes and goes with each poll, so the served load can keep a plan too.
        return StaysUnder(input.For(newer.Basis), waiting, newer, options)
            || (input.Scores.IsOverNow && StaysUnder(input.ForFullNodes(), waiting, newer, options));
    }

    private static bool StaysUnder(PlanningInput input, Plan waiting, PlanningResult newer, PlanningOptions options)
    {
        var before = Evaluation.Of(input);
        var steps = before.Model.Field.StepsBefore(newer.PlannedUntil ?? DateTimeOffset.MaxValue);
        if (TryApply(waiting, before, steps, options) is not { } kept || !Planner.IsWorthIt(kept, steps, options))
        {
            return false;
        }

        var other = before.With(newer.Plan?.Moves ?? [], newer.Plan?.Transfers ?? []);
        bool SplitsGroup(Evaluation after) =>
            PlanClumps.Binding(input.Links).Any(link => Benefit.IsSplit(after, link) && !Benefit.IsSplit(before, link));

        if (newer.Plan is not null && options.BytesPerCoAccess > 0 && SplitsGroup(kept) && !SplitsGroup(other))
        {
            return false;
        }

        var objective = Objective.ForOverload(steps, options);
        var bytes = new CopyPrice(before.Model, options).Bytes(before, [.. kept.Changes.Where(change => !change.IsTransfer)]);
        var splits = newer.Plan is null ? 0 : options.BytesPerCoAccess * (Benefit.CrossShardRate(kept) - Benefit.CrossShardRate(other));

        // Noise alone takes a node just over its limit and back, so only a clear difference counts.
        var worse = kept.HotSpots(steps).Where(spot =>
            kept.Peak(spot, steps) > Math.Max(spot.Limit, other.Peak(spot, steps)) + (PlanLimits.Margin * spot.Capacity)).ToList();
        var left = objective.CostOf(kept);
        var isOutdone = worse.Count > 0 && left - objective.CostOf(other) > options.ReplaceGain * (objective.CostOf(before) - left);
        return !isOutdone && worse.TrueForAll(spot => other.IsHot(spot, steps)) && splits <= options.ReplaceGain * Math.Abs(bytes);
    }

    /// <summary>Whether the overload that a plan is scheduled for has already begun.</summary>
    /// <param name="input">Does not count the plan's actions as under way.</param>
    public static bool IsOvertaken(Plan scheduled, PlanningInput input)
    {
        var after = Evaluation.Of(input).With(scheduled.Moves, scheduled.Transfers);
        return after.Baseline.HotSpots(1).Any(subject => Benefit.IsRelieved(after, subject, 1));
    }

    /// <summary>The placement after a plan; null if the rules refuse one of its actions, or it would overload a target.</summary>
    public static Evaluation? TryApply(Plan plan, Evaluation before, int steps, PlanningOptions options)
    {
        var (model, rules, after) = (before.Model, new PlacementRules(before.Model, options), before.With(plan.Moves, plan.Transfers));
        Change[] moves = [.. after.Changes.Where(change => !change.IsTransfer)];
        var isAllowed = after.Changes.Count == plan.Moves.Length + plan.Transfers.Length
            && plan.Moves.All(
                move => before.OwnerOf(move.Segment.Value) == model.IndexOf(move.From) && rules.WhyStays(move.Segment.Value) is null)
            && after.Changes.TrueForAll(change => !change.IsTransfer || rules.WhyNotLead(before, change.Item, change.To) is null)
            && rules.WhyNot(before, moves) is null;
        return isAllowed && SecondLook.FirstHarm(after, steps) is null ? after : null;
    }
}
