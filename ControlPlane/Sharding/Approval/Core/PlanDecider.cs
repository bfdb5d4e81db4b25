using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>A plan that waits or runs.</summary>
/// <param name="IsDeferredByPolicy">A policy has scheduled it for a later time.</param>
internal sealed record OpenPlan(string Id, PlanState State, Plan Plan, bool IsDeferredByPolicy = false)
{
    public bool IsLowPriority => Plan.Kind == RebalancePlanner.Kind;
}

/// <summary>Why the planner runs.</summary>
internal enum PlanOccasion
{
    /// <summary>It is due by itself. Only then may a policy approve the plan.</summary>
    Due,

    Requested,

    /// <summary>Imbalance has lasted, so only a low-priority plan is wanted.</summary>
    Rebalance,

    /// <summary>A low-priority plan is recomputed on request, unless a hot spot needs a plan.</summary>
    Recompute,
}

/// <summary>Everything that a decision rests on.</summary>
/// <param name="Open">Oldest first.</param>
/// <param name="IsEstimated">The history's split among the slots is estimated.</param>
internal sealed record PlanFacts(
    PlanOccasion Occasion, PlanningInput Input, SettingsSnapshot Settings, IReadOnlyList<OpenPlan> Open,
    IReadOnlyList<Restraint> Restraints, bool IsEstimated = false)
{
    public FleetState Cluster { get; init; } = FleetState.Unknown;
}

/// <summary>What can make the planner due. The forecast and the settings are compared by identity.</summary>
internal sealed record PlanSignals(object? Forecast, SettingsSnapshot Settings, ScoreBoard Scores, IReadOnlyList<Restraint> Restraints);

/// <summary>Decides when the planner runs, and which plans are proposed, kept, withdrawn and approved.</summary>
internal static class PlanDecider
{
    /// <param name="before">The signals at the previous call; null at the first.</param>
    /// <param name="sinceLastRun">Model time; null before the first run.</param>
    public static bool IsDue(PlanSignals? before, PlanSignals now, TimeSpan? sinceLastRun)
    {
        var (scores, values) = (now.Scores, now.Settings.Values);
        var hasNewInput = !ReferenceEquals(now.Forecast, before?.Forecast)
            || (sinceLastRun is not null && !ReferenceEquals(now.Settings, before?.Settings));
        var isCorrected = scores.Outlook.Lowered.Except(before?.Scores.Outlook.Lowered ?? []).Any()
            || scores.MeasuredOverloads.Except(before?.Scores.MeasuredOverloads ?? []).Any(over => over.IsUnforeseen || over.IsSaturated);
        var isReleased = before?.Restraints.Except(now.Restraints).Any() == true
            || before?.Scores.Rising.Except(scores.Rising).Any() == true
            || (before is not null && Keeping(before.Scores).Except(Keeping(scores)).Any());

        // People could not follow a plan a minute, so only a policy gets one for an overload that lasts.
        var lasts = scores.IsOverNow && values.AutoApply && values.Policies.Any(policy => policy.Enabled)
            && !(sinceLastRun?.TotalSeconds < now.Settings.Planning.LookSeconds);
        return hasNewInput || isCorrected || isReleased || lasts;
    }

    public static PlanDecision Decide(PlanFacts facts)
    {
        // A scheduled plan counts as done, so no other would answer a peak that comes early. A time that a person chose is kept.
        var overtaken = facts.Open.Where(open => facts.Occasion == PlanOccasion.Due && facts.Input.Scores.IsOverNow
            && open is { IsDeferredByPolicy: true, Plan.Kind: Planner.Predictive }
            && WaitingPlan.IsOvertaken(open.Plan, Without(facts.Input, open))).ToList();
        facts = facts with { Input = overtaken.Aggregate(facts.Input, Without) };

        var result = Planner.Run(facts.Input, facts.Settings.Planning);
        var decision = facts.Occasion == PlanOccasion.Rebalance ? LowPriority(facts, null) ?? (PlanDecision)new PlanDecision.Wait(result)
            : result.Plan is { } plan ? WithPlan(facts, result, plan)
            : WithoutPlan(facts, result);
        return decision with
        {
            Planned = facts.Input,
            Withdrawn = [.. overtaken.Select(open => (open.Id, Withdrawal.Overtaken)), .. decision.Withdrawn],
        };
    }

    /// <summary>What policies judge a result by.</summary>
    public static PolicyFacts PolicyFactsOf(PlanningResult result, PlanFacts facts) => result.Plan is not { } plan
        ? PolicyFacts.Nothing
        : PolicyFacts.Of(plan, result.Figures.Bytes, result.Figures.Confidence, result.Figures.GainMinutes) with
        {
            IsEstimated = facts.IsEstimated && !result.Basis.IsMeasured && plan.Kind != RebalancePlanner.Kind,
            MayOverfill = PlanDoubts.Of(plan, facts.Cluster)?.Exceeds,
            HeldBy = facts.Restraints.FirstOrDefault(restraint => restraint.IsMiss && Offloads(plan, restraint.Node, facts.Input)),
        };

    private static PlanDecision WithPlan(PlanFacts facts, PlanningResult result, Plan plan)
    {
        var (input, options) = (facts.Input, facts.Settings.Planning);

        // A plan for the first part of a jump is too small. Its job would then hide the saturation and delay the right plan.
        if (facts.Occasion == PlanOccasion.Due && !input.Scores.IsOverNow && input.Scores.Rising.Any(node => Offloads(plan, node, input)))
        {
            return new PlanDecision.Wait(result);
        }

        // One that is running already gives way in the rollout, which lets its migrations in flight finish.
        PlanDecision.Propose proposal = new(result)
        {
            Withdrawn = [.. facts.Open.Where(open => open is { IsLowPriority: true, State: PlanState.Approved or PlanState.Scheduled })
                .Select(open => (open.Id, Withdrawal.GivesWay))],
        };

        // A policy takes the newest plan, but only what is due of it and not restrained. The rest is left to later runs.
        var verdict = AutoApply.Decide(facts.Settings.Values, PolicyFactsOf(result, facts) with { HeldBy = null }, input.Now);
        if (facts.Occasion == PlanOccasion.Due && verdict.Approves && DueAndFree(facts, result, plan) is { } part)
        {
            var whole = ReferenceEquals(part, result) ? default : new PlanSize(plan.ActionCount, result.Figures.Bytes);
            return proposal with { Result = part, Approval = verdict, CutFrom = whole };
        }

        if (facts.Occasion == PlanOccasion.Due && facts.Restraints.Any(other => !other.IsMiss && Offloads(plan, other.Node, input)))
        {
            return new PlanDecision.Wait(result);
        }

        var same = facts.Open.FirstOrDefault(open => open is { State: PlanState.Proposed, IsLowPriority: false }
            && IsSame(open.Plan, plan));
        return (Staying(facts, result, options) ?? same) is { } kept ? new PlanDecision.Keep(result, kept) : proposal;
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

    // The result itself if all of it qualifies; null if nothing does.
    private static PlanningResult? DueAndFree(PlanFacts facts, PlanningResult result, Plan plan)
    {
        // Planning again keeps a move together with those that make room for it, which cutting the plan would not.
        var (input, options) = (facts.Input, facts.Settings.Planning);
        if (facts.Restraints.Any(restraint => Offloads(plan, restraint.Node, input)))
        {
            var nodes = facts.Restraints.Select(restraint => restraint.Node).ToHashSet();
            var shards = input.Scores.Map.Shards.Select(shard => shard.Id).Where(id => nodes.Contains(LeaderOf(id, input))).ToHashSet();
            var segments = input.Scores.Segments.Select(score => score.Segment).Where(id => shards.Contains(input.Scores.Map.OwnerOf(id)));
            var rest = input with { Pinned = segments.ToHashSet(), ReplicasChanging = shards.Union(input.ReplicasChanging).ToHashSet() };
            result = Planner.Run(rest, options with { MaxRefusals = 0 });
            if (result.Plan is null || !AutoApply.Decide(facts.Settings.Values, PolicyFactsOf(result, facts), input.Now).Approves)
            {
                return null;
            }
        }

        var due = DuePart.Of(result.Plan!, input.Now, TimeSpan.FromMinutes(facts.Settings.Scoring.ForecastMaxAgeMinutes));
        return due.Count == 0 ? null
            : due.Count == result.Plan!.ActionCount ? result
            : Planner.Evaluate(input.For(result.Basis), options, due.Moves, due.Transfers, result.PlannedUntil) with
            {
                Basis = result.Basis,
            };
    }

    private static IEnumerable<NodeId> Keeping(ScoreBoard scores) => scores.Members.Where(m => m.KeepsSlots).Select(m => m.Member.Id);

    private static bool Offloads(Plan plan, NodeId node, PlanningInput input) =>
        plan.Moves.Any(move => LeaderOf(move.From, input) == node) || plan.Transfers.Any(transfer => transfer.From == node);

    private static NodeId LeaderOf(ShardId shard, PlanningInput input) =>
        Placement.LeaderOf(input.Scores.Map.Find(shard)!, Placement.Alive(input.Scores.Members));

    private static bool IsSame(Plan one, Plan other) =>
        one.Moves.Select(m => (m.Segment, m.From, m.To)).SequenceEqual(other.Moves.Select(m => (m.Segment, m.From, m.To)))
        && one.Transfers.Select(t => (t.Shard, t.From, t.To)).SequenceEqual(other.Transfers.Select(t => (t.Shard, t.From, t.To)));

    private static PlanningInput Without(PlanningInput input, OpenPlan open) => input with
    {
        UnderWay = [.. input.UnderWay.Except(open.Plan.Moves.Select(move => new MoveUnderWay(move.Segment, move.From, move.To)))],
        TransfersUnderWay = [.. input.TransfersUnderWay.Except(open.Plan.Transfers.Select(t => new TransferUnderWay(t.Shard, t.To)))],
    };
}
