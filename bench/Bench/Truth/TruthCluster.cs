namespace ShardConsole.Bench;

/// <summary>Three primaries with a replica each, the primaries first; or three of our nodes.</summary>
internal sealed class TruthCluster
{
    private const int Primaries = 3;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private readonly Cleanup cleanup;
    private readonly NodeTrio? nodes;
    private readonly int nodeCapacity;
    private int[]? leaders;

    private TruthCluster(int millicores, Cleanup cleanup)
    {
        (this.cleanup, nodes, nodeCapacity) = (cleanup, new NodeTrio(), millicores);
        Ports = nodes.ClientPorts;
        Servers = [.. Ports.Select((_, node) => cleanup.Add(nodes.Start(node, millicores, ["--max-memory-bytes", $"{1 << 30}"])))];
    }

    private TruthCluster(Engine engine, Cleanup cleanup)
    {
        (this.cleanup, Ports) = (cleanup, [.. Peer.FreePorts(2 * Primaries)]);
        var busPorts = Peer.FreePorts(Ports.Length);
        string[] options =
        [
            .. engine.ClusterMode, "--cluster-slot-stats-enabled", "yes", "--maxmemory", "1gb", "--repl-diskless-sync-delay", "0",
            "--enable-debug-command", "local",
        ];
        Servers = [.. Ports.Select((port, i) => cleanup.Add(engine.Start(port, [.. options, "--cluster-port", $"{busPorts[i]}"], null)))];
        string Run(int server, params string[] command) => Peer.Run(engine.Cli, ["-p", $"{Ports[server]}", .. command]).Trim();
        void Wait(int server, string command, string reply) =>
            RedisClient.WaitFor(Ports[server], command, reply, TimeProvider.System, Limit);

        var all = Enumerable.Range(0, Ports.Length).ToList();
        all.ForEach(server => Wait(server, "PING", "PONG"));
        Peer.Run(engine.Cli, ["--cluster", "create", .. all.Take(Primaries).Select(NameOf), "--cluster-yes"]);
        foreach (var (primary, replica) in all.Zip(all.Skip(Primaries)))
        {
            all.Take(replica).ToList()
                .ForEach(known => Run(replica, "CLUSTER", "MEET", "127.0.0.1", $"{Ports[known]}", $"{busPorts[known]}"));
            Wait(replica, "CLUSTER INFO", "cluster_state:ok");
            Run(replica, "CLUSTER", "REPLICATE", Run(primary, "CLUSTER", "MYID"));
            Wait(replica, "INFO replication", "master_link_status:up");
        }
    }

    public int[] Ports { get; }

    public IReadOnlyList<Peer> Servers { get; }

    /// <summary>Starts the servers. A node is told its capacity at its start, so a trial cluster measures the load first.</summary>
    /// <param name="engine">Null for our nodes.</param>
    /// <param name="load">Starts the clients of the trial.</param>
    /// <param name="utilisation">What that load is to be on the first node.</param>
    public static async Task<TruthCluster> StartAsync(
        Engine? engine, Cleanup cleanup, Action<TruthCluster, Cleanup> load, double utilisation)
    {
        if (engine is not null)
        {
            return new TruthCluster(engine, cleanup);
        }

        double used;
        using (var trial = new Cleanup())
        {
            var first = await StartNodesAsync(1000, trial);
            load(first, trial);
            await first.MeasureAsync(2);
            used = (await first.MeasureAsync(5))[0];
        }

        return await StartNodesAsync((int)(used / utilisation), cleanup);
    }

    public string NameOf(int server) => nodes is null ? $"127.0.0.1:{Ports[server]}" : NodeTrio.NameOf(server);

    /// <summary>The primary that has a slot at the start.</summary>
    public int PrimaryOf(int slot) => leaders?[slot] ?? slot switch { <= 5460 => 0, <= 10_922 => 1, _ => 2 };

    /// <summary>Endless names that belong to a primary.</summary>
    public IEnumerable<string> Keys(string prefix, int primary = 0) =>
        Enumerable.Range(0, int.MaxValue).Select(n => $"{prefix}{n}").Where(key => PrimaryOf(Stage.SlotOf(key)) == primary);

    /// <summary>States the servers' CPU capacity, and returns the one in force.</summary>
    public async Task<int> StateCapacityAsync(ConsoleClient console, int millicores)
    {
        var servers = new[] { new { name = "*", cpuMillicores = millicores } };
        await (nodes is null ? console.PutAsync("/api/v1/settings", new { servers, reason = "benchmark" }) : Task.CompletedTask);
        return nodes is null ? millicores : nodeCapacity;
    }

    public int ReplicaOf(int primaryPort) => Ports[Array.IndexOf(Ports, primaryPort) + Primaries];

    /// <summary>The millicores that the kernel charges to each server over some seconds.</summary>
    public async Task<double[]> MeasureAsync(double seconds)
    {
        var (began, before) = (TimeProvider.System.GetTimestamp(), Servers.Select(server => Native.CpuSeconds(server.Id)).ToList());
        await Task.Delay(TimeSpan.FromSeconds(seconds));
        var elapsed = TimeProvider.System.GetElapsedTime(began).TotalSeconds;
        return [.. Servers.Select((server, i) => 1000 * (Native.CpuSeconds(server.Id) - before[i]) / elapsed)];
    }

    /// <summary>Starts a control plane with default settings that may move slots.</summary>
    public async Task<ConsoleClient> WatchAsync()
    {
        var folder = Path.Combine(Peer.Folder, $"console-{Ports[0]}");
        var flags = nodes?.ConsoleFlags ?? ["--port", "0", "--fleet", "redis", "--redis", NameOf(0), "--allow-moves"];
        return cleanup.Add(await ConsoleClient.StartAsync(
            ["dotnet", .. Peer.Product("ControlPlane", ["--data", folder, .. flags])], folder, TimeProvider.System, p => cleanup.Add(p)));
    }

    private static async Task<TruthCluster> StartNodesAsync(int millicores, Cleanup cleanup)
    {
        var cluster = new TruthCluster(millicores, cleanup);
        cluster.leaders = await cluster.nodes!.SettleAsync();
        return cluster;
    }
}
