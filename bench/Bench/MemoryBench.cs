using System.CommandLine;
using System.Globalization;

namespace ShardConsole.Bench;

/// <summary>Memory of a node beside Valkey and Redis: the same keys, each written several times; then both again after a restart.</summary>
internal static class MemoryBench
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(3);

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var keys = Given.Whole("--keys", 500_000, "Keys");
        var writes = Given.Whole("--writes", 4, "How often each is written, on average");
        var command = new Command("memory", "Memory of a node beside Valkey and Redis, for values of 100 and 1000 bytes.") { keys, writes };
        command.SetAction((given, _) => Task.FromResult(Run(given.GetValue(keys), given.GetValue(writes))));
        return command;
    }

    private static int Run(int keys, int writes)
    {
        var missing = Peer.Missing("redis-server", "redis-benchmark");
        if (missing.Count > 0)
        {
            Console.WriteLine($"missing: {string.Join(", ", missing)} (Debian packages redis-server, redis-tools)");
            return 1;
        }

        Engine.Announce();
        var ratios = new List<string>();
        Console.WriteLine($"{"MB",-28}{"written",10}{"at most",10}{"restarted",12}{"restart s",11}   {keys} keys, {writes} writes of each");
        foreach (var bytes in new[] { 100, 1000 })
        {
            var best = Engine.Installed.Min(engine => Measure($"{engine.Name}, {bytes} bytes", keys, writes, bytes, Server(engine)));
            var node = Measure($"node, {bytes} bytes", keys, writes, bytes, Node($"memory-node-{bytes}"));
            ratios.Add(string.Create(CultureInfo.InvariantCulture, $"ratio_{bytes}={node / best:0.00}"));
        }

        Console.WriteLine($"RESULT memory {string.Join(' ', ratios)}");
        return 0;
    }

    private static double Measure(string name, int keys, int writes, int bytes, Func<(Peer Process, int Port)> start)
    {
        var (process, port) = start();
        double written, most;
        using (process)
        {
            _ = Peer.Run("redis-benchmark", ["-p", $"{port}", "-t", "set", "-d", $"{bytes}", "-r", $"{keys}", "-n", $"{(long)keys * writes}", "-P", "16", "-q"]);
            (written, most) = process.Megabytes();
        }

        var began = TimeProvider.System.GetTimestamp();
        var (again, _) = start();
        var seconds = TimeProvider.System.GetElapsedTime(began).TotalSeconds;
        using (again)
        {
            // Every server gets a moment to free what it needed for loading.
            Task.Delay(Settle).Wait();
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture, $"{name,-28}{written,10:0}{most,10:0}{again.Megabytes().Now,12:0}{seconds,11:0.0}"));
        }

        return written;
    }

    private static Func<(Peer Process, int Port)> Server(Engine engine)
    {
        var port = Peer.FreePorts(1)[0];
        return () =>
        {
            var process = engine.Start(port, ["--appendonly", "yes", "--auto-aof-rewrite-percentage", "0"], core: null);
            RedisClient.WaitFor(port, "PING", "+PONG", TimeProvider.System, Limit);
            return (process, port);
        };
    }

    private static Func<(Peer Process, int Port)> Node(string name)
    {
        var ports = Peer.FreePorts(4);
        return () =>
        {
            var process = Peer.StartNode([
                "--name", name, "--data", Path.Combine(Peer.Folder, name), "--client-port", $"{ports[0]}", "--peer-port", $"{ports[1]}", "--gossip-port", $"{ports[2]}", "--admin-port", $"{ports[3]}"]);
            RedisClient.WaitFor(ports[0], "CLUSTER INFO", "cluster_state:ok", TimeProvider.System, Limit);
            return (process, ports[0]);
        };
    }
}
