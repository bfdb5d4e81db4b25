using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Goals;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.ControlPlane.Core.Planning.Value;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>
/// Low-priority plans, which reunite split co-access groups while no overload needs a plan. They start in the next trough.
/// </summary>
internal static class RebalancePlanner
{
    public const string Kind = "rebalance";

    /// <summary>Why such a plan ends when a limit is at stake.</summary>
    public const string GivesWay = "a hot spot takes priority";

    private static readonly TimeSpan PauseAfterDismissal = TimeSpan.FromDays(7);

    /// <summary>Whether a shard or node exceeds its limit, or is likely to.</summary>
    public static bool HasHotSpot(Evaluation placement) =>
        placement.Model.Input.Scores.IsOverNow || placement.HotSpots(placement.Model.Field.StepCount).Count > 0;

    /// <summary>The plan; null if none is needed, none has the minimum benefit, or the forecast shows no trough outside a freeze.</summary>
    public static PlanningResult? Run(PlanningInput input, PlanningOptions options)
    {
        if (input.Links.Count == 0 || !input.HasEnoughHistory(options) || input.Now - input.DismissedAt < PauseAfterDismissal
            || Calm(input) is not { } before || !CoAccessGoal.IsNeeded(before) || Schedule.Trough(before) is not { } start)
        {
            return null;
        }

        var search = new LocalSearch(before, options);
        CoAccessGoal.Pursue(search, Valuation.Of(before, options));
        return CoAccessGoal.Gain(search.Current) >= 1 ? Report(search.Current, start, options) : null;
    }

    /// <summary>A part of such a plan, with the same start; null if nothing is left of it.</summary>
    public static PlanningResult? Part(
        PlanningInput input, PlanningOptions options, Plan whole, IEnumerable<Move> moves, IEnumerable<LeaderTransfer> transfers) =>
        Evaluation.Of(input).With(moves, transfers) is { Changes.IsEmpty: false } after
            ? Report(after, StartOf(whole) > input.Now ? StartOf(whole) : input.Now, options)
            : null;

    /// <summary>Why a waiting plan is withdrawn; null while it has a benefit and no limit is at stake.</summary>
    public static Withdrawal? WhyWithdrawn(Plan waiting, PlanningInput input, PlanningOptions options)
    {
        if (HasHotSpot(Evaluation.Of(input)))
        {
            return Withdrawal.GivesWay;
        }

        // Current load says nothing about the day's peaks.
        if (input.Scores.Reactive is not null)
        {
            return null;
        }

        var after = Valuation.Of(waiting, input, options);
        if (!StandingPlan.IsAllowed(waiting, after.Placement, options) || after.Saved < -after.Price)
        {
            return Withdrawal.NoLongerPossible;
        }

        // Co-access rates follow the current traffic, which is lowest just when the plan is due: any saving counts.
        return CoAccessGoal.Gain(after.Placement) > 0 ? null : Withdrawal.BenefitTooSmall;
    }

    // Null unless there is a forecast, no hot spot, and no change to the cluster in progress.
    private static Evaluation? Calm(PlanningInput input)
    {
        var isChanging = input.UnderWay.Any(move => !move.HasArrived) || input.TransfersUnderWay.Count > 0
            || input.ReplicasChanging.Count > 0 || input.Excluded.Count > 0
            || input.Scores.Members.Any(member => member is { TakesLoad: true, Alive: false });
        return !isChanging && input.Scores.Reactive is null && Evaluation.Of(input) is var placement && !HasHotSpot(placement)
            ? placement
            : null;
    }

    private static DateTimeOffset StartOf(Plan plan) =>
        plan.Moves.Select(m => m.StartAt).Concat(plan.Transfers.Select(t => t.StartAt)).Min() ?? plan.MadeAt;

    private static PlanningResult Report(Evaluation after, DateTimeOffset start, PlanningOptions options)
    {
        var result = new PlanReport(after, after.Model.Field.StepCount, options).WithPlan(Kind, Schedule.At(after, start));
        return result with
        {
            Findings = [Diagnosis.SplitGroups(after), .. result.Findings],
            Basis = new PlanBasis(TimeSpan.FromDays(1), IsMeasured: false),
        };
    }
}
