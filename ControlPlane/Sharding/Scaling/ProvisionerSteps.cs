using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;

namespace ShardConsole.ControlPlane.Sharding.Scaling;

/// <summary>A resize in which a provisioner starts and stops servers, and ShardConsole joins, fills, drains and removes them.</summary>
internal sealed class ProvisionerSteps(
    IFleet fleet, ServerSteps servers, MoveSteps moves, OwnServers own, IProvisioner provisioner, IMembership membership,
    SettingsStore settings, TimeProvider realTime) : IResizeSteps
{
    private const int RequestIdLength = 16;

    public async Task<Resize> BeginAsync(Resize idle, StoredPlan plan, CancellationToken cancellation)
    {
        var (state, wanted) = (fleet.State, plan.Plan.Resize!);
        var rules = new ResizeRules(state, fleet.Capabilities);
        var shards = rules.ShardsOf(wanted.Remove);
        var resize = idle with { Copies = rules.CopiesBeside(shards) };
        try
        {
            if (wanted.Change > 0)
            {
                var request = new ServerRequest(
                    plan.Id[..RequestIdLength], wanted.Change * (1 + wanted.Replicas), rules.Zones(wanted.Change, wanted.Replicas),
                    await provisioner.PrepareAsync(cancellation));
                return resize with { Step = ResizeStep.Starting, Request = request, Members = [.. state.Nodes.Select(node => node.Id)] };
            }

            if (rules.WhyNotRemovable(wanted.Remove, -wanted.Change) is { } why)
            {
                return idle.Fail(Show.Sentence(why));
            }

            var leaving = rules.Removable(await own.ListAsync(state, cancellation), await provisioner.StopOrderAsync(cancellation))
                .FirstOrDefault(set => set.Servers.Select(server => server.Node).ToHashSet().SetEquals(wanted.Remove)).Servers;
            return leaving is null ? idle.Fail("The servers of the plan are no longer the next that can be stopped.")
                : resize with { Step = ResizeStep.Draining, Servers = leaving, Shards = shards };
        }
        catch (ProvisionException e)
        {
            return idle.Fail(Show.Sentence(e.Message));
        }
    }

    public Task<StepResult> TurnAsync(Resize resize, StoredPlan plan, CancellationToken cancellation) => resize.Step switch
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

    public async Task<ScalingRecord> SettleAsync(Resize resize, ScalingRecord record, CancellationToken cancellation)
    {
        await membership.SettleAsync(cancellation);
        var released = record.Released.Union(resize.Step == ResizeStep.Stopping ? resize.Servers.Select(server => server.Name) : []);
        return record with { Released = [.. released.Intersect(own.HandedOver)] };
    }

    private TimeSpan HandOverTime(StoredPlan plan) => fleet is not IReplicaControl ? TimeSpan.Zero : TimeSpan.FromSeconds(
        fleet.State.Limits.RetainSeconds
        + (plan.Findings.Bytes * ResourcePrices.Replicas(fleet.State.Map) / settings.Now.Planning.CopyBytesPerSecond));
}
