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
    private readonly HashSet<(StartKind Kind, int Server)> begun = [];
    private readonly HashSet<int> stopped = [];

    /// <summary>The first digits of the latest scale-out's id; null before the first.</summary>
    public string? Resize { get; private set; }

    /// <summary>The value of --handed-over at the next start.</summary>
    public IReadOnlyList<string> HandedOver { get; private set; } = [];

    /// <summary>The servers that a resize has taken out of the cluster, and that still run.</summary>
    public IEnumerable<int> Departed =>
        begun.Where(step => step.Kind == StartKind.Removal).Select(step => step.Server).Except(cluster.Servers).Except(stopped);

    public bool HasBegun(StartKind step, int server) => begun.Contains((step, server));

    public bool IsStopped(int server) => stopped.Contains(server);

    public void HandOverAll()
    {
        HandedOver = [.. cluster.Servers.Select(cluster.NameOf)];
        foreach (var server in cluster.Servers)
        {
            provided[cluster.NameOf(server)] = server;
            begun.Remove((StartKind.Drain, server));
        }
    }

    /// <summary>The simulated fleet gives a new node the number of a removed one.</summary>
    public void Forget(int server)
    {
        begun.RemoveWhere(step => step.Server == server);
        stopped.Remove(server);
    }

    public Task<string?> LocateAsync(string name, CancellationToken cancellation) =>
        Task.FromResult<string?>(cluster.NameOf(provided[name]));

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
        stopped.UnionWith(names.Select(name => provided[name]));
        return Task.CompletedTask;
    }

    public Task<Progress> InspectAsync(string name, string address, IReadOnlyList<NodeId> members, CancellationToken cancellation) =>
        Task.FromResult(Progress.Done with { Node = cluster.IdOf(provided[name]) });

    public Task<Progress> JoinAsync(IReadOnlyList<IReadOnlyList<Newcomer>> shards, CancellationToken cancellation)
    {
        Observe(StartKind.Join, shards.SelectMany(shard => shard, (_, server) => server.Node));
        return cluster.JoinAsync(shards);
    }

    public Task<Progress> PrepareDrainAsync(IReadOnlyList<NodeId> servers, CancellationToken cancellation)
    {
        Observe(StartKind.Drain, servers);
        return Task.FromResult(Progress.Done);
    }

    public Task<Progress> RemoveAsync(
        IReadOnlyList<Newcomer> servers, IReadOnlyDictionary<ShardId, int> copies, CancellationToken cancellation)
    {
        // Releasing a server that never joined changes nothing in the cluster.
        Observe(StartKind.Removal, servers.Select(server => server.Node).Intersect(cluster.Servers.Select(cluster.IdOf)));
        return cluster.RemoveAsync(servers, copies);
    }

    private void Observe(StartKind kind, IEnumerable<NodeId> servers)
    {
        foreach (var server in servers.Select(cluster.NumberOf).Where(server => begun.Add((kind, server))))
        {
            cluster.Starts.Add(new Start(kind, $"the step {kind} for {cluster.NameOf(server)}") { Plan = Resize, Server = server });
        }
    }
}
