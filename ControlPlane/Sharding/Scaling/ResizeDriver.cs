using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.ControlPlane.Sharding.Capacity;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Scaling;

/// <summary>
/// Carries out one running resize at a time, from its journal. The journal outlives the plan: after a failure or a stop, it goes on until
/// every server either holds segments or is stopped. One caller at a time.
/// </summary>
internal sealed partial class ResizeDriver(
    IFleet fleet, PlanStore plans, ScalingJournal journal, IResizeSteps steps, ScalingOptions options, SettingsStore settings,
    PlanGates gates, ModelClock clock, TimeProvider realTime, ILogger<ResizeDriver> log)
{
    /// <summary>The name under which a resize acts.</summary>
    public const string By = "scaling";

    private string? waitsFor;
    private bool wasHeld;

    private NodeNouns Nouns => NodeNouns.Of(fleet.Capabilities.HasPrimaries);

    /// <summary>True if the resize has made progress, so that the next turn can follow at once.</summary>
    public async Task<bool> TurnAsync(CancellationToken cancellation)
    {
        journal.ResolveDoubt();
        if (journal.Record.Active is not { } resize)
        {
            return (await plans.InAsync([PlanState.Running], cancellation)).FirstOrDefault(p => p.Plan.Resize is not null) is { } running
                && MayStep(running) && await BeginAsync(running, cancellation);
        }

        var plan = (await plans.FindAsync(resize.Plan, cancellation))!;
        if (resize.Failure is { } failure && plan.State == PlanState.Running)
        {
            return await plans.ChangeAsync(plan, PlanState.Failed, clock.GetUtcNow(), By, failure, null, cancellation);
        }

        var isHeld = !MayStep(plan) && !MustFinish(resize);
        var isResumed = wasHeld && !isHeld;
        wasHeld = isHeld;

        // A step's deadline does not count a hold.
        if (isResumed)
        {
            resize = resize with { Since = realTime.GetUtcNow() };
            await journal.SaveAsync(journal.Record with { Active = resize });
        }

        if (isHeld)
        {
            var isMarked = double.IsNaN(resize.StartSeconds) && realTime.GetUtcNow() - resize.Since < TimeSpan.FromSeconds(5);
            await (isMarked ? Task.CompletedTask : journal.SaveAsync(
                journal.Record with { Active = resize with { Since = realTime.GetUtcNow(), StartSeconds = double.NaN } }));
            return false;
        }

        var result = WhyUnfit(plan.Plan.Resize!) is { } unfit
            ? new(resize.Fail($"{unfit} Check for servers that it left behind.", FailureKind.Permanent)) { IsLast = true }
            : resize.Step == ResizeStep.Calling && WhyStale(plan) is { } stale ? new(resize.Fail(Show.Sentence(stale))) { IsLast = true }
            : await steps.TurnAsync(resize, plan, cancellation);
        await SaveAsync(resize, result, plan, cancellation);
        if (result.WaitsFor is not null && result.WaitsFor != waitsFor)
        {
            Waits(log, plan.Id[..4], result.WaitsFor);
        }

        waitsFor = result.WaitsFor;
        if (plan.Held is null)
        {
            await plans.SetWaitAsync(plan, waitsFor is null ? null : new(PlanWaitKind.ResizeStep, waitsFor), cancellation);
        }

        return waitsFor is null;
    }

    // Servers that have left the cluster answer CLUSTERDOWN until they are stopped, and an owner cannot be paused.
    private bool MustFinish(Resize resize)
    {
        var cluster = fleet.State;
        if (resize.Step != ResizeStep.Removing || cluster.AnsweredAt is null)
        {
            return resize.Step is ResizeStep.Stopping or ResizeStep.Watching;
        }

        // A failed scale-out can have servers that never joined, so a missing one alone does not show that the removal has begun.
        var gone = resize.Servers.Count(server => cluster.Find(server.Node) is null);
        return gone == resize.Servers.Count || (gone > 0 && resize.Attempts > 0);
    }

    // After its plan has ended, a resize only cleans up, which needs no approval.
    private bool MayStep(StoredPlan plan) => plan.Held is null
        && gates.Of(plan.State.IsEnded() ? Mandate.Direct(resize: plan.Plan.Resize) : plan.Mandate).ForPlan is GateVerdict.Open;

    /// <summary>Null for a step with nothing to do.</summary>
    private string? Describe(Resize resize, PlanResize wanted) => resize switch
    {
        { Step: ResizeStep.Calling } => $"calling the resize command for {Nouns.Size(wanted.To)}",
        { Step: ResizeStep.Watching } => "watching the owner's resize",
        { Step: ResizeStep.Starting, Request: { } request } => $"starting {Show.Of(request.Count, Nouns.Server)} (request {request.Id})",
        { Servers.Count: > 0 } => $"{Show.Word(resize.Step)} {string.Join(", ", resize.Servers.Select(server => server.Name))}",
        _ => null,
    };

    private string? WhyUnfit(PlanResize wanted) => wanted.ByOwner == options.HasOwner ? null
        : $"The plan was made for {(wanted.ByOwner ? "--resize-command" : "a provisioner")}, which is no longer configured.";

    private string? WhyStale(StoredPlan plan) =>
        ResizeBounds.WhyStale(plan.Plan.Resize!, CapacityBasis.SizeOf(fleet.State, fleet.Capabilities), settings.Now.Values);

    private async Task<bool> BeginAsync(StoredPlan plan, CancellationToken cancellation)
    {
        var (idle, wanted) = (new Resize(plan.Id, ResizeStep.Stopping, realTime.GetUtcNow(), []), plan.Plan.Resize!);
        var why = WhyUnfit(wanted) ?? WhyStale(plan);
        var first = why is null ? await steps.BeginAsync(idle, plan, cancellation) : idle.Fail(Show.Sentence(why));
        await SaveAsync(null, new StepResult(first), plan, cancellation);
        return true;
    }

    private async Task SaveAsync(Resize? before, StepResult result, StoredPlan plan, CancellationToken cancellation)
    {
        var (resize, record, now) = (result.Resize, journal.Record, clock.GetUtcNow());
        if (resize.Failure is { } failure && failure != before?.Failure)
        {
            record = (record with { Failure = new ResizeFailure(plan.Id, failure, now) }).WithFailures(
                plan.Plan.Resize!, past => new((past?.Count ?? 0) + (before?.Failure is null ? 1 : 0), plan.Id, resize.FailureKind, now));
            Failed(log, plan.Id[..4], failure);
        }

        if (resize.Step == ResizeStep.Joining && before?.Step != resize.Step)
        {
            var members = record.Added.Where(server => fleet.State.Find(server.Node) is not null);
            record = record with { Added = [.. members, .. resize.Servers] };
        }

        if (result.IsLast)
        {
            await FinishAsync(resize, record, plan, cancellation);
            return;
        }

        if (resize != before)
        {
            await journal.SaveAsync(record with { Active = resize });
        }

        if (resize.Step != before?.Step && Describe(resize, plan.Plan.Resize!) is { } step)
        {
            await plans.NoteAsync(plan.Id, now, By, step, cancellation);
        }
    }

    // The plan ends first. A crash in between only repeats the last step.
    private async Task FinishAsync(Resize resize, ScalingRecord record, StoredPlan seen, CancellationToken cancellation)
    {
        record = await steps.SettleAsync(resize, record, cancellation);
        var wanted = seen.Plan.Resize!;
        if (await plans.FindAsync(seen.Id, cancellation) is { State: PlanState.Running } plan)
        {
            var (state, reason) = resize.Failure is { } failure ? (PlanState.Failed, failure)
                : (PlanState.Done, $"the cluster has {Nouns.Size(wanted.To)}");
            if (!await plans.ChangeAsync(plan, state, clock.GetUtcNow(), By, reason, null, cancellation))
            {
                return;
            }

            record = state == PlanState.Done ? record.WithFailures(wanted, _ => null) with { Failure = null } : record;
            record = state == PlanState.Done && wanted.Change > 0 && double.IsFinite(resize.StartSeconds) ? record.With(new ResizeTiming(
                resize.StartSeconds, (realTime.GetUtcNow() - resize.Since).TotalSeconds, (double)plan.Findings.Bytes / wanted.Change,
                plan.Findings.Bytes)) : record;
        }

        await journal.SaveAsync(record with { Active = null });
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Resize {Plan} waits. {Reason}")]
    private static partial void Waits(ILogger logger, string plan, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Resize {Plan} failed. {Reason}")]
    private static partial void Failed(ILogger logger, string plan, string reason);
}
