using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;

namespace ShardConsole.ControlPlane.Sharding.Scaling;

/// <summary>The steps of a resize that start, inspect, join, remove and stop servers. Each can be repeated after a crash.</summary>
internal sealed class ServerSteps(
    IFleet fleet, IProvisioner provisioner, IMembership membership, ScalingOptions options, TimeProvider realTime)
{
    /// <summary>How long the servers of an abandoned scale-out get to show that they are empty.</summary>
    private static readonly TimeSpan ShortDeadline = TimeSpan.FromSeconds(15);

    private const int MaxStopAttempts = 3;

    private DateTimeOffset Now => realTime.GetUtcNow();

    private TimeSpan Deadline => TimeSpan.FromSeconds(options.DeadlineSeconds);

    public async Task<StepResult> StartAsync(Resize resize, CancellationToken cancellation)
    {
        var request = resize.Request!;
        Delivery delivery;
        try
        {
            delivery = await provisioner.StartAsync(request, cancellation);
        }
        catch (ProvisionException e) when (e.IsTransient && Now - resize.Since < Deadline)
        {
            return new(resize, e.Message);
        }
        catch (ProvisionException e)
        {
            delivery = new Delivery([], e.Message);
        }

        NamedServer[] servers = [.. delivery.Names.Distinct().Select(name => new NamedServer(name))];
        var problem = delivery.Problem
            ?? (servers.Length == request.Count ? null : $"The provisioner delivered {servers.Length} of {request.Count} servers.");
        var next = resize.Enter(ResizeStep.Inspecting, Now) with { Servers = servers };
        return new(problem is null ? next : next.Fail(problem));
    }

    /// <param name="isAbandoned">The plan has ended, so the servers are only inspected to be released.</param>
    public async Task<StepResult> InspectAsync(Resize resize, bool isAbandoned, CancellationToken cancellation)
    {
        var isLate = Now - resize.Since > (isAbandoned && ShortDeadline < Deadline ? ShortDeadline : Deadline);
        var (servers, next, waitsFor) = (new List<NamedServer>(), resize, (string?)null);
        foreach (var server in resize.Servers)
        {
            var found = server.Node.IsNone ? await InspectAsync(server.Name, resize, cancellation)
                : Progress.Done with { Node = server.Node };
            var isTwice = found.State == ProgressState.Done && servers.Exists(other => other.Node == found.Node);

            // A server that responds but has not proved to be empty may be in use. One that never started is only stopped.
            var isRefused = found.State == ProgressState.Refused;
            if (isTwice || (isRefused && found.Node.IsNone) || (isLate && found.State == ProgressState.Waiting))
            {
                next = next.Fail(
                    isTwice ? $"{server.Name} was delivered twice." : $"{found.Reason} It was not touched.", FailureKind.Permanent);
                continue;
            }

            servers.Add(server with { Node = found.Node });
            next = isRefused ? next.Fail(found.Reason, FailureKind.Permanent) : next;
            next = isLate && !isAbandoned && found.State == ProgressState.Silent ? next.Fail(found.Reason) : next;
            waitsFor ??= found.State == ProgressState.Done || isRefused || isLate ? null : found.Reason;
        }

        next = servers.SequenceEqual(resize.Servers) ? next : next with { Servers = servers };
        return waitsFor is not null ? new(next, waitsFor)
            : new(next.Enter(isAbandoned || next.Failure is not null ? ResizeStep.Removing : ResizeStep.Joining, Now));
    }

    public async Task<StepResult> JoinAsync(Resize resize, int replicas, CancellationToken cancellation)
    {
        var progress = await membership.JoinAsync([.. (await LocateAsync(resize, cancellation)).Chunk(1 + replicas)], cancellation);
        var shards = new ResizeRules(fleet.State, fleet.Capabilities).ShardsOf(resize.Servers.Select(server => server.Node));
        return progress.State == ProgressState.Done ? new(resize.Enter(ResizeStep.Filling, Now) with { Shards = shards })
            : FailureOf(progress, resize, Deadline) is { } failure ? new(resize
                .Fail(failure, progress.State == ProgressState.Refused ? FailureKind.Permanent : FailureKind.Transient)
                .Enter(ResizeStep.Removing, Now))
            : new(resize, progress.Reason);
    }

    /// <param name="copying">The time that our own nodes need to hand over their replicas.</param>
    public async Task<StepResult> RemoveAsync(Resize resize, TimeSpan copying, CancellationToken cancellation)
    {
        var progress = await membership.RemoveAsync(
            await LocateAsync(resize, cancellation), resize.Copies.ToDictionary(shard => shard.Shard, shard => shard.Servers),
            cancellation);
        return progress.State == ProgressState.Done ? new(resize.Enter(ResizeStep.Stopping, Now))
            : FailureOf(progress, resize, Deadline + copying) is { } failure ? Leave(resize, failure)
            : new(resize with { Attempts = 1 }, progress.Reason);
    }

    public async Task<StepResult> StopAsync(Resize resize, CancellationToken cancellation)
    {
        try
        {
            await (resize.Servers.Count == 0 ? Task.CompletedTask
                : provisioner.StopAsync([.. resize.Servers.Select(server => server.Name)], cancellation));
            return new(resize) { IsLast = true };
        }
        catch (ProvisionException e)
        {
            return Now - resize.Since > Deadline || (!e.IsTransient && resize.Attempts + 1 >= MaxStopAttempts) ? Leave(resize, e.Message)
                : new(e.IsTransient ? resize : resize with { Attempts = resize.Attempts + 1 }, e.Message);
        }
    }

    private static StepResult Leave(Resize resize, string reason) => new(resize.Fail(
        $"{reason} These servers still run: {string.Join(", ", resize.Servers.Select(server => server.Name))}.", FailureKind.Permanent))
    {
        IsLast = true,
    };

    private string? FailureOf(Progress progress, Resize resize, TimeSpan deadline) =>
        progress.State == ProgressState.Refused ? progress.Reason
        : Now - resize.Since > deadline ? $"Gave up after {deadline.TotalSeconds:0} s: {progress.Reason}" : null;

    private async Task<Progress> InspectAsync(string name, Resize resize, CancellationToken cancellation)
    {
        try
        {
            return await provisioner.LocateAsync(name, cancellation) is { } address
                ? await membership.InspectAsync(name, address, resize.Members, cancellation)
                : new Progress(ProgressState.Silent, $"{name} has not started.");
        }
        catch (ProvisionException e)
        {
            return new Progress(e.IsTransient ? ProgressState.Silent : ProgressState.Refused, e.Message);
        }
    }

    // A server that the provisioner cannot locate may still be found through the cluster.
    private async Task<IReadOnlyList<Newcomer>> LocateAsync(Resize resize, CancellationToken cancellation)
    {
        var located = new List<Newcomer>();
        foreach (var server in resize.Servers.Where(server => !server.Node.IsNone))
        {
            try
            {
                located.Add(new Newcomer(server.Node, await provisioner.LocateAsync(server.Name, cancellation)));
            }
            catch (ProvisionException)
            {
                located.Add(new Newcomer(server.Node, null));
            }
        }

        return located;
    }
}
