using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Approval.Core;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Approves a plan for a start, records the terms of the approval, and says what that start means.</summary>
internal sealed class PlanApprover(
    PlanStore plans, PlanningInputs inputs, PlanCheck check, CurrentFindings current, SettingsStore settings,
    IFleet fleet, ModelClock clock)
{
    /// <summary>Stores nothing.</summary>
    /// <param name="startAt">For <see cref="PlanTiming.At"/>; null is now.</param>
    public async Task<StartPreview> PreviewAsync(StoredPlan plan, PlanTiming when, DateTimeOffset? startAt, CancellationToken cancellation)
    {
        var now = clock.GetUtcNow();
        var (choice, refusal) = await ChooseAsync(plan, when, startAt, now, cancellation);
        return choice is null ? new(null, refusal) : new(EtaOf(plan, choice, TermsOf(plan, choice), now));
    }

    /// <summary>Null if the plan's state does not allow it, or has changed meanwhile.</summary>
    public async Task<Outcome?> ApproveAsync(
        StoredPlan plan, PlanTiming when, DateTimeOffset? startAt, Actor by, string reason, CancellationToken cancellation)
    {
        var now = clock.GetUtcNow();
        var (choice, refusal) = await ChooseAsync(plan, when, startAt, now, cancellation);
        if (choice is null)
        {
            return refusal;
        }

        if (fleet.State is not { AnsweredAt: not null, Map.SegmentCount: > 0 })
        {
            return new Outcome(
                "unavailable", "The cluster has not responded yet, so the plan cannot be checked. Try again in a few seconds.", plan.Id);
        }

        if (!PlanStates.MayFollow(plan.State, choice.State))
        {
            return null;
        }

        // A node that is down is a reason to postpone a plan, so a new time needs no check. The plan is checked when it starts.
        var wasScheduled = plan.State == PlanState.Scheduled;
        var obstacle = wasScheduled && choice.Start > now ? null : await WhyInvalidAsync(plan, now, cancellation);
        if ((obstacle ?? await RequireSecondPersonAsync(plan, by, reason, now, cancellation)) is { } outcome)
        {
            return outcome;
        }

        if (wasScheduled)
        {
            reason = $"start changed from {plan.StartAt:u} to {choice.Start:u}{(reason.Length > 0 ? $": {reason}" : "")}";
        }

        var terms = await WithApproverAsync(TermsOf(plan, choice), plan, by, now, cancellation);
        return await plans.ChangeAsync(plan, choice.State, now, by.Name, reason, choice.Start, cancellation, terms)
            ? new Outcome(null, Reply(plan, choice, terms, now), plan.Id)
            : null;
    }

    private async Task<(StartChoice? Choice, Outcome? Refusal)> ChooseAsync(
        StoredPlan plan, PlanTiming when, DateTimeOffset? startAt, DateTimeOffset now, CancellationToken cancellation)
    {
        var windows = settings.Now.Values.Windows;
        switch (when)
        {
            case PlanTiming.At when StartLimit.Problem(startAt, now, $"{startAt:u}") is { } problem:
                return (null, new Outcome("invalid", $"startAt: {problem}"));
            case PlanTiming.At when startAt > now:
                bool? opensWindow = WindowCalendar.BegunAt(windows, startAt.Value) is not null;
                return (new(PlanState.Scheduled, startAt.Value, WindowCalendar.WhyClosed(windows) is null ? opensWindow : null), null);
            case PlanTiming.Window when WindowCalendar.WhyClosed(windows) is { } closed:
                return (null, new Outcome("no-window", $"{Show.Sentence(closed)}."));
            case PlanTiming.Window:
                var none = $"No maintenance window opens within {WindowCalendar.HorizonDays} days. "
                    + "Add one in the settings, or give a start time.";
                return WindowCalendar.Next(windows, now)?.Start is { } opens
                    ? (new(opens > now ? PlanState.Scheduled : PlanState.Approved, opens, IsForWindow: true), null)
                    : (null, new Outcome("no-window", none));
            case PlanTiming.Trough:
                return await LowestLoadAsync(plan, now, cancellation) is { } trough
                    ? (InOwnTime(plan, trough, now), null)
                    : (null, new Outcome("no-trough", "There is no forecast yet, or a freeze window covers all of it. Give a start time."));
            default:
                return (new(PlanState.Approved, now, IsForWindow: false), null);
        }
    }

    // It counts as scheduled even if its time has come, as long as one of its actions has a later start of its own.
    private static StartChoice InOwnTime(StoredPlan plan, DateTimeOffset trough, DateTimeOffset now)
    {
        var waits = trough > now || plan.Plan.Moves.Any(m => m.StartAt > now) || plan.Plan.Transfers.Any(t => t.StartAt > now);
        return new(waits ? PlanState.Scheduled : PlanState.Approved, trough > now ? trough : now, IsForWindow: false);
    }

    // The planner suggests a start for its own plans. A manual plan has none, nor has one for the past.
    private async Task<DateTimeOffset?> LowestLoadAsync(StoredPlan plan, DateTimeOffset now, CancellationToken cancellation)
    {
        if (!plan.IsChosenByOperator && !plan.IsForPast)
        {
            return plan.Findings.SuggestedStart ?? now;
        }

        return await inputs.InputAsync(settings.Now.Scoring, null, cancellation) is { Scores.Reactive: null } input
            ? Schedule.Trough(Evaluation.Of(input))
            : null;
    }

    private ApprovalTerms TermsOf(StoredPlan plan, StartChoice choice) =>
        new() { IsAdvice = StartGate.IsAdvice(fleet.State, plan.Plan), IsForWindow = choice.IsForWindow };

    private async Task<ApprovalTerms> WithApproverAsync(
        ApprovalTerms terms, StoredPlan plan, Actor by, DateTimeOffset now, CancellationToken cancellation)
    {
        if (StoredPlan.PolicyOf(by.Name) is not { } name)
        {
            var isSeconded = plan.RequestedBy is not null && !PersonName.Same(plan.RequestedBy, by.Person);
            return terms with { SoleApprover = isSeconded ? null : by.Person };
        }

        // The policy judged the whole plan, of which this may be only the part that is due.
        var (policy, facts) = (settings.Now.Values.Policies.FirstOrDefault(p => p.Name == name), plan.Facts);
        var spent = await plans.SpentByAsync([name], now, cancellation);
        return terms with
        {
            IsForWindow = false,
            Policy = new(
                name, Math.Max(facts.Confidence, policy?.MinConfidence ?? 0), Math.Max(facts.GainMinutes, policy?.MinGainMinutes ?? 0),
                spent[name]),
        };
    }

    private PlanEta EtaOf(StoredPlan plan, StartChoice choice, ApprovalTerms terms, DateTimeOffset now) => current.EtaOf(plan with
    {
        State = choice.State,
        StartAt = choice.Start,
        Findings = plan.Findings with { Terms = terms, Wait = null },
        Log = [.. plan.Log, new PlanLogEntry(now, choice.State, "", "")],
    });

    private string Reply(StoredPlan plan, StartChoice choice, ApprovalTerms terms, DateTimeOffset now)
    {
        var (name, eta) = (plan.Id[..4], EtaOf(plan, choice, terms, now));
        var overdue = $"The plan is overdue at its start: the overload was predicted for {plan.Findings.CrossesAt:u}.";
        string?[] sentences =
        [
            choice.State == PlanState.Scheduled ? $"Scheduled plan {name} for {choice.Start:u}." : $"Approved plan {name}.",
            terms.IsAdvice == true ? "It is advice: ShardConsole moves nothing under this approval." : PlanEtaText.Delay(eta),
            PlanEtaText.Late(eta, now, at => $"{at:u}") ?? (plan.IsOverdue(choice.Start) ? overdue : null),
        ];
        return string.Join(' ', sentences.OfType<string>());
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

    private sealed record StartChoice(PlanState State, DateTimeOffset Start, bool? IsForWindow);
}
