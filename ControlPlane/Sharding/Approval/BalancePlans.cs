using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Balancing;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Drives <see cref="BalancePlanner"/>: gathers its input, words and verifies its plan, and stores that as proposed.</summary>
internal sealed class BalancePlans(IFleet fleet, PlanningInputs inputs, PlanStore plans, SettingsStore settings)
{
    public Task<BalanceResponse> PreviewAsync(IReadOnlyList<BalancedResource> resources, CancellationToken cancellation) =>
        RunAsync(resources, planner => planner.Run(), proposer: null, cancellation);

    public Task<BalanceResponse> MakeAsync(
        IReadOnlyList<BalancedResource> resources, Actor by, string reason, CancellationToken cancellation) =>
        RunAsync(resources, planner => planner.Run(), new Proposer(by, reason, Origin: null), cancellation);

    public Task<Outcome> RefreshAsync(StoredPlan plan, Actor by, CancellationToken cancellation) =>
        DeriveAsync(planner => planner.Run(), new Proposer(by, "", plan), cancellation);

    /// <summary>Proposes some of a plan's actions in its place.</summary>
    public Task<Outcome> EditAsync(
        StoredPlan plan, IReadOnlyList<Move> moves, IReadOnlyList<LeaderTransfer> transfers, string reason, Actor by,
        CancellationToken cancellation) =>
        DeriveAsync(planner => planner.Evaluate(moves, transfers), new Proposer(by, reason, plan), cancellation);

    private static PlanningResult Worded(PlanningResult result, Balance balance)
    {
        var plan = result.Plan!;
        var headline = BalanceText.Headline(balance);
        var work = Words.Work(plan.Moves.Length, plan.Transfers.Length, result.Figures.Bytes);
        var reason = string.Join(' ', [headline, $"That needs {work}.", .. BalanceText.Caveats(balance)]);
        var why = BalanceText.MoveReason(balance);
        var worded = new Plan(
            plan.Kind, plan.MadeAt, plan.Epoch, reason, [.. plan.Moves.Select(move => move with { Reason = why })], plan.Preconditions,
            [.. plan.Transfers.Select(transfer => transfer with { Reason = why })]);
        return result with { Plan = worded, Headline = headline, Reason = reason };
    }

    private async Task<Outcome> DeriveAsync(Func<BalancePlanner, BalanceResult> decide, Proposer proposer, CancellationToken cancellation)
    {
        var (outcome, _) = await RunAsync(proposer.Origin!.Findings.Balance!.By, decide, proposer, cancellation);
        return outcome is { Done: true, Id: null } ? outcome with { Code = "nothing-to-do" } : outcome;
    }

    private async Task<BalanceResponse> RunAsync(
        IReadOnlyList<BalancedResource> resources, Func<BalancePlanner, BalanceResult> decide, Proposer? proposer,
        CancellationToken cancellation)
    {
        var inForce = settings.Now;
        if (await inputs.InputAsync(inForce.Scoring, null, cancellation) is not { } input)
        {
            return new BalanceResponse(PlanMaker.NothingMeasured);
        }

        var approved = (await plans.InAsync(PlanStates.Going, cancellation)).FirstOrDefault(plan => plan.IsBalance);
        if (BalanceReadiness.WhyNot(input, approved?.Id, inputs.HasAllSizes) is { } refusal)
        {
            return new BalanceResponse(refusal);
        }

        var (balance, planned) = await ComputeThreads.RunAsync(
            () => decide(new BalancePlanner(input, inForce.Planning, resources)), cancellation);
        if (planned is null)
        {
            var why = string.Join(' ', [BalanceText.WhyNoPlan(balance), .. BalanceText.Caveats(balance)]);
            return new BalanceResponse(new Outcome(null, why), new BalanceProposal(null, why, balance, 0, 0, 0, 0, []));
        }

        var result = Worded(planned, balance);
        var plan = result.Plan!;
        if (PlanVerifier.BrokenRules(input, plan, result.Basis, inForce.Planning) is [var broken, ..])
        {
            return new BalanceResponse(new Outcome("conflict", $"The plan failed a safety check: {broken}."));
        }

        var findings = PlanFindings.Of(result, "", plan.MadeAt) with
        {
            Balance = balance,
            MadeFrom = proposer?.Origin?.Id,
            CutFrom = proposer?.Origin?.Largest ?? default,
        };
        var proposal = Describe(plan, findings);
        if (proposer is null)
        {
            return new BalanceResponse(new Outcome(null, plan.Reason), proposal);
        }

        await plans.ProposeAsync(plan, findings, proposer.By, cancellation, proposer.Reason);
        return new BalanceResponse(new Outcome(null, plan.Reason, plan.Hash), proposal with { Id = plan.Hash });
    }

    private BalanceProposal Describe(Plan plan, PlanFindings findings)
    {
        var state = fleet.State;
        var unsaved = new StoredPlan(plan.Hash, PlanState.Proposed, 0, plan, findings.In(state, plan), null, [], []);
        var summary = PlanViews.Summary(unsaved, state, settings.Now, plan.MadeAt);
        string[] advice = state.AdviceOnly is { } why ? [$"Approving this plan moves nothing. {why}"] : [];
        return new BalanceProposal(
            null, plan.Reason, findings.Balance!, summary.Moves, summary.Transfers, summary.Bytes, summary.Seconds,
            [.. summary.Warnings, .. advice])
        {
            ExpectedStallMs = summary.ExpectedStallMs,
        };
    }

    /// <param name="Origin">The plan that is edited or recomputed; otherwise null.</param>
    private sealed record Proposer(Actor By, string Reason, StoredPlan? Origin);
}
