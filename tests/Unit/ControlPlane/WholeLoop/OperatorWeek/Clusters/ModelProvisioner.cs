using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Clusters;

/// <summary>Starts, joins and removes model servers. A step starts with its first call; the later ones let it finish.</summary>
internal sealed class ModelProvisioner(ModelCluster cluster, TimeProvider time) : IProvisioner, IMembership
{
    private static readonly TimeSpan Boot = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, (DateTimeOffset ReadyAt, List<string> Names)> requests = [];
    private readonly Dictionary<string, int> provided = [];
    private readonly HashSet<(StartKind, NodeId)> begun = [];

    /// <summary>The first digits of the latest resize's id; null before the first.</summary>
    public string? Resize { get; private set; }

    public Task<Delivery> StartAsync(ServerRequest request, CancellationToken cancellation)
    {
        if (requests.TryAdd(request.Id, (time.GetUtcNow() + Boot, [])))
        {
            Resize = request.Id;
            cluster.Starts.Add(new Start(StartKind.Provision, $"the provisioning of {request.Count} servers") { Plan = Resize });
        }

        var (readyAt, names) = requests[request.Id];
        if (time.GetUtcNow() < readyAt)
        {
            throw new ProvisionException("The servers are starting.") { IsTransient = true };
        }

        while (names.Count < request.Count)
        {
            var server = cluster.Provision();
            names.Add(cluster.NameOf(server));
            provided[names[^1]] = server;
        }

        return Task.FromResult(new Delivery(names));
    }

    public Task StopAsync(IReadOnlyList<string> names, CancellationToken cancellation)
    {
        Assert.Empty(cluster.Servers.Intersect(names.Select(name => provided[name])));
        return Task.CompletedTask;
    }

    public Task<Progress> InspectAsync(string name, string address, IReadOnlyList<NodeId> members, CancellationToken cancellation) =>
        Task.FromResult(Progress.Done with { Node = cluster.IdOf(provided[name]) });

    public Task<Progress> JoinAsync(IReadOnlyList<IReadOnlyList<Newcomer>> shards, CancellationToken cancellation)
    {
        Observe(StartKind.Join, shards.SelectMany(shard => shard));
        return cluster.JoinAsync(shards);
    }

    public Task<Progress> RemoveAsync(
        IReadOnlyList<Newcomer> servers, IReadOnlyDictionary<ShardId, int> copies, CancellationToken cancellation)
    {
        // Releasing a server that never joined changes nothing in the cluster.
        Observe(StartKind.Removal, servers.IntersectBy(cluster.Servers.Select(cluster.IdOf), server => server.Node));
        return cluster.RemoveAsync(servers, copies);
    }

    private void Observe(StartKind kind, IEnumerable<Newcomer> servers)
    {
        foreach (var server in servers.Where(server => begun.Add((kind, server.Node))))
        {
            cluster.Starts.Add(new Start(kind, $"the step {kind} for {server.Address}") { Plan = Resize });
        }
    }
}
