using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Core.Planning.Value;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>
/// Decides, from the demand, open plans, promises and resizes of one moment, which plan is proposed, kept, withdrawn or approved.
/// The live loop and every replay call it.
/// </summary>
internal static class ControlStep
{
    private static readonly TimeSpan ReasonLasts = TimeSpan.FromHours(1);

    public static PlanDecision Decide(PlanFacts facts)
    {
        // A scheduled plan counts as done, so no other would answer a peak that comes early. A time that a person chose is kept.
        var overtaken = facts.Open.Where(open => facts.Occasion == PlanOccasion.Due && facts.Input.Scores.IsOverNow
            && open is { IsDeferredByPolicy: true, Plan.Kind: Planner.Predictive } && IsOvertaken(open, facts.Input)).ToList();

        var input = overtaken.Aggregate(facts.Input, Without);
        input = facts.Occasion == PlanOccasion.Due ? input with { Episodes = facts.Episodes } : input.ForRequest();
        var decision = Search(facts with { Input = input });
        return decision with
        {
            Planned = input,
            Withdrawn = [.. overtaken.Select(open => (open.Id, Withdrawal.Overtaken)), .. decision.Withdrawn],
        };
    }

    private static PlanDecision Search(PlanFacts facts)
    {
        var settling = facts.Occasion == PlanOccasion.Due ? SearchScope.Settling(facts) : [];
        var input = facts.Input.Restraining(settling) with { Scarcity = PolicySearch.Scarcity(facts) };

        // The refusals would call the segments of a settling node pinned.
        var options = settling.Count > 0 ? facts.Settings.Planning with { MaxRefusals = 0 } : facts.Settings.Planning;
        var result = Planner.Run(input, options);
        if (facts.Occasion == PlanOccasion.Due && result.Plan is not null && PolicySearch.Run(facts, input, result) is { } approved)
        {
            return BeforeLowPriority(approved, facts);
        }

        if (Standing(facts, result) is { } kept)
        {
            return new PlanDecision.Keep(result, kept) { Restated = IsEarly(facts) ? null : Restated(kept, facts, result) };
        }

        if (result.Plan is not null)
        {
            return BeforeLowPriority(new PlanDecision.Propose(result), facts);
        }

        result = WhyNoPlan(result, input, options);
        return IsEarly(facts) || settling.Count > 0 ? new PlanDecision.Wait(result) : WithoutPlan(facts, result);
    }

    // "No move helps" would be false of a young overload, for which no move has paid yet.
    private static PlanningResult WhyNoPlan(PlanningResult result, PlanningInput input, PlanningOptions options)
    {
        if (input.Episodes is null || !input.Scores.IsOverNow)
        {
            return result;
        }

        // This search only chooses the words, so it gets a small budget.
        var lasting = Planner.Run(input with { Episodes = null }, options with { MaxEvaluations = options.MaxEvaluations / 10 });
        return lasting.Plan is null ? lasting : result with { NoPlan = NoPlan.Unpaid, IsBackingOff = PassingLoad.IsBackingOff(input) };
    }

    // A dip must not withdraw a plan that a person is reading, and a short burst needs no verdict. A new capacity is neither.
    private static bool IsEarly(PlanFacts facts)
    {
        if (facts.Occasion != PlanOccasion.Due || facts.Open.Any(open => HasOtherCapacity(open, facts)))
        {
            return false;
        }

        var isProposed = facts.Open.Any(open => open.State == PlanState.Proposed);
        return facts.Episodes.Open.Any(episode => episode.IsOver ? !episode.HasLasted : isProposed && episode.Seconds > 0);
    }

    // One that is running already gives way in the rollout, which lets its migrations in flight finish.
    private static PlanDecision.Propose BeforeLowPriority(PlanDecision.Propose proposal, PlanFacts facts)
    {
        var lowPriority = facts.Open.Where(open => open is { IsLowPriority: true, State: PlanState.Approved or PlanState.Scheduled });
        return proposal with { Withdrawn = [.. lowPriority.Select(open => (open.Id, Withdrawal.GivesWay))] };
    }

    private static OpenPlan? Standing(PlanFacts facts, PlanningResult result)
    {
        var proposed = facts.Open.Where(open => open is { State: PlanState.Proposed, IsLowPriority: false }).ToList();
        if (result.Plan is { } plan && proposed.Find(open => IsSame(open.Plan, plan)) is { } same)
        {
            return same;
        }

        // Without a forecast, nothing says whether the peak of a predictive plan will come.
        var input = facts.Input;
        var waiting = proposed.FindLast(open => open.Plan.Kind == Planner.Reactive
            || (open.Plan.Kind == Planner.Predictive && input.Scores.Reactive is null));

        // ReplaceGain is relative, so a severe overload can hide a second one. Only automatic runs need that stability.
        var options = facts.Occasion == PlanOccasion.Due ? facts.Settings.Planning : facts.Settings.Planning with { ReplaceGain = 0 };
        return input.Only is null && waiting is not null && waiting.Id != facts.Recomputed
            && StandingPlan.Stays(waiting.Plan, input.For(waiting.Basis), result, options) ? waiting : null;
    }

    // A standing plan keeps its moves, but must not call an overload due that has ended, nor one past that is due.
    // An import can change the past at any time, and a measured peak may have been a short spike.
    private static PlanningResult? Restated(OpenPlan kept, PlanFacts facts, PlanningResult newest)
    {
        var isOld = facts.Input.Now - (kept.RestatedAt ?? kept.Plan.MadeAt) >= ReasonLasts;
        var isOutdated = isOld || facts.Occasion != PlanOccasion.Due || HasOtherCapacity(kept, facts);
        var mayDiffer = isOutdated || kept.ObservedPeak is not null || PlanFinding.IsPrecaution(newest.Findings) != kept.IsPrecaution;
        if (facts.Input.Only is not null || !mayDiffer)
        {
            return null;
        }

        var (input, options) = (facts.Input.For(kept.Basis), facts.Settings.Planning);
        var current = Planner.Evaluate(input, options, kept.Plan.Moves, kept.Plan.Transfers, newest.PlannedUntil);
        if (current is not { Plan: not null, Findings: [var main, ..] } || !(main.After < main.Before))
        {
            return null;
        }

        var isComparable = !kept.IsPrecaution || main.Basis == FindingBasis.History;
        var hasOtherPeak = isComparable && kept.ObservedPeak is { } peak && Math.Abs(main.Before - peak) > PlanLimits.Far * peak;
        return isOutdated || hasOtherPeak || PlanFinding.IsPrecaution(current.Findings) != kept.IsPrecaution ? current : null;
    }

    private static bool HasOtherCapacity(OpenPlan open, PlanFacts facts) =>
        open is { State: PlanState.Proposed, Plan.Kind: Planner.Reactive or Planner.Predictive }
        && CapacityChange.Since(open.Capacities, facts.Input.Scores);

    private static PlanDecision WithoutPlan(PlanFacts facts, PlanningResult result)
    {
        var (input, options) = (facts.Input, facts.Settings.Planning);
        var waiting = facts.Open.LastOrDefault(open => input.Only is null && open is { IsLowPriority: true, State: PlanState.Proposed });
        if (waiting is not null && facts.Occasion != PlanOccasion.Recompute)
        {
            return RebalancePlanner.WhyWithdrawn(waiting.Plan, input, options) is { } why
                ? new PlanDecision.Rest(result) { Withdrawn = [(waiting.Id, why)] }
                : new PlanDecision.Keep(result, waiting);
        }

        var isAlone = facts.Open.All(open => open == waiting || open.Plan.Kind == SteeringPlanner.Kind);
        if (facts.Occasion == PlanOccasion.Requested || !isAlone || RebalancePlanner.Run(input, options) is not { } regrouping)
        {
            return new PlanDecision.Rest(result);
        }

        // A policy schedules such a plan only when it is new, so an operator who unschedules it is not overruled.
        var verdict = AutoApply.Decide(facts.Settings.Values, PolicySearch.FactsOf(regrouping, facts), input.Now);
        return new PlanDecision.Propose(regrouping, facts.Occasion == PlanOccasion.Due && verdict.Approves ? verdict : null);
    }

    private static bool IsOvertaken(OpenPlan scheduled, PlanningInput input)
    {
        var after = Evaluation.Of(Without(input, scheduled)).With(scheduled.Plan.Moves, scheduled.Plan.Transfers);
        return after.Baseline.HotSpots(1).Any(subject => Benefit.IsRelieved(after, subject, 1));
    }

    private static bool IsSame(Plan one, Plan other) =>
        one.Moves.Select(m => (m.Segment, m.From, m.To)).SequenceEqual(other.Moves.Select(m => (m.Segment, m.From, m.To)))
        && one.Transfers.Select(t => (t.Shard, t.From, t.To)).SequenceEqual(other.Transfers.Select(t => (t.Shard, t.From, t.To)));

    private static PlanningInput Without(PlanningInput input, OpenPlan open) => input with
    {
        UnderWay = [.. input.UnderWay.Except(open.Plan.Moves.Select(move => new MoveUnderWay(move.Segment, move.From, move.To)))],
        TransfersUnderWay = [.. input.TransfersUnderWay.Except(open.Plan.Transfers.Select(t => new TransferUnderWay(t.Shard, t.To)))],
    };
}
