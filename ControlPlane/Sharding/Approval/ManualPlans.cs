using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Drives <see cref="ManualPlanner"/>: gathers its facts, and stores its plan as proposed.</summary>
internal sealed class ManualPlans(IFleet fleet, PlanningInputs inputs, PlanStore plans, SettingsStore settings, TermsSource terms)
{
    /// <param name="by">Null for a preview, which stores nothing.</param>
    public async Task<MoveResult> MakeAsync(MoveRequest request, Actor? by, CancellationToken cancellation)
    {
        if (fleet.State is not { Map.SegmentCount: > 0 } state)
        {
            return new MoveResult(PlanMaker.NothingMeasured);
        }

        if (MoveSelection.Problem(request, state.Layout) is { } problem)
        {
            return new MoveResult(new Outcome("invalid", problem));
        }

        var result = await MakeAsync(MoveSelection.Of(request, state.Layout), by, null, cancellation);

        // Only the response has this warning, because a plan stores no key's name.
        return result.Proposal is { } proposal
            ? result with { Proposal = proposal with { Warnings = [.. ManualText.PatternWarnings(request.Keys), .. proposal.Warnings] } }
            : result;
    }

    /// <summary>Proposes the same request again. "The best target" is chosen anew.</summary>
    public async Task<Outcome> RefreshAsync(StoredPlan plan, Actor by, CancellationToken cancellation)
    {
        if (!PlanStates.Going.Contains(plan.State))
        {
            return (await MakeAsync(plan.Findings.Manual!, by, plan, cancellation)).Outcome;
        }

        var remedy = plan.State switch { PlanState.Scheduled => "Unschedule", PlanState.Running => "Stop", _ => "Reject" };
        return new Outcome("moving", $"Plan {plan.Id[..4]} is {Show.Word(plan.State)}. {remedy} it before you recompute it.", plan.Id);
    }

    /// <summary>Proposes some of a plan's moves in its place.</summary>
    public async Task<Outcome> EditAsync(StoredPlan plan, IReadOnlyList<Move> kept, string reason, Actor by, CancellationToken cancellation)
    {
        if (fleet.State is not { Map.SegmentCount: > 0 } state)
        {
            return PlanMaker.NothingMeasured;
        }

        var slots = MoveSelection.SlotsOf(kept.Select(move => move.Segment), state.Layout);
        var part = plan.Findings.Manual! with { Slots = slots, To = kept[0].To.ToString(), Reason = reason };
        return (await MakeAsync(part, by, plan, cancellation)).Outcome;
    }

    private async Task<MoveResult> MakeAsync(MoveSelection selection, Actor? by, StoredPlan? origin, CancellationToken cancellation)
    {
        if (await inputs.ManualFactsAsync(null, terms.Current, cancellation) is not { } facts)
        {
            return new MoveResult(PlanMaker.NothingMeasured);
        }

        var (result, refusal) = await ComputeThreads.RunAsync(
            () => new ManualPlanner(facts, selection, settings.Now.Planning).Run(), cancellation);
        if (result?.Plan is not { } plan)
        {
            return new MoveResult(refusal!);
        }

        if (!inputs.IsMeasured(plan))
        {
            return new MoveResult(PlanCheck.NotMeasured);
        }

        var findings = PlanFindings.Of(result, "", plan.MadeAt) with
        {
            Manual = selection,
            IsPinPending = selection.Pin,
            MadeFrom = origin?.Id,
            CutFrom = origin?.Largest ?? default,
        };
        var proposal = Describe(plan, findings, facts);
        if (by is not { } proposer)
        {
            return new MoveResult(new Outcome(null, plan.Reason), proposal);
        }

        await plans.ProposeAsync(plan, findings, proposer, cancellation, selection.Reason);
        return new MoveResult(new Outcome(null, plan.Reason, plan.Hash), proposal with { Id = plan.Hash });
    }

    private MoveProposal Describe(Plan plan, PlanFindings findings, ManualFacts facts)
    {
        var (state, target) = (facts.Cluster, plan.Moves[0].To);
        var shown = findings.In(state, plan) with { Separated = SeparatedPairs.Of(plan, state, facts.Input.Links) };
        var unsaved = new StoredPlan(plan.Hash, PlanState.Proposed, 0, plan, shown, null, [], []);
        var detail = PlanViews.Detail(unsaved, state, settings.Now, plan.MadeAt);
        var segments = plan.Moves.Select(move => move.Segment).Order().ToList();
        var leaders = detail.Moves.SelectMany(move => new[] { move.FromNode, move.ToNode }).ToHashSet();
        string[] advice = state.AdviceOnly is { } why ? [$"Approving this plan moves nothing. {why}"] : [];
        return new MoveProposal(
            null, plan.Reason, target, state.Find(state.LeaderOf(target))?.Member.Name ?? "", segments.ConvertAll(s => (int)s.Value),
            MoveSelection.SlotsOf(segments, state.Layout).ToString(), findings.Manual!.OtherSlots(segments, state.Layout).ToString(),
            findings.Bytes, [.. detail.Nodes.Where(node => leaders.Contains(node.Node))], [.. detail.Summary.Warnings, .. advice])
        {
            ExpectedStallMs = detail.Summary.ExpectedStallMs,
        };
    }
}
