using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>
/// Decides, from the hot spots, open plans, promises and resizes of one moment, which plan is proposed, kept, withdrawn or approved.
/// The live loop and every replay call it.
/// </summary>
internal static class ControlStep
{
    public static PlanDecision Decide(PlanFacts facts)
    {
        // A scheduled plan counts as done, so no other would answer a peak that comes early. A time that a person chose is kept.
        var overtaken = facts.Open.Where(open => facts.Occasion == PlanOccasion.Due && facts.Input.Scores.IsOverNow
            && open is { IsDeferredByPolicy: true, Plan.Kind: Planner.Predictive }
            && WaitingPlan.IsOvertaken(open.Plan, Without(facts.Input, open))).ToList();
        facts = facts with { Input = overtaken.Aggregate(facts.Input, Without) };

        // A person who asks for a plan gets one on the load of the moment.
        var spots = facts.Occasion == PlanOccasion.Due ? HotSpotChecks.Of(facts) : [];
        var decision = Search(facts, spots);
        return decision with
        {
            Planned = facts.Input,
            HotSpots = spots,
            Withdrawn = [.. overtaken.Select(open => (open.Id, Withdrawal.Overtaken)), .. decision.Withdrawn],
        };
    }

    private static PlanDecision Search(PlanFacts facts, List<CheckedHotSpot> spots)
    {
        var settling = facts.Restraints.Where(restraint => facts.Occasion == PlanOccasion.Due && !restraint.IsMiss).ToList();
        var priced = spots.FindAll(spot => spot is { Action: HotSpotAction.Relieve, Episode.IsOfNodeCpu: true });

        // A plan that runs anyway also takes the overloads that could not pay for one of their own.
        var held = spots.FindAll(spot => spot.Action == HotSpotAction.NoMove || (spot.Action == HotSpotAction.Wait && priced.Count == 0));
        var input = facts.Input.Holding(held).Restraining(settling).SparingBusyTargets() with
        {
            ExpectedSeconds = priced.Max(spot => (double?)Payback.ExpectedSeconds(spot.Episode!)),
        };

        // The refusals would call the segments of a settling node pinned.
        var result = Planner.Run(input, settling.Count > 0 ? facts.Settings.Planning with { MaxRefusals = 0 } : facts.Settings.Planning);
        if (facts.Occasion == PlanOccasion.Rebalance)
        {
            return LowPriority(facts, null) ?? (PlanDecision)new PlanDecision.Wait(result);
        }

        if (priced.Count > 0 && !Pays(result, priced, facts))
        {
            return SearchWithout(priced, facts, spots, result);
        }

        if (result.Plan is not null)
        {
            return WithPlan(facts, result, facts.Occasion == PlanOccasion.Due ? PolicySearch.Run(facts, input, spots, result) : null);
        }

        // "No move helps" would be false while the evidence is incomplete, or while settling nodes may make no room.
        var main = spots.Find(spot => result.Findings is [var first, ..] && spot.Subject.Name == first.Subject) ?? spots.FirstOrDefault();
        var isEarly = main is { Action: HotSpotAction.Wait } or { Episode.HasLasted: false };
        if (isEarly || (main is null ? IsCooling(facts) : settling.Count > 0))
        {
            return new PlanDecision.Wait(result);
        }

        return WithoutPlan(facts, main is { State: HotSpotState.Doubtful } ? result with { NoPlan = NoPlan.Unlikely } : result);
    }

    // The other hot spots may still need a plan.
    private static PlanDecision SearchWithout(
        List<CheckedHotSpot> unpaid, PlanFacts facts, List<CheckedHotSpot> spots, PlanningResult result)
    {
        var decision = Search(facts, spots.ConvertAll(spot => unpaid.Contains(spot) ? spot with { Action = HotSpotAction.NoMove } : spot));
        if (decision is not (PlanDecision.Rest or PlanDecision.Wait))
        {
            return decision;
        }

        return decision with { Result = result.Plan is null ? result : decision.Result with { NoPlan = NoPlan.Unpaid } };
    }

    private static bool Pays(PlanningResult result, List<CheckedHotSpot> priced, PlanFacts facts)
    {
        var harms = priced.GroupBy(spot => spot.Episode!.Subject).ToDictionary(node => node.Key, node => node.Max(spot => spot.Harm));
        return result.Plan is { } plan && Payback.Pays(plan, harms, facts.Episodes, facts.Input, facts.Settings.Planning);
    }

    // A dip must not withdraw a plan that a person is reading.
    private static bool IsCooling(PlanFacts facts) => facts.Occasion == PlanOccasion.Due
        && facts.Open.Any(open => open.State == PlanState.Proposed) && facts.Episodes.Open.Any(e => e is { IsOver: false, Seconds: > 0 });

    private static PlanDecision WithPlan(PlanFacts facts, PlanningResult result, PlanDecision.Propose? approved)
    {
        var same = facts.Open.FirstOrDefault(open => open is { State: PlanState.Proposed, IsLowPriority: false }
            && IsSame(open.Plan, result.Plan!));
        if (approved is null && (Staying(facts, result, facts.Settings.Planning) ?? same) is { } kept)
        {
            return new PlanDecision.Keep(result, kept);
        }

        // One that is running already gives way in the rollout, which lets its migrations in flight finish.
        var lowPriority = facts.Open.Where(open => open is { IsLowPriority: true, State: PlanState.Approved or PlanState.Scheduled });
        var proposal = approved ?? new PlanDecision.Propose(result);
        return proposal with { Withdrawn = [.. lowPriority.Select(open => (open.Id, Withdrawal.GivesWay))] };
    }

    private static PlanDecision WithoutPlan(PlanFacts facts, PlanningResult result)
    {
        var (input, options) = (facts.Input, facts.Settings.Planning);
        var waiting = facts.Open.LastOrDefault(open => input.Only is null && open is { IsLowPriority: true, State: PlanState.Proposed });
        if (facts.Occasion == PlanOccasion.Recompute)
        {
            return LowPriority(facts, waiting) ?? (PlanDecision)new PlanDecision.Rest(result);
        }

        if (waiting is not null)
        {
            return RebalancePlanner.WhyWithdrawn(waiting.Plan, input, options) is { } why
                ? new PlanDecision.Rest(result) { Withdrawn = [(waiting.Id, why)] }
                : new PlanDecision.Keep(result, waiting);
        }

        return Staying(facts, result, options) is { } kept ? new PlanDecision.Keep(result, kept) : new PlanDecision.Rest(result);
    }

    private static PlanDecision.Propose? LowPriority(PlanFacts facts, OpenPlan? replaced) =>
        facts.Open.All(open => open == replaced || open.Plan.Kind == SteeringPlanner.Kind)
        && RebalancePlanner.Run(facts.Input, facts.Settings.Planning) is { } result
            ? new PlanDecision.Propose(result)
            : null;

    private static OpenPlan? Staying(PlanFacts facts, PlanningResult result, PlanningOptions options) =>
        facts.Input.Only is null
        && facts.Open.Where(open => open.State == PlanState.Proposed)
            .LastOrDefault(open => open.Plan.Kind is not (PlanKinds.Membership or PlanKinds.Resize or PlanKinds.Manual)) is { } waiting
        && WaitingPlan.Stays(waiting.Plan, facts.Input, result, options)
            ? waiting
            : null;

    private static bool IsSame(Plan one, Plan other) =>
        one.Moves.Select(m => (m.Segment, m.From, m.To)).SequenceEqual(other.Moves.Select(m => (m.Segment, m.From, m.To)))
        && one.Transfers.Select(t => (t.Shard, t.From, t.To)).SequenceEqual(other.Transfers.Select(t => (t.Shard, t.From, t.To)));

    private static PlanningInput Without(PlanningInput input, OpenPlan open) => input with
    {
        UnderWay = [.. input.UnderWay.Except(open.Plan.Moves.Select(move => new MoveUnderWay(move.Segment, move.From, move.To)))],
        TransfersUnderWay = [.. input.TransfersUnderWay.Except(open.Plan.Transfers.Select(t => new TransferUnderWay(t.Shard, t.To)))],
    };
}
