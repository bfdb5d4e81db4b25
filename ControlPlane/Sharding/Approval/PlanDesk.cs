using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning.Balancing;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>What a person, a program or a policy may do with plans. The store audits every change of a plan, the settings every change of a policy.</summary>
internal sealed class PlanDesk(
    PlanStore plans, PlanMaker maker, PlanningInputs inputs, MembershipPlans membership, PlanCheck check, SettingsStore settings, IFleet fleet, ModelClock clock,
    CurrentFindings current, TermsSource terms) : IPlanDesk, IPlanBench
{
    private readonly ManualPlans manual = new(fleet, inputs, plans, settings, terms);
    private readonly BalancePlans balancing = new(fleet, inputs, plans, settings);
    private readonly PlanApprover approver = new(plans, inputs, check, current, settings, fleet, clock);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<PlanSummary>> ListAsync(CancellationToken cancellation) =>
        [.. (await plans.ListAsync(cancellation)).Select(p => PlanViews.Summary(current.Of(p), fleet.State, settings.Now, clock.GetUtcNow()))];

    /// <inheritdoc/>
    public async Task<PlanDetail?> FindAsync(string id, CancellationToken cancellation) =>
        await plans.FindAsync(id, cancellation) is not { } plan ? null
            : PlanViews.Detail(current.Of(plan), fleet.State, settings.Now, clock.GetUtcNow()) with
            {
                Primaries = TermsSource.PrimariesOf(fleet),
                FewerCopies = PlanStates.IsEnded(plan.State) ? null : MoveGuard.FewerCopiesOf(fleet, plan.Id, plan.Plan),
                Evictions = MoveGuard.EvictionsOf(fleet.State, plan.Id, plan.Plan),
            };

    /// <inheritdoc/>
    public async Task<Outcome> MakeAsync(Actor by, IReadOnlyList<SegmentId>? segments, CancellationToken cancellation) =>
        segments?.Where(s => s.Value >= fleet.State.Map.SegmentCount).Select(s => (SegmentId?)s).FirstOrDefault() is { } unknown
            ? new Outcome("invalid", $"segments: {unknown} is outside 0..{fleet.State.Map.SegmentCount - 1}.")
            : await maker.MakeAsync(by, segments, cancellation);

    /// <inheritdoc/>
    public async Task<Outcome> GatherAsync(Actor by, IReadOnlyList<SegmentId> segments, CancellationToken cancellation) =>
        segments.Where(s => s.Value >= fleet.State.Map.SegmentCount).Select(s => (SegmentId?)s).FirstOrDefault() is { } unknown
            ? new Outcome("invalid", $"segments: {unknown} is outside 0..{fleet.State.Map.SegmentCount - 1}.")
            : await inputs.InputAsync(settings.Now.Scoring, null, cancellation) is not { } input ? PlanMaker.NothingMeasured
            : await membership.GatherAsync(input, segments, by, cancellation);

    /// <inheritdoc/>
    public Task<MoveResult> MoveAsync(MoveRequest request, Actor by, CancellationToken cancellation) =>
        manual.MakeAsync(request, by, cancellation);

    /// <inheritdoc/>
    public Task<MoveResult> PreviewMoveAsync(MoveRequest request, CancellationToken cancellation) =>
        manual.MakeAsync(request, null, cancellation);

    /// <inheritdoc/>
    public Task<BalanceResponse> RebalanceAsync(
        IReadOnlyList<BalancedResource> resources, Actor by, string reason, CancellationToken cancellation) =>
        balancing.MakeAsync(resources, by, reason, cancellation);

    /// <inheritdoc/>
    public Task<BalanceResponse> PreviewRebalanceAsync(IReadOnlyList<BalancedResource> resources, CancellationToken cancellation) =>
        balancing.PreviewAsync(resources, cancellation);

    /// <inheritdoc/>
    public Task<Outcome> ApproveAsync(string id, string? etag, DateTimeOffset? startAt, Actor by, string reason, CancellationToken cancellation) =>
        ScheduleAsync(id, etag, PlanTiming.At, startAt, by, reason, cancellation);

    /// <inheritdoc/>
    public async Task<Outcome> ScheduleAsync(string id, string? etag, PlanTiming when, DateTimeOffset? startAt, Actor by, string reason, CancellationToken cancellation)
    {
        var (plan, refusal) = await OpenAsync(id, etag, cancellation);
        if (plan is null)
        {
            return refusal!;
        }

        var isLater = when is PlanTiming.Window or PlanTiming.Trough || startAt > clock.GetUtcNow();
        return await approver.ApproveAsync(plan, when, startAt, by, reason, cancellation)
            ?? await ConflictAsync(plan, isLater ? PlanState.Scheduled : PlanState.Approved, cancellation);
    }

    /// <inheritdoc/>
    public async Task<StartPreview> PreviewStartAsync(string id, PlanTiming when, DateTimeOffset? startAt, CancellationToken cancellation)
    {
        var (plan, refusal) = await OpenAsync(id, null, cancellation);
        return plan is null ? new StartPreview(null, refusal) : await approver.PreviewAsync(plan, when, startAt, cancellation);
    }

    /// <inheritdoc/>
    public async Task<Outcome> EditAsync(string id, string? etag, IReadOnlyList<int> drop, IReadOnlyList<int> keep, Actor by, string reason, CancellationToken cancellation)
    {
        var (plan, refusal) = await OpenAsync(id, etag, cancellation);
        if (plan is null)
        {
            return refusal!;
        }

        if (plan.State != PlanState.Proposed)
        {
            return new Outcome("conflict", $"Plan {plan.Id[..4]} is {plan.State}; only a proposed plan can be edited.", plan.Id);
        }

        if (drop.Concat(keep).Where(n => n < 1 || n > plan.Plan.ActionCount).ToList() is [var wrong, ..])
        {
            return new Outcome("invalid", $"{(drop.Contains(wrong) ? "drop" : "keep")}: the plan has no move {wrong}; its moves are 1..{plan.Plan.ActionCount}.");
        }

        bool Stays(int number) => !drop.Contains(number) && (keep.Count == 0 || keep.Contains(number));
        var moves = plan.Plan.Moves.Where(m => Stays(m.Number)).ToList();
        var transfers = plan.Plan.Transfers.Where(t => Stays(t.Number)).ToList();
        var replacements = plan.Plan.Replacements.Where(r => Stays(r.Number)).ToList();
        var left = Enumerable.Range(1, plan.Plan.ActionCount).Where(n => !Stays(n)).ToList();
        var why = $"Plan {plan.Id[..4]} without move {string.Join(", ", left)}{(reason.Length > 0 ? $": {reason}" : "")}";
        if (left.Count == 0)
        {
            return new Outcome("invalid", "drop: name at least one move to remove.");
        }

        if (left.Count == plan.Plan.ActionCount)
        {
            return new Outcome("invalid", "drop: no move would be left. Reject the plan instead.");
        }

        return await (plan.Plan.Kind switch
        {
            PlanKinds.Manual => manual.EditAsync(plan, moves, why, by, cancellation),
            PlanKinds.Balance => balancing.EditAsync(plan, moves, transfers, why, by, cancellation),
            PlanKinds.Membership => membership.EditAsync(plan, moves, transfers, replacements, why, by, cancellation),
            _ => maker.MakeFromAsync(by, plan, moves, transfers, why.TrimEnd('.') + ".", cancellation),
        });
    }

    /// <inheritdoc/>
    public async Task<Outcome> RefreshAsync(string id, Actor by, CancellationToken cancellation)
    {
        var (plan, refusal) = await OpenAsync(id, null, cancellation);
        if (plan is { IsManual: true })
        {
            return await manual.RefreshAsync(plan, by, cancellation);
        }

        if (plan is { IsBalance: true })
        {
            return await balancing.RefreshAsync(plan, by, cancellation);
        }

        return plan is null ? refusal!
            : plan.Plan.Resize is not null || plan.Findings.PartOf is not null
                ? new Outcome("conflict", $"Plan {plan.Id[..4]} belongs to a resize, and those are recomputed after each forecast.", plan.Id)
            : plan.Reverts is { } reverted ? await RevertAsync(reverted, plan.Plan, by, cancellation)
            : plan.Plan.Kind == PlanKinds.Membership && plan.Findings.Only is { } gathered ? await GatherAsync(by, [.. gathered.Select(s => new SegmentId((ushort)s))], cancellation)
            : plan.Plan.Kind == PlanKinds.Membership ? await membership.RefreshAsync(plan, by, cancellation)
            : plan.State is PlanState.Proposed or PlanState.Stale or PlanState.Expired or PlanState.Rejected or PlanState.Failed or PlanState.Halted
                ? await maker.MakeAsync(by, plan.Findings.Only?.Select(s => new SegmentId((ushort)s)).ToList(), cancellation, plan.Id)
                : new Outcome("conflict", $"Plan {plan.Id[..4]} is {plan.State} and cannot be recomputed. Make a new plan instead.", plan.Id);
    }

    /// <inheritdoc/>
    public Task<Outcome> ForMemberAsync(NodeId node, bool replicas, Actor by, CancellationToken cancellation) => membership.MakeAsync(node, replicas, by, cancellation);

    /// <inheritdoc/>
    public Task<Outcome> UndoAsync(string id, Actor by, CancellationToken cancellation) => RevertAsync(id, null, by, cancellation);

    private async Task<Outcome> RevertAsync(string id, Shared.Plans.Plan? earlier, Actor by, CancellationToken cancellation)
    {
        var (plan, refusal) = await OpenAsync(id, null, cancellation);
        if (plan is not null && settings.Now.Values.Constraints.Any(rule => rule.Enabled && rule.Name == MovePins.NameOf(plan.Id)))
        {
            return new Outcome(
                "pinned", $"What plan {plan.Id[..4]} moved is pinned. Unpin it first, which removes the constraint “{MovePins.NameOf(plan.Id)}”.", plan.Id);
        }

        return plan is null ? refusal! : await membership.UndoAsync(plan, by, cancellation, earlier);
    }

    /// <inheritdoc/>
    public async Task<Outcome> RejectAsync(string id, string? etag, string by, string reason, CancellationToken cancellation)
    {
        var (plan, refusal) = await OpenAsync(id, etag, cancellation);
        return plan is null ? refusal! : await ChangeAsync(plan, PlanState.Rejected, "Rejected", by, reason, cancellation);
    }

    /// <inheritdoc/>
    public async Task<Outcome> StopAsync(string id, string? etag, string by, string reason, CancellationToken cancellation)
    {
        var (plan, refusal) = await OpenAsync(id, etag, cancellation);
        if (plan is not { State: PlanState.Running })
        {
            return refusal ?? new Outcome("conflict", $"Plan {plan!.Id[..4]} is {plan.State}; only a running plan can be stopped. A plan that has not started can be rejected.", plan.Id);
        }

        var stopped = await ChangeAsync(plan, PlanState.Halted, "Stopped", by, reason, cancellation);
        return stopped.Done && plan.InFlight(fleet.State) is > 0 and var moves
            ? stopped with { Detail = $"{stopped.Detail} Cancelling {Show.Of(moves, "move")} in flight; one that commits first still completes." }
            : stopped;
    }

    /// <inheritdoc/>
    public async Task<Outcome> UnscheduleAsync(string id, string by, CancellationToken cancellation)
    {
        var (plan, refusal) = await OpenAsync(id, null, cancellation);
        return plan is null ? refusal!
            : plan.State == PlanState.Approved ? new Outcome("conflict", $"Plan {plan.Id[..4]} is Approved, not Scheduled. Reject it to keep it from starting.", plan.Id)
            : await ChangeAsync(plan, PlanState.Proposed, "Unscheduled", by, "unscheduled", cancellation);
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<AutoApplyPolicy>> PoliciesAsync(CancellationToken cancellation) => Task.FromResult(settings.Now.Values.Policies);

    /// <inheritdoc/>
    public Task<Outcome> SavePolicyAsync(AutoApplyPolicy policy, string? etag, string by, CancellationToken cancellation) => settings.ChangeAsync(
        now => SettingsDesk.Changed(now, etag) is { } refusal ? (null, refusal)
            : SettingsCatalog.PolicyProblem(policy, now.Values.Windows) is { } problem ? (null, new Outcome("invalid", problem))
            : (now.Values with { Policies = Replaced(now.Values.Policies, policy) }, null),
        by, "", null, cancellation);

    /// <inheritdoc/>
    public Task<Outcome> RemovePolicyAsync(string name, string? etag, Actor by, CancellationToken cancellation) => settings.ChangeAsync(
        now => SettingsDesk.Changed(now, etag) is { } refusal ? (null, refusal)
            : now.Values.Policies.Any(p => p.Name == name) ? (now.Values with { Policies = [.. now.Values.Policies.Where(p => p.Name != name)] }, null)
            : (null, new Outcome("not-found", $"There is no policy \"{name}\".")),
        by, "", null, cancellation);

    private static IReadOnlyList<AutoApplyPolicy> Replaced(IReadOnlyList<AutoApplyPolicy> policies, AutoApplyPolicy policy) =>
        policies.Any(p => p.Name == policy.Name) ? [.. policies.Select(p => p.Name == policy.Name ? policy : p)] : [.. policies, policy];

    private async Task<(StoredPlan? Plan, Outcome? Refusal)> OpenAsync(string id, string? etag, CancellationToken cancellation)
    {
        var plan = await plans.FindAsync(id, cancellation);
        return plan is null ? (null, new Outcome("not-found", $"No plan has the id {id}, or the prefix is ambiguous."))
            : etag is not null && etag != "*" && etag != plan.Etag ? (null, new Outcome("changed", $"Plan {plan.Id[..4]} has changed since you read it, and is now {plan.State}. Reload it and try again."))
            : (plan, null);
    }

    private async Task<Outcome> ChangeAsync(StoredPlan plan, PlanState to, string done, string by, string reason, CancellationToken cancellation)
    {
        if (!await plans.ChangeAsync(plan, to, clock.GetUtcNow(), by, reason, null, cancellation))
        {
            return await ConflictAsync(plan, to, cancellation);
        }

        return new Outcome(null, $"{done} plan {plan.Id[..4]}.", plan.Id);
    }

    // The plan is read again: somebody else may have been quicker.
    private async Task<Outcome> ConflictAsync(StoredPlan seen, PlanState to, CancellationToken cancellation)
    {
        var plan = await plans.FindAsync(seen.Id, cancellation) ?? seen;
        if (plan is { State: PlanState.Expired, Findings.ReplacedBy: { } next })
        {
            return new Outcome("conflict", $"Plan {plan.Id[..4]} was replaced by plan {next[..4]}. Review that one.", plan.Id);
        }

        return plan.State == PlanState.Stale ? new Outcome("stale", $"Plan {plan.Id[..4]} is Stale: {plan.Log[^1].Reason}. Recompute it, or make a new plan.", plan.Id)
            : new Outcome("conflict", $"Plan {plan.Id[..4]} {(plan.State == to && to != PlanState.Scheduled ? $"is already {to}" : PlanStates.MayFollow(plan.State, to) ? "has changed; reload it and try again" : $"is {plan.State} and cannot become {to}")}.", plan.Id);
    }
}
