using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>Finds the members of a cluster and polls all of them. One caller at a time.</summary>
internal sealed class ClusterClient(RedisAccess access, TimeProvider time) : IDisposable
{
    /// <summary>A first TLS handshake on a busy machine, or a server's fork, can outlast one timeout.</summary>
    private const int SeedAttempts = 3;

    private readonly Dictionary<ServerAddress, NodeReader> readers = [];
    private Topology? topology;

    /// <summary>Why the last poll found no cluster: one line with the first address and the remedy.</summary>
    public string Problem { get; private set; } = "";

    /// <summary>In the last poll, a server that the cluster does not list as failed gave no reply in time.</summary>
    public bool MetSilence => topology?.Servers.Any(s => s is { Now: null, HasFailed: false, Latest.Address: var address }
        && readers.GetValueOrDefault(address)?.Error?.IsSilence == true) == true;

    /// <summary>Asks the seeds alone whether they are the expected cluster.</summary>
    /// <param name="known">The members so far; empty for a new cluster, which has to answer.</param>
    /// <param name="folder">The data folder, for the message.</param>
    /// <exception cref="StartupException">A seed is of another cluster, or no seed can be used and waiting will not help.</exception>
    public async Task CheckSeedsAsync(IReadOnlyList<KnownNode> known, string folder, CancellationToken cancellation)
    {
        var answers = await AskSeedsAsync(known.Count == 0 ? SeedAttempts : 1, cancellation);
        var failed = access.Seeds.Where(seed => readers[seed].Error is not null).OrderBy(seed =>
            readers[seed].Error!.Fault == ServerFault.Unreachable);
        if (answers.Count == 0 && failed.First() is var first
            && (known.Count == 0 || readers[first].Error!.Fault is ServerFault.Misconfigured or ServerFault.Denied))
        {
            throw new StartupException(Describe(first));
        }

        var serving = answers.FindAll(a => a.View.Any(line => line.Slots.Count > 0));
        if (known.Count == 0 && serving.Count == 0)
        {
            throw new StartupException($"{answers[0].Address}: its cluster has no slots. Create the cluster first: "
                + $"{answers[0].Info.Cli} --cluster create HOST:PORT HOST:PORT HOST:PORT");
        }

        var ids = (known.Count > 0 ? known.Select(n => n.Id) : serving[0].View.Select(line => line.Id)).ToHashSet();
        if (serving.Find(a => !a.View.Any(line => ids.Contains(line.Id))) is { } foreign)
        {
            throw new StartupException(known.Count > 0
                ? $"{folder} holds the history of another cluster: it shares no node with that of {foreign.Address}. "
                    + "Name another folder with --data, or the right cluster with --redis."
                : $"{serving[0].Address} and {foreign.Address} are nodes of different clusters. Name one cluster with --redis.");
        }
    }

    /// <summary>
    /// Polls every member. Null until one has answered; afterwards members that do not answer are listed without a snapshot.
    /// </summary>
    public async Task<Topology?> SurveyAsync(IReadOnlyList<KnownNode> known, PollDepth depth, CancellationToken cancellation)
    {
        var (ids, polled, snapshots) = (known.Select(n => n.Id).ToHashSet(), new HashSet<ServerAddress>(), new List<NodeSnapshot>());
        var wanted = topology?.Servers.Select(s => s.Latest?.Address).OfType<ServerAddress>()
            ?? access.Seeds.Concat(known.Select(n => ServerAddress.Parse(n.Address)).OfType<ServerAddress>());
        Topology? merged = null;

        // Each round can reveal members or addresses; the seeds come last, since one may be a load balancer.
        for (var round = 0; round < 4; round++)
        {
            var fresh = wanted.Where(polled.Add).ToList();
            if (fresh.Count > 0)
            {
                snapshots.AddRange((await PollAsync(fresh, depth, cancellation)).OfType<NodeSnapshot>());
                merged = Topology.Merge(snapshots, ids, topology);
            }

            var missing = merged?.Servers.Where(s => s.Now is null).ToList();
            wanted = missing?.SelectMany(AddressesOf).Where(a => !polled.Contains(a)).ToList() is { Count: > 0 } announced ? announced
                : missing is [] ? [] : access.Seeds;
        }

        Problem = merged is null ? Describe(polled.First()) : "";
        topology = (merged ?? topology?.Silent()) is { } found
            ? found with { Servers = [.. found.Servers.Select(s => s.Now is null ? WithError(s) : s)] } : null;
        foreach (var unused in readers.Keys.Where(address => !polled.Contains(address)).ToList())
        {
            readers.Remove(unused, out var reader);
            reader!.Dispose();
        }

        return topology;
    }

    /// <summary>The connection on which a server answered the last poll.</summary>
    /// <exception cref="ServerException">It did not answer.</exception>
    public ServerConnection To(Server server) => (server.Now is { } now ? readers.GetValueOrDefault(now.Address)?.Connection : null)
        ?? throw new ServerException(ServerFault.Unreachable, server.Error);

    public void Dispose() => CloseReaders();

    private void CloseReaders()
    {
        foreach (var reader in readers.Values)
        {
            reader.Dispose();
        }

        readers.Clear();
    }

    // Only silence is worth another attempt. A new reader waits for its connection, unlike one that has failed.
    private async Task<List<NodeSnapshot>> AskSeedsAsync(int attempts, CancellationToken cancellation)
    {
        var answers = (await PollAsync(access.Seeds, PollDepth.Topology, cancellation)).OfType<NodeSnapshot>().ToList();
        if (answers.Count > 0 || attempts == 1 || !access.Seeds.Any(seed => readers[seed].Error is { IsSilence: true }))
        {
            return answers;
        }

        CloseReaders();
        return await AskSeedsAsync(attempts - 1, cancellation);
    }

    private IEnumerable<ServerAddress> AddressesOf(Server server)
    {
        var announced = server.Line.Addresses.ToList();
        return announced.Select(access.Mapped).OfType<ServerAddress>().ToList() is { Count: > 0 } mapped ? mapped : announced;
    }

    private Server WithError(Server server)
    {
        var reader = AddressesOf(server).Concat(server.Latest is { } latest ? [latest.Address] : [])
            .Select(address => readers.GetValueOrDefault(address)).FirstOrDefault(reader => reader is not null);
        return server with
        {
            PollError = server.HasFailed ? PollError.None : reader?.Error?.PollError ?? PollError.None,
            Error = reader is null ? "The node has no address. If it is permanently gone, run CLUSTER FORGET on every node."
                : reader.Error?.Message
                ?? "Another node responds at this address. If the node was replaced, run CLUSTER FORGET on every node.",
        };
    }

    private string Describe(ServerAddress address) =>
        $"{address}: {readers[address].Error?.Message ?? "The node belongs to another cluster. Check --redis."}";

    private Task<NodeSnapshot?[]> PollAsync(IEnumerable<ServerAddress> addresses, PollDepth depth, CancellationToken cancellation) =>
        Task.WhenAll(addresses.Distinct().Select(address =>
            (readers.GetValueOrDefault(address) ?? (readers[address] = new NodeReader(address, access, time)))
                .PollAsync(depth, cancellation)));
}
