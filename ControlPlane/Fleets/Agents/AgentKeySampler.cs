using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Agents;

/// <summary>Asks our nodes for a few key names of the segments that the key groups ask for.</summary>
internal sealed class AgentKeySampler(
    IFleet fleet, AgentClient client, KeyGroupCache groups, TimeProvider time, ILogger<AgentKeySampler> log) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, time, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            var due = groups.Due(KeySampleRequest.MaxSegments);
            var refusals = await Task.WhenAll(fleet.State.Nodes.Where(n => n.Health == NodeHealth.Alive && due.Contains(n.Member.Name))
                .Select(node => SampleAsync(node, [.. due[node.Member.Name]], stopping)));
            groups.Refusal = refusals.FirstOrDefault(refusal => refusal is not null);
        }
    }

    /// <summary>Returns why the node gave no sample; null if it did.</summary>
    private async Task<string?> SampleAsync(FleetNode node, List<int> segments, CancellationToken cancellation)
    {
        var (addresses, request) = (node.Member.Addresses, groups.RequestFor(segments));
        var samples = await client.PostAsync<KeySampleRequest, List<KeySample>>(
            addresses.Endpoint(addresses.AdminPort), KeySampleRequest.Route, request, cancellation);
        samples?.FindAll(sample => segments.Contains(sample.Segment)).ForEach(sample => groups.Record(request, sample));
        return samples is null ? $"Node {node.Member.Name} gives no key names. It does not respond, or needs an upgrade." : null;
    }
}
