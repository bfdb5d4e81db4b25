using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Goals;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>
/// Low-priority plans for a healthy cluster with no overload ahead. They even out node load or, failing that, reunite split co-access
/// groups, and start in the next trough.
/// </summary>
internal static class RebalancePlanner
{
    public const string Kind = "rebalance";

    /// <summary>Why such a plan ends when a limit is at stake.</summary>
    public const string GivesWay = "a hot spot takes priority";

    /// <summary>Whether the cluster is imbalanced or splits co-access groups, and has nothing more urgent. Cheap beside a plan.</summary>
    /// <param name="isWatched">The previous check said yes, so the lower marks apply.</param>
    public static bool IsNeeded(PlanningInput input, bool isWatched) =>
        Calm(input) is { } placement && (BalanceGoal.IsNeeded(placement, isWatched) || CoAccessGoal.IsNeeded(placement, isWatched));

    /// <summary>Whether a shard or node exceeds its limit, or is likely to.</summary>
    public static bool HasHotSpot(Evaluation placement) =>
        placement.Model.Input.Scores.IsOverNow || placement.HotSpots(placement.Model.Field.StepCount).Count > 0;

    /// <summary>The plan; null if none is needed, none has the minimum benefit, or the forecast shows no trough outside a freeze.</summary>
    public static PlanningResult? Run(PlanningInput input, PlanningOptions options)
    {
        if (Calm(input) is not { } before || Schedule.Trough(before) is not { } start)
        {
            return null;
        }

        Evaluation? Reach(bool isNeeded, Action<LocalSearch> goal, Func<Evaluation, double> gain)
        {
            var search = new LocalSearch(before, options);
            if (isNeeded)
            {
                goal(search);
            }

            return gain(search.Current) >= 1 ? search.Current : null;
        }

        var after = Reach(BalanceGoal.IsNeeded(before, isWatched: true), BalanceGoal.Pursue, BalanceGoal.Gain)
            ?? Reach(CoAccessGoal.IsNeeded(before, isWatched: true), CoAccessGoal.Pursue, CoAccessGoal.Gain);
        return after is null ? null : Report(after, start, options);
    }

    /// <summary>A part of such a plan, with the same start; null if nothing is left of it.</summary>
    public static PlanningResult? Part(
        PlanningInput input, PlanningOptions options, Plan whole, IEnumerable<Move> moves, IEnumerable<LeaderTransfer> transfers) =>
        Evaluation.Of(input).With(moves, transfers) is { Changes.IsEmpty: false } after
            ? Report(after, StartOf(whole) > input.Now ? StartOf(whole) : input.Now, options)
            : null;

    /// <summary>Why a waiting plan is withdrawn; null while it keeps half the minimum benefit and no limit is at stake.</summary>
    public static Withdrawal? WhyWithdrawn(Plan waiting, PlanningInput input, PlanningOptions options)
    {
        var before = Evaluation.Of(input);
        if (HasHotSpot(before))
        {
            return Withdrawal.GivesWay;
        }

        if (input.Now > StartOf(waiting) + Schedule.Notice)
        {
            return Withdrawal.MissedTrough;
        }

        // Current load says nothing about the day's peaks.
        if (input.Scores.Reactive is not null)
        {
            return null;
        }

        // Co-access rates follow the current traffic, which is lowest just when the plan is due: any saving counts.
        return WaitingPlan.TryApply(waiting, before, before.Model.Field.StepCount, options) is not { } after
            ? Withdrawal.NoLongerPossible
            : BalanceGoal.Gain(after) >= 0.5 || CoAccessGoal.Gain(after) > 0 ? null : Withdrawal.BenefitTooSmall;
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
        var regroups = !(BalanceGoal.Gain(after) >= 1) && CoAccessGoal.Gain(after) > 0;
        return result with
        {
            Findings = [regroups ? Diagnosis.SplitGroups(after) : Diagnosis.Imbalance(after), .. result.Findings],
            Basis = new PlanBasis(TimeSpan.FromDays(1), IsMeasured: false),
        };
    }
}
