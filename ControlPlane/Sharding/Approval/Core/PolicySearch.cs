using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>Finds the best plan that a policy may approve now.</summary>
internal static class PolicySearch
{
    private const double MostScarcity = 16;

    /// <summary>With less of its budget left, a policy has nothing to save, and people get plans at the usual price.</summary>
    private const double SpentShare = 0.02;

    /// <summary>Null if no policy approves any, or if none of it is due yet.</summary>
    /// <param name="input">What the planner made <paramref name="whole"/> from.</param>
    /// <param name="whole">The plan for the whole need.</param>
    public static PlanDecision.Propose? Run(PlanFacts facts, PlanningInput input, PlanningResult whole)
    {
        if (!facts.Settings.Values.AutoApply || !facts.Settings.Values.Policies.Any(policy => policy.Enabled))
        {
            return null;
        }

        // A measured overload gets a short round of its own. All else gets the next plan.
        var options = facts.Settings.Planning with { MaxRefusals = 0 };
        if (input.ForOverloadedNow() is { } now && Planner.Run(now, options) is { Plan: not null } round
            && Best(facts, now, round) is { } approved)
        {
            return approved;
        }

        return Best(facts, input, whole);
    }

    /// <summary>
    /// The factor on the price of moves. It rises once half of a daily budget is spent, so that an hour of slight gains in a full cluster
    /// leaves enough for the next real overload.
    /// </summary>
    public static double Scarcity(PlanFacts facts)
    {
        double ShareLeft(AutoApplyPolicy policy) => policy.MaxBytesPerDay is > 0 and var budget
            ? 1 - ((double)(facts.SpentBytes?.GetValueOrDefault(policy.Name) ?? 0) / budget) : 1;

        var left = facts.Settings.Values.Policies.Where(policy => policy.Enabled).Select(ShareLeft).DefaultIfEmpty(1).Max();
        if (facts.Occasion != PlanOccasion.Due || !facts.Settings.Values.AutoApply || left < SpentShare)
        {
            return 1;
        }

        return Math.Clamp(0.25 / (left * left), 1, MostScarcity);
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
            Hold = facts.Settings.FirstHold,
            SpentBytes = facts.SpentBytes,
        };

    // Planning again keeps a move together with those that make room for it, which cutting the plan would not.
    private static PlanDecision.Propose? Best(PlanFacts facts, PlanningInput input, PlanningResult whole)
    {
        // The rule of two-person approval judges the whole need.
        var need = new PlanSize(whole.Plan!.ActionCount, whole.Figures.Bytes);
        AutoApplyVerdict Judge(PlanningResult result) =>
            AutoApply.Decide(facts.Settings.Values, FactsOf(result, facts) with { CutFrom = need }, input.Now);

        var candidates = facts.Settings.Values.Policies.Where(policy => policy.Enabled).Select(policy => Within(policy, facts, input))
            .Where(result => result.Plan is not null && Judge(result).Approves).OrderByDescending(result => result.Value);
        foreach (var result in candidates)
        {
            if (Due(result, input, facts) is { Plan: { } plan } due)
            {
                return new PlanDecision.Propose(due, Judge(result), plan.ActionCount < need.Actions ? need : default);
            }
        }

        return null;
    }

    private static PlanningResult Within(AutoApplyPolicy policy, PlanFacts facts, PlanningInput input)
    {
        bool Allows(string action) => policy.Actions is not { Count: > 0 } actions || actions.Contains(action);
        var budget = policy.MaxBytesPerDay - (facts.SpentBytes?.GetValueOrDefault(policy.Name) ?? 0) ?? long.MaxValue;
        var mayCopy = Allows(PlanActions.Move) || Allows(PlanActions.Swap) || Allows(PlanActions.Clump);
        var options = facts.Settings.Planning with
        {
            MaxMoves = Math.Min(facts.Settings.Planning.MaxMoves, policy.MaxMoves),
            MaxBytes = mayCopy ? Math.Clamp(budget, 0, Math.Min(facts.Settings.Planning.MaxBytes, policy.MaxBytes)) : 0,
        };

        var narrowed = input.Restraining(facts.Restraints.Select(restraint => restraint.Node)) with
        {
            LeadersStay = input.LeadersStay || !Allows(PlanActions.Transfer),
            IsUnattended = true,
            MaxIncomingBytes = PlanDoubts.MaxIncomingBytes(facts.Cluster),
            MinConfidence = facts.IsEstimated ? double.PositiveInfinity : policy.MinConfidence,
            History = facts.IsEstimated ? null : input.History,
        };
        return Planner.Run(narrowed, facts.Restraints.Count > 0 ? options with { MaxRefusals = 0 } : options);
    }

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
