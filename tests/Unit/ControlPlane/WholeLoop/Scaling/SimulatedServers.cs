using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Simulated;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;

/// <summary>Provisions nodes of a simulated fleet after a delay, and counts those that have to be paid for.</summary>
internal sealed class SimulatedServers(SimulatedFleet fleet, TimeSpan delay, TimeProvider time) : IProvisioner
{
    private readonly Dictionary<string, (DateTimeOffset ReadyAt, int Count, List<string> Names)> requests = [];
    private readonly HashSet<string> running = [.. fleet.Members.Select(member => member.Name)];

    /// <summary>A server is paid for from its request until it is stopped.</summary>
    public int Paid => running.Count + requests.Values.Sum(request => request.Count - request.Names.Count);

    public int Requests => requests.Count;

    /// <summary>While it is set, every request fails with this message.</summary>
    public string? Fault { get; set; }

    public async Task<Delivery> StartAsync(ServerRequest request, CancellationToken cancellation)
    {
        if (Fault is not null)
        {
            throw new ProvisionException(Fault);
        }

        requests.TryAdd(request.Id, (time.GetUtcNow() + delay, request.Count, []));
        var (readyAt, count, names) = requests[request.Id];
        if (time.GetUtcNow() < readyAt)
        {
            throw new ProvisionException("The servers are starting.") { IsTransient = true };
        }

        while (names.Count < count)
        {
            names.Add((await fleet.AddNodeAsync("", cancellation)).Name!);
            running.Add(names[^1]);
        }

        return new Delivery(names);
    }

    public Task StopAsync(IReadOnlyList<string> names, CancellationToken cancellation)
    {
        running.ExceptWith(names);
        return fleet.Members.FirstOrDefault(member => names.Contains(member.Name)) is { } member
            ? throw new InvalidOperationException($"{member.Name} was stopped while it was a member.") : Task.CompletedTask;
    }
}
