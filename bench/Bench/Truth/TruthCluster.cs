namespace ShardConsole.Bench;

/// <summary>Three primaries with a replica each. The primaries come first.</summary>
internal sealed class TruthCluster
{
    private const int Primaries = 3;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private readonly Cleanup cleanup;

    public TruthCluster(Engine engine, Cleanup cleanup)
    {
        (this.cleanup, Ports) = (cleanup, [.. Peer.FreePorts(2 * Primaries)]);
        var busPorts = Peer.FreePorts(Ports.Length);
        string[] options =
        [
            "--cluster-enabled", "yes", "--cluster-slot-stats-enabled", "yes", "--maxmemory", "1gb", "--repl-diskless-sync-delay", "0",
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

    public string NameOf(int server) => $"127.0.0.1:{Ports[server]}";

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
        string[] flags = ["--data", folder, "--port", "0", "--fleet", "redis", "--redis", NameOf(0), "--allow-moves"];
        return cleanup.Add(await ConsoleClient.StartAsync(
            ["dotnet", .. Peer.Product("ControlPlane", flags)], folder, TimeProvider.System, p => cleanup.Add(p)));
    }
}
