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
    /// <param name="by">Null for a preview, which stores nothing.</param>
    public Task<BalanceResponse> MakeAsync(IReadOnlyList<BalancedResource> resources, Actor? by, CancellationToken cancellation) =>
        RunAsync(resources, planner => planner.Run(), by, null, cancellation);

    public async Task<Outcome> RefreshAsync(StoredPlan plan, Actor by, CancellationToken cancellation) =>
        (await RunAsync(plan.Findings.Balance!.By, planner => planner.Run(), by, plan, cancellation)).Outcome;

    /// <summary>Proposes some of a plan's actions in its place.</summary>
    public async Task<Outcome> EditAsync(
        StoredPlan plan, IReadOnlyList<Move> moves, IReadOnlyList<LeaderTransfer> transfers, Actor by, CancellationToken cancellation) =>
        (await RunAsync(plan.Findings.Balance!.By, planner => planner.Evaluate(moves, transfers), by, plan, cancellation)).Outcome;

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

    private async Task<BalanceResponse> RunAsync(
        IReadOnlyList<BalancedResource> resources, Func<BalancePlanner, BalanceResult> decide, Actor? by, StoredPlan? origin,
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
            return new BalanceResponse(new Outcome("conflict", $"The plan failed a safety check: {broken}. Rebalance again."));
        }

        var findings = PlanFindings.Of(result, "", plan.MadeAt) with { Balance = balance, MadeFrom = origin?.Id };
        findings = findings with { CutFrom = origin?.Largest ?? default };
        var proposal = Describe(plan, findings);
        if (by is not { } proposer)
        {
            return new BalanceResponse(new Outcome(null, plan.Reason), proposal);
        }

        await plans.ProposeAsync(plan, findings, proposer, cancellation);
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
}
