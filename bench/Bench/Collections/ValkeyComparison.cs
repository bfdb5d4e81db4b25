using System.Globalization;
using static ShardConsole.Bench.CollectionsBench;

namespace ShardConsole.Bench;

/// <summary>One node beside Valkey with "appendfsync always": memory, the CPU of reads, and the rate of durable writes.</summary>
internal static class ValkeyComparison
{
    // Keys of each type, and elements of each key: redis-benchmark draws both from one range.
    private const int Size = 1000;
    private const int FirstRequests = 16_000;
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private static readonly (string Command, bool IsWrite)[] Commands =
    [
        ("HGET hash:__rand_int__ m:__rand_int__", false),
        ("LRANGE list:__rand_int__ 0 99", false),
        ("ZRANGE zset:__rand_int__ 0 99", false),
        ("HSET hash:__rand_int__ m:__rand_int__ val:__rand_int__", true),
        ("LPUSH list:__rand_int__ val:__rand_int__", true),
        ("ZADD zset:__rand_int__ __rand_int__ m:__rand_int__", true),
    ];

    /// <summary>Prints the tables and the RESULT line. Each ratio is the node's figure over Valkey's.</summary>
    public static void Run(int rounds, double seconds)
    {
        var ports = Peer.FreePorts(5);
        using var valkey = Valkey.Start(ports[4], ["--appendonly", "yes", "--appendfsync", "always"]);
        using var node = Peer.StartNode([
            "--name", "one", "--data", Path.Combine(Peer.Folder, "collections"), "--client-port", $"{ports[0]}",
            "--peer-port", $"{ports[1]}", "--gossip-port", $"{ports[2]}", "--admin-port", $"{ports[3]}"], core: 0);
        RedisClient.WaitFor(ports[4], "PING", "+PONG", TimeProvider.System, Limit);
        RedisClient.WaitFor(ports[0], "CLUSTER INFO", "cluster_state:ok", TimeProvider.System, Limit);
        Server[] servers = [new(ports[4], valkey), new(ports[0], node)];

        Console.WriteLine($"\n{"",-34}{$"Valkey {Valkey.Find()}",14}{"node",10}{"ratio",8}   medians of {rounds} rounds");
        var empty = servers.Select(s => s.Process.Megabytes().Now).ToArray();
        var filled = servers.Select(Fill).ToArray();

        // The node returns the room that its growing tables have left behind within two seconds.
        Task.Delay(TimeSpan.FromSeconds(3)).Wait();
        var settled = servers.Select(s => s.Process.Megabytes().Now).ToArray();
        List<string> results =
        [
            $"memory={Row("resident MB", filled):0.00}",
            $"memory_settled={Row("resident MB, 3 s later", settled):0.00}",
            $"memory_growth={Row("resident MB, less the empty server", [filled[0] - empty[0], filled[1] - empty[1]]):0.00}",
        ];
        foreach (var (command, isWrite) in Commands)
        {
            foreach (var pipeline in new[] { 16, 1 })
            {
                var (name, figures) = (command.Split(' ')[0], Compare(servers, command, pipeline, rounds, seconds));
                var medians = figures.Select(f => Median(f, round => isWrite ? round.Rate : round.CpuMicros)).ToArray();
                var ratio = Row($"{name}, pipeline {pipeline}, {(isWrite ? "per second" : "CPU µs")}", medians);
                results.Add($"{name.ToLowerInvariant()}_{(isWrite ? "rate" : "cpu")}_p{pipeline}={ratio:0.00}");
            }
        }

        Console.WriteLine($"RESULT collections {string.Join(' ', results)}");
    }

    private static double Row(string name, double[] values)
    {
        Console.WriteLine($"{name,-34}{values[0],14:0.0}{values[1],10:0.0}{values[1] / values[0],8:0.00}");
        return values[1] / values[0];
    }

    /// <summary>Returns the resident megabytes afterwards.</summary>
    private static double Fill(Server server)
    {
        using var pipe = new RespPipe(server.Port);
        foreach (var type in CollectionType.All)
        {
            pipe.Send(Enumerable.Range(0, Size).SelectMany(i => type.Fill($"{type.Name}:{i:D12}", Size)), pipeline: 8);
        }

        return server.Process.Megabytes().Now;
    }

    /// <summary>Measures the servers in alternating order, after a warm-up that also finds how many requests fill a round.</summary>
    private static List<Figure>[] Compare(Server[] servers, string command, int pipeline, int rounds, double seconds)
    {
        int Requests(Figure figure, double length) => Math.Max(FirstRequests / 4, (int)(figure.Rate * length));
        var warm = servers.Select(s => Measure(s, command, pipeline, Requests(Measure(s, command, pipeline, FirstRequests), 2 * seconds)))
            .ToArray();
        List<Figure>[] figures = [[], []];
        for (var turn = 0; turn < 2 * rounds; turn++)
        {
            // The rewrite of Valkey's log would take the core from the next measurement.
            RedisClient.WaitFor(servers[0].Port, "INFO persistence", "aof_rewrite_in_progress:0", TimeProvider.System, Limit);
            var i = (turn + 1) / 2 % 2;
            figures[i].Add(Measure(servers[i], command, pipeline, Requests(warm[i], seconds)));
        }

        return figures;
    }

    private static Figure Measure(Server server, string command, int pipeline, int requests)
    {
        var cpu = server.Process.CpuSeconds();
        string[] options = ["-p", $"{server.Port}", "-c", "50", "-r", $"{Size}", "-n", $"{requests}", "-P", $"{pipeline}", "--csv"];
        var output = Peer.Run("redis-benchmark", [.. options, .. command.Split(' ')], core: 1);
        var row = output.Split('\n').LastOrDefault(line => line.StartsWith($"\"{command}\"", StringComparison.Ordinal))
            ?? throw new InvalidOperationException($"redis-benchmark printed no figure: {output}");
        var rate = double.Parse(row.Split(',')[1].Trim('"'), CultureInfo.InvariantCulture);
        return new Figure(rate, (server.Process.CpuSeconds() - cpu) * 1e6 / requests);
    }

    private sealed record Server(int Port, Peer Process);

    private sealed record Figure(double Rate, double CpuMicros);
}
