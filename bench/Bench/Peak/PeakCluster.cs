using System.Security.Cryptography;
using System.Text.RegularExpressions;
using StackExchange.Redis;

namespace ShardConsole.Bench;

/// <summary>Primaries without replicas on loopback: Valkey servers or our nodes, each with one shard.</summary>
/// <param name="Ports">The client port of each server.</param>
/// <param name="ConsoleArguments">The options with which a control plane attaches to this cluster.</param>
internal sealed record PeakCluster(IReadOnlyList<Peer> Servers, IReadOnlyList<int> Ports, IReadOnlyList<string> ConsoleArguments)
{
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(2);

    private static Engine? Redis8 => Engine.Installed.FirstOrDefault(engine => engine is { IsValkey: false, MigratesAtomically: true });

    /// <summary>Reports the programs that an engine needs and the PATH lacks. Returns true if there are any.</summary>
    public static bool ReportMissing(string engine)
    {
        var missing = engine == "valkey" ? Peer.Missing("taskset", "valkey-server", "valkey-cli") : Peer.Missing("taskset");
        if (engine == "redis" && Redis8 is null)
        {
            missing = [.. missing, "redis-server 8.4 or later"];
        }

        if (missing.Count > 0)
        {
            Console.WriteLine($"missing: {string.Join(", ", missing)} (not on the PATH)");
        }

        return missing.Count > 0;
    }

    /// <summary>Starts the three primaries of the peak benchmark and waits until they serve.</summary>
    /// <param name="watched">Whether a control plane will attach; our nodes push their reports to it.</param>
    public static PeakCluster Start(PeakSettings settings, bool watched, Cleanup cleanup) => settings.Engine switch
    {
        "agents" => StartAgents(settings.QuotaMillicores, watched, cleanup),
        "redis" => StartValkey(PeakSeries.Primaries, settings.QuotaMillicores, cleanup, Redis8, settings.MaxMemory),
        _ => StartValkey(PeakSeries.Primaries, settings.QuotaMillicores, cleanup, settings.Watched, settings.MaxMemory),
    };

    /// <summary>Starts a Valkey cluster with even slot counts and waits until it serves.</summary>
    public static PeakCluster StartValkey(int primaries, int millicores, Cleanup cleanup, Engine? other = null, string maxMemory = "4gb")
    {
        var (ports, busPorts) = (Peer.FreePorts(primaries), Peer.FreePorts(primaries));
        string[] Arguments(int port, int busPort) =>
        [
            "--bind", "127.0.0.1", "--port", $"{port}", "--cluster-port", $"{busPort}", "--dir", NewFolder(port), "--save", "",
            "--maxmemory", maxMemory, .. other?.ClusterMode ?? ["--cluster-enabled", "yes"],
            .. other is null or { MigratesAtomically: true } ? ["--cluster-slot-stats-enabled", "yes"] : Array.Empty<string>(),
        ];
        var servers = ports.Zip(busPorts, Arguments)
            .Select(arguments => cleanup.Add(Peer.Start(other?.Program ?? "valkey-server", arguments, PeakSettings.ServerCore)))
            .ToList();
        WaitFor(ports, "PING", "PONG");
        Peer.Run(other?.Cli ?? "valkey-cli", ["--cluster", "create", .. ports.Select(Address), "--cluster-yes"]);
        WaitFor(ports, "CLUSTER INFO", "cluster_state:ok");
        return new PeakCluster(
            servers, ports, ["--port", "0", "--fleet", "redis", "--redis", Address(ports[0]), "--node-cpu", $"{millicores}"]);
    }

    /// <summary>Runs Valkey's own balancer and returns its verdict, without colour codes.</summary>
    public string Rebalance() => Peer.Run("valkey-cli", ["--cluster", "rebalance", Address(Ports[0])]).Split('\n')
        .Select(line => Regex.Replace(line, @"\e\[[0-9;]*m", "")).Last(line => line.Length > 0);

    /// <summary>A regular cluster client, for everything but the measured load.</summary>
    public Task<ConnectionMultiplexer> ConnectAsync() => ConnectionMultiplexer.ConnectAsync(
        $"{string.Join(',', Ports.Select(Address))},allowAdmin=true,connectTimeout=30000,asyncTimeout=30000,configChannel=,tiebreaker=");

    /// <summary>Puts each server under the CPU quota.</summary>
    public CpuQuota Limit(PeakSettings settings) =>
        CpuQuota.Apply([.. Servers.Select(server => server.Id)], settings.QuotaMillicores, settings.Cgroup);

    /// <summary>The CPU time that each server has used so far, in seconds.</summary>
    public double[] CpuSeconds() => [.. Servers.Select(server => Native.CpuSeconds(server.Id))];

    private static PeakCluster StartAgents(int millicores, bool watched, Cleanup cleanup)
    {
        const int count = PeakSeries.Primaries;
        var (ports, peers, gossip, admin) = (Peer.FreePorts(count), Peer.FreePorts(count), Peer.FreePorts(count), Peer.FreePorts(count));
        var console = Peer.FreePorts(1)[0];
        var key = Path.Combine(NewFolder(console), "cluster.key");
        File.WriteAllText(key, Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(32)));
        string[] Arguments(int i) =>
        [
            "--name", $"n{i + 1}", "--data", NewFolder(ports[i]), "--client-port", $"{ports[i]}", "--peer-port", $"{peers[i]}",
            "--gossip-port", $"{gossip[i]}", "--admin-port", $"{admin[i]}", "--cluster-key-file", key, "--shards-per-node", "1",
            "--cpu-millicores", $"{millicores}", "--seed", Address(gossip[(i + 1) % count]),
            .. i == 0 ? new[] { "--found", $"{count}", "--replication-factor", "1" } : [],
            .. watched ? new[] { "--control-plane", $"http://{Address(console)}" } : [],
        ];
        var servers = Enumerable.Range(0, count)
            .Select(i => cleanup.Add(Peer.StartNode(Arguments(i), PeakSettings.ServerCore))).ToList();
        WaitFor(ports, "CLUSTER INFO", "cluster_state:ok");
        var seeds = string.Join(',', admin.Select(Address));
        return new PeakCluster(
            servers, ports, ["--port", $"{console}", "--local-nodes", "0", "--seed-admin", seeds, "--cluster-key-file", key]);
    }

    private static void WaitFor(IReadOnlyList<int> ports, string command, string expected)
    {
        foreach (var port in ports)
        {
            RedisClient.WaitFor(port, command, expected, TimeProvider.System, StartLimit);
        }
    }

    private static string NewFolder(int port) => Directory.CreateDirectory(Path.Combine(Peer.Folder, $"port-{port}")).FullName;

    private static string Address(int port) => $"127.0.0.1:{port}";
}
