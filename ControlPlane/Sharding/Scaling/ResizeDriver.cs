using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.ControlPlane.Sharding.Capacity;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;

namespace ShardConsole.ControlPlane.Sharding.Scaling;

/// <summary>
/// Carries out one running resize at a time, from its journal. The journal outlives the plan: after a failure or a stop, it goes on until
/// every server either holds segments or is stopped. One caller at a time.
/// </summary>
internal sealed partial class ResizeDriver(
    IFleet fleet, PlanStore plans, ScalingJournal journal, ServerSteps servers, MoveSteps moves, OwnServers own, IProvisioner provisioner,
    IMembership membership, SettingsStore settings, ModelClock clock, TimeProvider realTime, ILogger<ResizeDriver> log)
{
    /// <summary>The name under which a resize acts.</summary>
    public const string By = "scaling";

    private const int RequestIdLength = 16;

    private string? waitsFor;

    /// <summary>True if the resize has made progress, so that the next turn can follow at once.</summary>
    public async Task<bool> TurnAsync(CancellationToken cancellation)
    {
        journal.ResolveDoubt();
        if (journal.Record.Active is not { } resize)
        {
            return (await plans.InAsync([PlanState.Running], cancellation)).FirstOrDefault(p => p.Plan.Resize is not null) is { } running
                && await BeginAsync(running, cancellation);
        }

        var plan = (await plans.FindAsync(resize.Plan, cancellation))!;
        if (resize.Failure is { } failure && plan.State == PlanState.Running)
        {
            return await plans.ChangeAsync(plan, PlanState.Failed, clock.GetUtcNow(), By, failure, null, cancellation);
        }

        // Servers that have left the cluster answer CLUSTERDOWN until they are stopped, so that step never waits.
        if ((plan.Held is not null || fleet.State.Halted) && resize.Step != ResizeStep.Stopping)
        {
            var isMarked = double.IsNaN(resize.StartSeconds) && realTime.GetUtcNow() - resize.Since < TimeSpan.FromSeconds(5);
            await (isMarked ? Task.CompletedTask : journal.SaveAsync(
                journal.Record with { Active = resize with { Since = realTime.GetUtcNow(), StartSeconds = double.NaN } }));
            return false;
        }

        var result = await StepAsync(resize, plan, cancellation);
        await SaveAsync(resize, result, plan, cancellation);
        if (result.WaitsFor is not null && result.WaitsFor != waitsFor)
        {
            Waits(log, plan.Id[..4], result.WaitsFor);
        }

        waitsFor = result.WaitsFor;
        return waitsFor is null;
    }

    private static string Describe(Resize resize) =>
        $"{Show.Word(resize.Step)} {string.Join(", ", resize.Servers.Select(server => server.Name))}"
        + (resize is { Step: ResizeStep.Starting, Request: { } request }
            ? $"{Show.Of(request.Count, "server")} (request {request.Id})" : "");

    private Task<StepResult> StepAsync(Resize resize, StoredPlan plan, CancellationToken cancellation) => resize.Step switch
    {
        // Even an abandoned request is repeated, since only its answer names the servers to release.
        ResizeStep.Starting => servers.StartAsync(resize, cancellation),
        ResizeStep.Inspecting => servers.InspectAsync(resize, plan.State.IsEnded(), cancellation),
        ResizeStep.Joining when plan.State.IsEnded() =>
            Task.FromResult(new StepResult(resize.Enter(ResizeStep.Removing, realTime.GetUtcNow()))),
        ResizeStep.Joining => servers.JoinAsync(resize, plan.Plan.Resize!.Replicas, cancellation),
        ResizeStep.Filling or ResizeStep.Draining => moves.TurnAsync(resize, plan, cancellation),
        ResizeStep.Removing => servers.RemoveAsync(resize, HandOverTime(plan), cancellation),
        _ => servers.StopAsync(resize, cancellation),
    };

    private TimeSpan HandOverTime(StoredPlan plan) => fleet is not IReplicaControl ? TimeSpan.Zero : TimeSpan.FromSeconds(
        fleet.State.Limits.RetainSeconds
        + (plan.Findings.Bytes * ResourcePrices.Replicas(fleet.State.Map) / settings.Now.Planning.CopyBytesPerSecond));

    private async Task<bool> BeginAsync(StoredPlan plan, CancellationToken cancellation)
    {
        var (state, wanted) = (fleet.State, plan.Plan.Resize!);
        var rules = new ResizeRules(state, fleet.Capabilities.HasPrimaries);
        var why = ResizeBounds.WhyStale(wanted, CapacityBasis.SizeOf(state, fleet.Capabilities), settings.Now.Values)
            ?? (wanted.Change < 0 ? rules.WhyNotRemovable(wanted.Remove, -wanted.Change) : null);
        var shards = rules.ShardsOf(wanted.Remove);
        var resize = new Resize(plan.Id, ResizeStep.Stopping, realTime.GetUtcNow(), []) { Copies = rules.CopiesBeside(shards) };
        try
        {
            if (why is null && wanted.Change > 0)
            {
                var request = new ServerRequest(
                    plan.Id[..RequestIdLength], wanted.Change * (1 + wanted.Replicas), rules.Zones(wanted.Change, wanted.Replicas),
                    await provisioner.PrepareAsync(cancellation));
                resize = resize with { Step = ResizeStep.Starting, Request = request, Members = [.. state.Nodes.Select(node => node.Id)] };
            }
            else if (why is null)
            {
                var leaving = rules.Removable(await own.ListAsync(state, cancellation), await provisioner.StopOrderAsync(cancellation))
                    .FirstOrDefault(set => set.Servers.Select(server => server.Node).ToHashSet().SetEquals(wanted.Remove)).Servers;
                why = leaving is null ? "The servers of the plan are no longer the next that can be stopped." : null;
                resize = leaving is null ? resize : resize with { Step = ResizeStep.Draining, Servers = leaving, Shards = shards };
            }
        }
        catch (ProvisionException e)
        {
            why = e.Message;
        }

        await SaveAsync(null, new StepResult(why is null ? resize : resize.Fail(Show.Sentence(why))), plan, cancellation);
        return true;
    }

    private async Task SaveAsync(Resize? before, StepResult result, StoredPlan plan, CancellationToken cancellation)
    {
        var (resize, record, now) = (result.Resize, journal.Record, clock.GetUtcNow());
        if (resize.Failure is { } failure && failure != before?.Failure)
        {
            record = record with { Failure = new ResizeFailure(plan.Id, failure, now) };
            var count = (record.FailedScaleOuts?.Count ?? 0) + (before?.Failure is null ? 1 : 0);
            record = plan.Plan.Resize!.Change > 0 ? record with { FailedScaleOuts = new(count, plan.Id, resize.FailureKind, now) } : record;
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

        if (resize.Step != before?.Step && (resize.Servers.Count > 0 || resize.Step == ResizeStep.Starting))
        {
            await plans.NoteAsync(plan.Id, now, By, Describe(resize), cancellation);
        }
    }

    // The plan ends first. A crash in between only repeats the last step.
    private async Task FinishAsync(Resize resize, ScalingRecord record, StoredPlan seen, CancellationToken cancellation)
    {
        await membership.SettleAsync(cancellation);
        var wanted = seen.Plan.Resize!;
        if (await plans.FindAsync(seen.Id, cancellation) is { State: PlanState.Running } plan)
        {
            var (state, reason) = resize.Failure is { } failure ? (PlanState.Failed, failure)
                : (PlanState.Done, $"the cluster has {CapacityText.Primaries(wanted.To)}");
            if (!await plans.ChangeAsync(plan, state, clock.GetUtcNow(), By, reason, null, cancellation))
            {
                return;
            }

            record = state == PlanState.Done ? record with { Failure = null } : record;
            record = state == PlanState.Done && wanted.Change > 0 ? record with { FailedScaleOuts = null } : record;
            record = state == PlanState.Done && wanted.Change > 0 && double.IsFinite(resize.StartSeconds) ? record.With(new ResizeTiming(
                resize.StartSeconds, (realTime.GetUtcNow() - resize.Since).TotalSeconds, (double)plan.Findings.Bytes / wanted.Change,
                plan.Findings.Bytes)) : record;
        }

        var released = record.Released.Union(resize.Step == ResizeStep.Stopping ? resize.Servers.Select(server => server.Name) : []);
        await journal.SaveAsync(record with { Active = null, Released = [.. released.Intersect(own.HandedOver)] });
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Resize {Plan} waits. {Reason}")]
    private static partial void Waits(ILogger logger, string plan, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Resize {Plan} failed. {Reason}")]
    private static partial void Failed(ILogger logger, string plan, string reason);
}
