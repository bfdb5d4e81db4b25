using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>What a person, a program or a policy may do with plans. The store audits every change of a plan, the settings every change of a policy.</summary>
internal sealed class PlanDesk(
    PlanStore plans, PlanMaker maker, PlanningInputs inputs, MembershipPlans membership, PlanCheck check, SettingsStore settings, IFleet fleet, ModelClock clock,
    CurrentFindings current, TermsSource terms) : IPlanDesk, IPlanBench
{
    private readonly ManualPlans manual = new(fleet, inputs, plans, settings, terms);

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
    public async Task<Outcome> ApproveAsync(string id, string? etag, DateTimeOffset? startAt, Actor by, string reason, CancellationToken cancellation) =>
        StartLimit.Problem(startAt, clock.GetUtcNow(), $"{startAt:u}") is { } problem
            ? new Outcome("invalid", $"startAt: {problem}")
            : await ApproveAsync(id, etag, startAt, inItsTime: false, by, reason, cancellation);

    // In its own time it counts as scheduled even where its time has come, as long as one of its moves is still to wait for its start.
    private async Task<Outcome> ApproveAsync(string id, string? etag, DateTimeOffset? startAt, bool inItsTime, Actor by, string reason, CancellationToken cancellation)
    {
        var (plan, refusal) = await OpenAsync(id, etag, cancellation);
        if (plan is null)
        {
            return refusal!;
        }

        if (fleet.State is not { AnsweredAt: not null, Map.SegmentCount: > 0 })
        {
            return new Outcome("unavailable", "The cluster has not responded yet, so the plan cannot be checked. Try again in a few seconds.", plan.Id);
        }

        var now = clock.GetUtcNow();
        var start = startAt is null || (inItsTime && startAt < now) ? now : startAt.Value;
        var hasLaterActions = plan.Plan.Moves.Any(m => m.StartAt > now) || plan.Plan.Transfers.Any(t => t.StartAt > now);
        var to = start > now || (inItsTime && hasLaterActions) ? PlanState.Scheduled : PlanState.Approved;
        if (!PlanStates.MayFollow(plan.State, to))
        {
            return await ConflictAsync(plan, to, cancellation);
        }

        // A node that is down is a reason to postpone a plan, so a new time needs no check. The plan is checked when it starts.
        var wasScheduled = plan.State == PlanState.Scheduled;
        var obstacle = wasScheduled && start > now ? null : await WhyInvalidAsync(plan, now, cancellation);
        if ((obstacle ?? await RequireSecondPersonAsync(plan, by, reason, now, cancellation)) is { } outcome)
        {
            return outcome;
        }

        if (wasScheduled)
        {
            reason = $"start changed from {plan.StartAt:u} to {(start > now ? start : now):u}{(reason.Length > 0 ? $": {reason}" : "")}";
        }

        if (!await plans.ChangeAsync(plan, to, now, by.Name, reason, start, cancellation))
        {
            return await ConflictAsync(plan, to, cancellation);
        }

        var done = to == PlanState.Scheduled ? $"Scheduled plan {plan.Id[..4]} for {start:u}." : $"Approved plan {plan.Id[..4]}.";
        var late = $" The plan is overdue at its start: the overload was predicted for {plan.Findings.CrossesAt:u}.";
        return new Outcome(null, plan.IsOverdue(start) ? done + late : done, plan.Id);
    }

    // A proposed plan that fails its preconditions becomes stale. A scheduled one keeps its time, by which they may hold again.
    private async Task<Outcome?> WhyInvalidAsync(StoredPlan plan, DateTimeOffset now, CancellationToken cancellation)
    {
        if (check.AwaitsMeasurement(plan))
        {
            return PlanCheck.NotMeasured;
        }

        var name = plan.Id[..4];
        if (await check.FailuresAsync(plan, cancellation) is { Count: > 0 } failures)
        {
            var drift = string.Join("; ", failures);
            if (plan.State == PlanState.Scheduled)
            {
                return new Outcome("conflict", $"Plan {name} cannot start now: {drift}. It stays scheduled for {plan.StartAt:u}.", plan.Id);
            }

            await plans.ChangeAsync(plan, PlanState.Stale, now, "precondition check", drift, null, cancellation);
            return new Outcome("stale", $"Plan {name} is no longer valid: {drift}. Recompute it, or make a new plan.", plan.Id);
        }

        if (MoveGuard.FewerCopiesOf(fleet, plan.Id, plan.Plan) is { Accepted: false } loss)
        {
            return new Outcome("fewer-copies", $"Plan {name} would lower the redundancy of slots. {loss.Reason} Fix that first, "
                + $"or accept it on the plan's page or with: shardconsole plans accept-fewer-copies {name} --reason TEXT", plan.Id);
        }

        return null;
    }

    // Null if this person may decide. Under two-person approval, the first person's decision is only stored as a request.
    private async Task<Outcome?> RequireSecondPersonAsync(
        StoredPlan plan, Actor by, string reason, DateTimeOffset now, CancellationToken cancellation)
    {
        if (AutoApply.WhyFourEyes(FourEyesRules.For(settings.Now.Values, by.Person), plan.Facts) is not { } why)
        {
            return null;
        }

        var name = plan.Id[..4];
        if (plan.RequestedBy is null)
        {
            return await plans.RequestAsync(plan, by, reason, now, cancellation)
                ? new Outcome(null, $"Requested approval of plan {name} by a second person ({why}).", plan.Id)
                : new Outcome("changed", $"Plan {name} has changed. Reload it and try again.", plan.Id);
        }

        var action = plan.State == PlanState.Scheduled ? "change its start" : "approve it";
        var refusal = $"Plan {name} needs two-person approval ({why}). {by.Person} requested it, so another person must {action}.";
        return PersonName.Same(plan.RequestedBy, by.Person) ? new Outcome("second-person", refusal, plan.Id) : null;
    }

    // The planner suggests a start for its own plans. A manual plan has none, and takes the trough of the newest forecast.
    private async Task<DateTimeOffset?> LowestLoadAsync(StoredPlan plan, DateTimeOffset now, CancellationToken cancellation)
    {
        if (!plan.IsManual)
        {
            return plan.Findings.SuggestedStart ?? now;
        }

        return await inputs.InputAsync(settings.Now.Scoring, null, cancellation) is { Scores.Reactive: null } input
            ? Schedule.Trough(Evaluation.Of(input))
            : null;
    }

    /// <inheritdoc/>
    public async Task<Outcome> ScheduleAsync(string id, string? etag, PlanTiming when, DateTimeOffset? startAt, Actor by, string reason, CancellationToken cancellation)
    {
        if (when == PlanTiming.At)
        {
            return await ApproveAsync(id, etag, startAt, by, reason, cancellation);
        }

        var now = clock.GetUtcNow();
        if (when == PlanTiming.Window)
        {
            if (WindowCalendar.WhyClosed(settings.Now.Values.Windows) is { } closed)
            {
                return new Outcome("no-window", $"{Show.Sentence(closed)}.");
            }

            if (WindowCalendar.Next(settings.Now.Values.Windows, now) is not { } next)
            {
                return new Outcome("no-window", $"No maintenance window opens within {WindowCalendar.HorizonDays} days. Add one in the settings, or give a start time.");
            }

            // Also where it is open already: the plan is that window's, and keeps to it.
            startAt = WindowCalendar.AfterFreeze(settings.Now.Values.Windows, next.Span.Start) is var begun && begun < next.Start ? begun : next.Start;
        }
        else if (when == PlanTiming.Trough && await plans.FindAsync(id, cancellation) is { } plan)
        {
            startAt = await LowestLoadAsync(plan, now, cancellation);
            if (startAt is null)
            {
                return new Outcome("no-trough", "There is no forecast yet, or a freeze window covers all of it. Give a start time.");
            }
        }

        return await ApproveAsync(id, etag, when == PlanTiming.Now ? null : startAt, when == PlanTiming.Trough, by, reason, cancellation);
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

        if (drop.Concat(keep).FirstOrDefault(n => n < 1 || n > plan.Plan.ActionCount) is not 0 and var wrong)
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

        return plan is null ? refusal!
            : plan.Plan.Resize is not null || plan.Findings.PartOf is not null
                ? new Outcome("conflict", $"Plan {plan.Id[..4]} belongs to a resize, and those are recomputed after each forecast.", plan.Id)
            : plan.Reverts is { } reverted ? await UndoAsync(reverted, by, cancellation)
            : plan.Plan.Kind == PlanKinds.Membership && plan.Findings.Only is { } gathered ? await GatherAsync(by, [.. gathered.Select(s => new SegmentId((ushort)s))], cancellation)
            : plan.Plan.Kind == PlanKinds.Membership ? await membership.RefreshAsync(plan, by, cancellation)
            : plan.State is PlanState.Proposed or PlanState.Stale or PlanState.Expired or PlanState.Rejected or PlanState.Failed or PlanState.Halted
                ? await maker.MakeAsync(by, plan.Findings.Only?.Select(s => new SegmentId((ushort)s)).ToList(), cancellation, plan.Id)
                : new Outcome("conflict", $"Plan {plan.Id[..4]} is {plan.State} and cannot be recomputed. Make a new plan instead.", plan.Id);
    }

    /// <inheritdoc/>
    public Task<Outcome> ForMemberAsync(NodeId node, bool replicas, Actor by, CancellationToken cancellation) => membership.MakeAsync(node, replicas, by, cancellation);

    /// <inheritdoc/>
    public async Task<Outcome> UndoAsync(string id, Actor by, CancellationToken cancellation)
    {
        var (plan, refusal) = await OpenAsync(id, null, cancellation);
        if (plan is not null && settings.Now.Values.Constraints.Any(rule => rule.Enabled && rule.Name == MovePins.NameOf(plan.Id)))
        {
            return new Outcome(
                "pinned", $"What plan {plan.Id[..4]} moved is pinned. Remove the constraint “{MovePins.NameOf(plan.Id)}” first.", plan.Id);
        }

        return plan is null ? refusal! : await membership.UndoAsync(plan, by, cancellation);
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
        return plan is null ? refusal!
            : plan.State != PlanState.Running ? new Outcome("conflict", $"Plan {plan.Id[..4]} is {plan.State}; only a running plan can be stopped. A plan that has not started can be rejected.", plan.Id)
            : await ChangeAsync(plan, PlanState.Halted, "Stopped", by, reason, cancellation);
    }

    /// <inheritdoc/>
    public async Task<Outcome> UnscheduleAsync(string id, string by, CancellationToken cancellation)
    {
        var (plan, refusal) = await OpenAsync(id, null, cancellation);
        return plan is null ? refusal! : await ChangeAsync(plan, PlanState.Proposed, "Unscheduled", by, "unscheduled", cancellation);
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
        return plan.State == PlanState.Stale ? new Outcome("stale", $"Plan {plan.Id[..4]} is Stale: {plan.Log[^1].Reason}. Recompute it, or make a new plan.", plan.Id)
            : new Outcome("conflict", $"Plan {plan.Id[..4]} {(plan.State == to && to != PlanState.Scheduled ? $"is already {to}" : PlanStates.MayFollow(plan.State, to) ? "has changed; reload it and try again" : $"is {plan.State} and cannot become {to}")}.", plan.Id);
    }
}
