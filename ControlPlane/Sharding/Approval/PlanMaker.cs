using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.ControlPlane.Load.Prometheus;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Drives <see cref="ControlStep"/>: gathers its facts, then words and stores its decision. One run at a time.</summary>
internal sealed class PlanMaker(
    IFleet fleet, PlanningInputs inputs, PlanStore plans, PromiseMonitor promises, SettingsStore settings, EpisodeStore episodes,
    TermsSource terms, EstimateWorker estimates)
{
    /// <summary>The answer before the cluster has reported.</summary>
    public static readonly Outcome NothingMeasured = new("unavailable", "The cluster has not reported any load yet. Try again in a few seconds.");

    private readonly SemaphoreSlim one = new(1, 1);
    private volatile OverloadVerdict? overload;

    /// <summary>Null before the first run for all segments.</summary>
    public OverloadVerdict? Overload => overload;

    /// <summary>Makes a plan for all segments, or for those named. Id of the outcome is the plan's (or of the entry that says why there is none).</summary>
    /// <param name="refreshes">Id of the plan that this one is a newer look at.</param>
    public async Task<Outcome> MakeAsync(Actor by, IReadOnlyList<SegmentId>? only, CancellationToken cancellation, string? refreshes = null)
    {
        var isLowPriority = refreshes is not null && await plans.FindAsync(refreshes, cancellation) is { IsLowPriority: true };
        return (await RunAsync(isLowPriority ? PlanOccasion.Recompute : PlanOccasion.Requested, by, only, refreshes, cancellation)).Outcome;
    }

    /// <summary>Runs the planner on its own behalf. Returns the plan that a policy approves, if there is one.</summary>
    public async Task<(string Id, AutoApplyVerdict Verdict)?> PlanAsync(CancellationToken cancellation) =>
        await RunAsync(PlanOccasion.Due, PlanJob.By, null, null, cancellation) is ({ Id: { } id }, PlanDecision.Propose { Approval: { } verdict })
            ? (id, verdict)
            : null;

    /// <summary>Keeps the plan of the given moves and transfers, with what it would do now, in the place of the plan that it was made from. Id of the outcome is the new plan's.</summary>
    /// <param name="headline">The first sentence of its reason.</param>
    public Task<Outcome> MakeFromAsync(
        Actor by, StoredPlan from, IEnumerable<Move> moves, IEnumerable<LeaderTransfer> transfers, string headline, CancellationToken cancellation) =>
        AloneAsync(
            async () =>
            {
                var inForce = settings.Now;
                if (await inputs.InputAsync(inForce.Scoring, null, cancellation) is not { } input)
                {
                    return NothingMeasured;
                }

                var until = from.Findings.PlannedUntil > input.Now ? from.Findings.PlannedUntil : null;
                var part = (from.IsLowPriority ? RebalancePlanner.Part(input, inForce.Planning, from.Plan, moves, transfers) : null)
                    ?? Planner.Evaluate(input.For(from.Findings.Basis ?? PlanBasis.Forecast), inForce.Planning, moves, transfers, until);
                var result = PlanText.Write(part, input.Now, headline, terms.Current);
                if (result.Plan is not { } plan)
                {
                    return new Outcome("invalid", "drop: no move would be left. Reject the plan instead.");
                }

                if (Enumerable.Range(1, plan.ActionCount).SelectMany(n => PlanPreconditionCheck.Forbidden(plan, n, input.Scores.Map, new PlanConstraints(input.Constraints))).FirstOrDefault() is { } forbidden)
                {
                    return new Outcome("invalid", $"drop: {NodeNames.In(forbidden, fleet.State)}.");
                }

                var findings = PlanFindings.Of(result, "", input.Now) with
                {
                    MadeFrom = from.Id, Only = from.Findings.Only, Basis = from.Findings.Basis, CutFrom = from.Largest,
                    IsEstimated = from.Findings.IsEstimated, HeldBy = from.Findings.HeldBy, ForecastAt = input.Scores.ForecastAt,
                };
                await plans.ProposeAsync(plan, findings, by, cancellation);
                return new Outcome(null, plan.Reason, plan.Hash);
            },
            cancellation);

    private async Task<T> AloneAsync<T>(Func<Task<T>> work, CancellationToken cancellation)
    {
        await one.WaitAsync(cancellation);
        try
        {
            return await work();
        }
        finally
        {
            one.Release();
        }
    }

    private Task<(Outcome Outcome, PlanDecision? Decision)> RunAsync(
        PlanOccasion occasion, Actor by, IReadOnlyList<SegmentId>? only, string? refreshes, CancellationToken cancellation) =>
        AloneAsync<(Outcome, PlanDecision?)>(
            async () =>
            {
                var inForce = settings.Now;
                if (await inputs.InputAsync(inForce.Scoring, only, cancellation) is not { } input)
                {
                    return (NothingMeasured, null);
                }

                var open = await plans.InAsync(PlanStates.Open, cancellation);
                var facts = new PlanFacts(
                    occasion, input, inForce, [.. open.Select(plan => plan.AsOpen(input.Now))], promises.Restraints, episodes.Log,
                    estimates.IsGuessed)
                {
                    Recomputed = refreshes,
                    Cluster = fleet.State,
                    SpentBytes = await plans.SpentByPoliciesAsync(inForce.Values, input.Now, cancellation),
                };
                var decision = await ComputeThreads.RunUrgentAsync(() => Worded(ControlStep.Decide(facts), facts), cancellation);
                foreach (var (id, why) in decision.Withdrawn)
                {
                    var plan = open.First(plan => plan.Id == id);
                    var state = plan.State == PlanState.Proposed ? PlanState.Expired : PlanState.Stale;
                    await plans.ChangeAsync(plan, state, input.Now, PlanJob.By, PlanText.Of(why), null, cancellation);
                }

                if (only is null && decision is not PlanDecision.Wait)
                {
                    overload = new(UnrelievedOverload.Of(decision.Result, terms.Current));
                }

                return (await StoreAsync(decision, facts, by, refreshes, cancellation), decision);
            },
            cancellation);

    // The reasons are part of a plan's hash, so the independent check follows the wording.
    private PlanDecision Worded(PlanDecision decision, PlanFacts facts)
    {
        var input = decision.Planned ?? facts.Input;
        var result = PlanText.Write(Sizing.AddTo(decision.Result, input), input.Now, null, terms.Current, CountsOpenMoves(input));
        result = decision is PlanDecision.Propose ? PlanVerifier.WithoutBrokenPlan(input, result, facts.Settings.Planning) : result;
        return decision is PlanDecision.Propose && result.Plan is null ? new PlanDecision.Rest(result) : decision with { Result = result };
    }

    private static bool CountsOpenMoves(PlanningInput input) =>
        input.TransfersUnderWay.Count > 0 || input.UnderWay.Any(move => !move.HasArrived);

    // The planner waits, and leaves out keyless load, for up to minutes. The newest run must not deny the overload meanwhile.
    // Storing a run would expire a proposed plan.
    private static Episode? UnansweredOverload(PlanFacts facts) =>
        facts.Occasion == PlanOccasion.Due && facts.Open.All(open => open.State == PlanState.Scheduled)
            ? facts.Episodes.Open.Where(episode => episode is { IsOver: true, WasFelt: true }).MaxBy(episode => episode.Load)
            : null;

    private async Task<Outcome> StoreAsync(PlanDecision decision, PlanFacts facts, Actor by, string? refreshes, CancellationToken cancellation)
    {
        var (input, result) = (facts.Input, decision.Result);
        var judged = PolicySearch.FactsOf(result, facts);
        var verdict = (decision as PlanDecision.Propose)?.Approval ?? AutoApply.Decide(facts.Settings.Values, judged, input.Now);
        var findings = PlanFindings.Of(result, verdict.Verdict, input.Now) with
        {
            Only = input.Only?.Select(segment => (int)segment.Value).Order().ToList(), MadeFrom = refreshes, ForecastAt = input.Scores.ForecastAt,
            IsEstimated = judged.IsEstimated, HeldBy = judged.HeldBy, SpentBytes = facts.SpentBytes,
        };
        switch (decision)
        {
            case PlanDecision.Propose { Result.Plan: { } plan } proposal:
                await plans.ProposeAsync(plan, findings with { CutFrom = proposal.CutFrom }, by, cancellation);
                return new Outcome(null, plan.Reason, plan.Hash);
            case PlanDecision.Keep { Plan: var kept, Restated: var restated }:
                if (restated is not null)
                {
                    var current = PlanText.Write(Sizing.AddTo(restated, input), input.Now, null, terms.Current, CountsOpenMoves(input));
                    await plans.UpdateFindingsAsync(kept.Id, stored => stored.RestatedAs(current, input.Now), null, cancellation);
                }

                return new Outcome(null, PlanText.StillWaiting(kept.Id, kept.IsLowPriority), kept.Id);
            case PlanDecision.Wait or PlanDecision.Rest { Result.NoPlan: NoPlan.NoOverload } when UnansweredOverload(facts) is { } episode:
                return await NothingToDoAsync(result.NoPlan == NoPlan.Unpaid ? result.Reason : PlanText.Observing(episode.Subject));
            case PlanDecision.Rest:
                return await NothingToDoAsync(result.Reason);
            default:
                return new Outcome(null, result.Reason);
        }

        async Task<Outcome> NothingToDoAsync(string reason) =>
            new(null, reason, await plans.NothingToDoAsync(input.Now, input.Scores.Map.Epoch, reason, findings, by.Name, cancellation));
    }
}
