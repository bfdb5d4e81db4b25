using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>Finds the best plan that a policy may approve now.</summary>
internal static class PolicySearch
{
    /// <summary>Null if no policy approves any, or if none of it is due yet.</summary>
    /// <param name="input">What the planner made <paramref name="whole"/> from.</param>
    /// <param name="whole">The plan for the whole need, which two-person rules judge.</param>
    public static PlanDecision.Propose? Run(PlanFacts facts, PlanningInput input, List<CheckedHotSpot> spots, PlanningResult whole)
    {
        var need = new PlanSize(whole.Plan!.ActionCount, whole.Figures.Bytes);
        AutoApplyVerdict Judge(PlanningResult result) =>
            AutoApply.Decide(facts.Settings.Values, FactsOf(result, facts) with { CutFrom = need }, input.Now);

        // Planning again keeps a move together with those that make room for it, which cutting the plan would not.
        IEnumerable<PlanningResult> candidates = Judge(whole).Approves ? [whole] : facts.Settings.Values.Policies
            .Where(policy => policy.Enabled && facts.Settings.Values.AutoApply).Select(policy => Within(policy, facts, input, spots))
            .Where(result => result.Plan is not null && Judge(result).Approves).OrderBy(result => Excess(result, input));
        foreach (var result in candidates)
        {
            if (Due(result, input, facts) is { } due)
            {
                return new PlanDecision.Propose(due, Judge(result), ReferenceEquals(due, whole) ? default : need);
            }
        }

        return null;
    }

    /// <summary>What policies judge a result by.</summary>
    public static PolicyFacts FactsOf(PlanningResult result, PlanFacts facts) => result.Plan is not { } plan
        ? PolicyFacts.Nothing
        : PolicyFacts.Of(plan, result.Figures.Bytes, result.Figures.Confidence, result.Figures.GainMinutes) with
        {
            IsEstimated = facts.IsEstimated && !result.Basis.IsMeasured && plan.Kind != RebalancePlanner.Kind,
            MayOverfill = PlanDoubts.Of(plan, facts.Cluster)?.Exceeds,
            Stall = PlanStalls.Longest(plan, facts.Cluster),
            HeldBy = facts.Restraints.FirstOrDefault(restraint => restraint.IsMiss && facts.Input.Offloads(plan, restraint.Node)),
            SpentBytes = facts.SpentBytes,
        };

    private static PlanningResult Within(AutoApplyPolicy policy, PlanFacts facts, PlanningInput input, List<CheckedHotSpot> spots)
    {
        bool Allows(string action) => policy.Actions is not { Count: > 0 } actions || actions.Contains(action);
        var budget = policy.MaxBytesPerDay - (facts.SpentBytes?.GetValueOrDefault(policy.Name) ?? 0) ?? long.MaxValue;
        var mayCopy = Allows(PlanActions.Move) || Allows(PlanActions.Swap) || Allows(PlanActions.Clump);
        var options = facts.Settings.Planning with
        {
            MaxMoves = Math.Min(facts.Settings.Planning.MaxMoves, policy.MaxMoves),
            MaxBytes = mayCopy ? Math.Clamp(budget, 0, Math.Min(facts.Settings.Planning.MaxBytes, policy.MaxBytes)) : 0,
            MaxRefusals = 0,
        };

        // A measured overload gets the policy's few moves first. Predicted ones get the next plan.
        var isAnyMeasured = spots.Exists(spot => spot.State == HotSpotState.Measured);
        var narrowed = input.Restraining(facts.Restraints) with
        {
            LeadersStay = input.LeadersStay || !Allows(PlanActions.Transfer),
            IsUnattended = true,
            MaxIncomingBytes = PlanDoubts.MaxIncomingBytes(facts.Cluster),
        };
        var predicted = spots.FindAll(spot => spot.State == HotSpotState.Predicted);
        if (isAnyMeasured && predicted.Count > 0 && Planner.Run(narrowed.Holding(predicted), options) is { Plan: not null } urgent)
        {
            return urgent;
        }

        return Planner.Run(narrowed.Holding(predicted.Where(spot => facts.IsEstimated || spot.Confidence < policy.MinConfidence)), options);
    }

    // The overload that a result leaves, relative to the limits.
    private static double Excess(PlanningResult result, PlanningInput input) =>
        result.Nodes.Sum(node => double.MaxNumber(0, (node.After / input.Scores.ComfortZone) - 1))
        + result.Shards.Sum(shard => Math.Max(0, (shard.AfterMillicores / input.Scores.ThresholdMillicores) - 1));

    // The rest is left to newer forecasts.
    private static PlanningResult? Due(PlanningResult result, PlanningInput input, PlanFacts facts)
    {
        var due = DuePart.Of(result.Plan!, input.Now, TimeSpan.FromMinutes(facts.Settings.Scoring.ForecastMaxAgeMinutes));
        if (due.Count == 0)
        {
            return null;
        }

        if (due.Count == result.Plan!.ActionCount)
        {
            return result;
        }

        var part = Planner.Evaluate(input.For(result.Basis), facts.Settings.Planning, due.Moves, due.Transfers, result.PlannedUntil);
        return part with { Basis = result.Basis };
    }
}
