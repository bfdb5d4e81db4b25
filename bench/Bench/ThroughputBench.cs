using System.CommandLine;
using System.Globalization;

namespace ShardConsole.Bench;

/// <summary>
/// GET and SET beside Valkey and Redis in the same run: 50 clients, values of 100 bytes, pipelines of 1 and 16, the server on core 0, the load on core 1.
/// Durable SETs beside "--appendfsync always"; replicated SETs of three nodes beside three nodes of etcd.
/// </summary>
internal static class ThroughputBench
{
    private const int Clients = 50;
    private const int Rounds = 6;

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var seconds = Given.Number("--seconds", 2, "Seconds for each figure", least: 0.1);
        var only = Given.Only("A part alone", "durable", "cores", "replicated");
        var command = new Command("throughput", "GET and SET beside Valkey and Redis, replicated SET beside etcd: operations a second, and CPU for each.") { seconds, only };
        command.SetAction((given, _) => RunAsync(given.GetValue(seconds), given.GetValue(only)));
        return command;
    }

    private static async Task<int> RunAsync(double seconds, string? only)
    {
        var missing = Peer.Missing(["redis-server", "redis-benchmark", "taskset", .. only is null or "replicated" ? new[] { "etcd" } : []]);
        if (missing.Count > 0)
        {
            Console.WriteLine($"missing: {string.Join(", ", missing)} (Debian packages redis-server, redis-tools, etcd-server, util-linux)");
            return 1;
        }

        var time = TimeProvider.System;
        Engine.Announce();
        Console.WriteLine($"{"",-36}{"ops/s",12}{"CPU µs/op",12}{"Raft thread",13}   median of {Rounds} rounds, all in turn");
        if (only == "replicated")
        {
            var ratio = ThreeNodes(time, seconds) / await ThreeEtcdAsync(time, seconds);
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"replicated {ratio:0.00}"));
            return 0;
        }

        if (only == "cores")
        {
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"cores {AllCores(seconds, time):0.00}"));
            return 0;
        }

        var (set1, set16) = OneCore("SET, fsync", "set", seconds, time);
        if (only == "durable")
        {
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"durable {set1.Rate:0.00} {set16.Rate:0.00}"));
            return 0;
        }

        var (get1, get16) = OneCore("GET", "get", seconds, time);
        var cores = AllCores(seconds, time);
        var replicated = ThreeNodes(time, seconds);
        var etcd = await ThreeEtcdAsync(time, seconds);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"RESULT throughput get_p1={get1.Cpu:0.00} get_p16={get16.Cpu:0.00} durable_set_p1={set1.Rate:0.00} durable_set_p16={set16.Rate:0.00} rf3_set_p1={replicated / etcd:0.00} all_cores_set_p16={cores:0.00}"));
        return 0;
    }

    private readonly record struct Figure(double Rate, double CpuMicros, double RaftMicros);

    /// <summary>A server that is measured.</summary>
    private sealed record Server(string Name, int Port, Peer Process, int? ClientCore) : IDisposable
    {
        public void Dispose() => Process.Dispose();
    }

    private static (Ratios Single, Ratios Batched) OneCore(string what, string test, double seconds, TimeProvider time) => With(
        test == "set", core: 0, time,
        servers => (Compare($"{what}, pipe 1", servers, test, 1, seconds, time), Compare($"{what}, pipe 16", servers, test, 16, seconds, time)));

    /// <summary>Server and clients share all cores. However many there are, the Raft thread's time per write bounds a node's rate.</summary>
    private static double AllCores(double seconds, TimeProvider time) =>
        With(durable: true, core: null, time, servers => Compare("SET, all cores", servers, "set", 16, seconds, time)).Rate;

    /// <summary>Runs a measurement on every engine and, last in the list, a node.</summary>
    private static T With<T>(bool durable, int? core, TimeProvider time, Func<List<Server>, T> measure)
    {
        var servers = new List<Server>();
        var clientCore = core + 1;
        try
        {
            foreach (var engine in Engine.Installed)
            {
                var port = Peer.FreePorts(1)[0];
                string[] options = ["--appendonly", durable ? "yes" : "no", "--appendfsync", "always"];
                servers.Add(new(engine.Name, port, engine.Start(port, options, core), clientCore));
                RedisClient.WaitFor(port, "PING", "+PONG", time, TimeSpan.FromSeconds(10));
            }

            var ports = Peer.FreePorts(4);
            var node = Peer.StartNode(NodeArguments($"one-{ports[0]}", ports, []), core);
            servers.Add(new("node", ports[0], node, clientCore));
            RedisClient.WaitFor(ports[0], "CLUSTER INFO", "$", time, TimeSpan.FromSeconds(30));
            WaitForCluster(ports[0], cluster: false, time);
            servers.ForEach(server => Warm(server.Port));
            return measure(servers);
        }
        finally
        {
            servers.ForEach(server => server.Dispose());
        }
    }

    /// <summary>The node relative to the best engine; above 1 it is better.</summary>
    private readonly record struct Ratios(double Cpu, double Rate);

    /// <summary>All in turn, and in both directions, so that the machine's other work and the state of disk and caches affect each alike.</summary>
    private static Ratios Compare(string what, List<Server> servers, string test, int pipeline, double seconds, TimeProvider time)
    {
        var figures = servers.ToDictionary(server => server, _ => new List<Figure>());
        for (var round = 0; round < Rounds; round++)
        {
            foreach (var server in round % 2 == 0 ? servers : servers.AsEnumerable().Reverse())
            {
                figures[server].Add(Measure(server, test, pipeline, seconds));

                // What an engine still rewrites of its file is its own cost, not the next one's.
                servers[..^1].ForEach(
                    engine => RedisClient.WaitFor(engine.Port, "INFO persistence", "aof_rewrite_in_progress:0", time, TimeSpan.FromMinutes(1)));
            }
        }

        var rows = servers.ConvertAll(server => Row($"{server.Name} {what}", figures[server]));
        return new(rows[..^1].Min(row => row.CpuMicros) / rows[^1].CpuMicros, rows[^1].Rate / rows[..^1].Max(row => row.Rate));
    }

    private static double ThreeNodes(TimeProvider time, double seconds)
    {
        var ports = Enumerable.Range(0, 3).Select(_ => Peer.FreePorts(4)).ToList();
        var key = Path.Combine(Peer.Folder, "three.key");
        File.WriteAllText(key, Convert.ToHexStringLower(System.Security.Cryptography.RandomNumberGenerator.GetBytes(32)));
        var nodes = Enumerable.Range(0, 3).Select(i => Peer.StartNode(NodeArguments(
            $"three-{i + 1}", ports[i],
            ["--cluster-key-file", key, .. i == 0 ? new[] { "--found", "3" } : ["--seed", $"127.0.0.1:{ports[0][2]}"]]))).ToList();
        try
        {
            // Before that, redis-benchmark sleeps for a second at each refusal.
            ports.ForEach(p => RedisClient.WaitFor(p[0], "CLUSTER INFO", "cluster_state:ok", time, TimeSpan.FromSeconds(30)));
            WaitForCluster(ports[0][0], cluster: true, time);
            _ = Benchmark(ports[0][0], "set", 1, 20_000, cluster: true, core: null);
            var rate = Benchmark(ports[0][0], "set", 1, 20_000, cluster: true, core: null);
            rate = Benchmark(ports[0][0], "set", 1, (int)Math.Max(20_000, rate * seconds), cluster: true, core: null);
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{"3 nodes SET, replicas 3",-36}{rate,12:0}"));
            return rate;
        }
        finally
        {
            nodes.ForEach(n => n.Dispose());
        }
    }

    private static void WaitForCluster(int port, bool cluster, TimeProvider time)
    {
        // Every slot has a leader once a key of each of many slots can be written.
        var started = time.GetTimestamp();
        while (true)
        {
            try
            {
                _ = Benchmark(port, "set", 1, 2000, cluster, core: null);
                return;
            }
            catch (InvalidOperationException) when (time.GetElapsedTime(started) < TimeSpan.FromSeconds(30))
            {
                using var pause = new ManualResetEventSlim(false);
                pause.Wait(500);
            }
        }
    }

    private static async Task<double> ThreeEtcdAsync(TimeProvider time, double seconds)
    {
        var ports = Peer.FreePorts(6);
        var cluster = string.Join(',', Enumerable.Range(0, 3).Select(i => $"e{i}=http://127.0.0.1:{ports[3 + i]}"));
        var nodes = Enumerable.Range(0, 3).Select(i => Peer.Start("etcd", [
            "--name", $"e{i}", "--data-dir", Path.Combine(Peer.Folder, $"etcd-{i}"),
            "--listen-client-urls", $"http://127.0.0.1:{ports[i]}", "--advertise-client-urls", $"http://127.0.0.1:{ports[i]}",
            "--listen-peer-urls", $"http://127.0.0.1:{ports[3 + i]}", "--initial-advertise-peer-urls", $"http://127.0.0.1:{ports[3 + i]}",
            "--initial-cluster", cluster, "--log-level", "error"])).ToList();
        try
        {
            var started = time.GetTimestamp();
            while (true)
            {
                try
                {
                    _ = await EtcdLoad.PutsPerSecondAsync(ports[0], Clients, 1, time);
                    break;
                }
                catch (Exception e) when (e is HttpRequestException or InvalidOperationException && time.GetElapsedTime(started) < TimeSpan.FromSeconds(30))
                {
                    await Task.Delay(500);
                }
            }

            var rate = await EtcdLoad.PutsPerSecondAsync(ports[0], Clients, seconds, time);
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{"3 nodes etcd, put",-36}{rate,12:0}"));
            return rate;
        }
        finally
        {
            nodes.ForEach(n => n.Dispose());
        }
    }

    private static string[] NodeArguments(string name, IReadOnlyList<int> ports, IEnumerable<string> more) =>
    [
        "--name", name, "--data", Path.Combine(Peer.Folder, name), "--client-port", $"{ports[0]}", "--peer-port", $"{ports[1]}",
        "--gossip-port", $"{ports[2]}", "--admin-port", $"{ports[3]}", .. more,
    ];

    private static void Warm(int port)
    {
        // The same keys in all servers, so that every GET finds its value; and what is measured is the code after it was optimised.
        _ = Benchmark(port, "set", 16, 1_000_000, cluster: false, core: 1);
        _ = Benchmark(port, "get", 16, 600_000, cluster: false, core: 1);
        _ = Benchmark(port, "get", 1, Peer.NativeNode is null ? 150_000 : 50_000, cluster: false, core: 1);
        _ = Benchmark(port, "set", 1, Peer.NativeNode is null ? 600_000 : 50_000, cluster: false, core: 1);
    }

    private static Figure Row(string name, List<Figure> rounds)
    {
        var median = new Figure(Median(rounds.Select(r => r.Rate)), Median(rounds.Select(r => r.CpuMicros)), Median(rounds.Select(r => r.RaftMicros)));
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{name,-36}{median.Rate,12:0}{median.CpuMicros,12:0.00}{median.RaftMicros,13:0.00;;-}"));
        return median;
    }

    private static double Median(IEnumerable<double> values)
    {
        var sorted = values.Order().ToList();
        return sorted[sorted.Count / 2];
    }

    private static Figure Measure(Server on, string test, int pipeline, double seconds)
    {
        var rate = Benchmark(on.Port, test, pipeline, 20_000, cluster: false, on.ClientCore);
        var count = (int)Math.Max(20_000, rate * seconds);
        var (before, raft) = (on.Process.CpuSeconds(), RaftThread.CpuSeconds(on.Process));
        rate = Benchmark(on.Port, test, pipeline, count, cluster: false, on.ClientCore);
        return new Figure(rate, (on.Process.CpuSeconds() - before) * 1e6 / count, (RaftThread.CpuSeconds(on.Process) - raft) * 1e6 / count);
    }

    private static double Benchmark(int port, string test, int pipeline, int count, bool cluster, int? core)
    {
        string[] arguments =
        [
            "-p", $"{port}", "-c", $"{Clients}", "-d", "100", "-r", "100000", "-n", $"{count}", "-P", $"{pipeline}", "-t", test, "--csv",
            .. cluster ? new[] { "--cluster" } : [],
        ];
        var output = Peer.Run("redis-benchmark", arguments, core);
        var row = output.Split('\n').LastOrDefault(l => l.StartsWith($"\"{test.ToUpperInvariant()}\"", StringComparison.Ordinal))
            ?? throw new InvalidOperationException($"redis-benchmark printed no figure: {output}");
        return double.Parse(row.Split(',')[1].Trim('"'), CultureInfo.InvariantCulture);
    }
}
