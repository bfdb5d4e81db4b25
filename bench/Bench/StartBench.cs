using System.CommandLine;

namespace ShardConsole.Bench;

/// <summary>The time from starting an empty server's process to its first durable write: in a new folder, and after SIGKILL.</summary>
internal static class StartBench
{
    private const int Rounds = 5;

    public static Command Create()
    {
        var command = new Command("start", "Time from a server's start to its first write, beside Valkey and Redis.");
        command.SetAction(_ => Run());
        return command;
    }

    private static int Run()
    {
        Engine.Announce();
        Console.WriteLine($"{"",-16}{"new, s",10}{"restart, s",12}{"CPU, s",10}{"MB",8}   median of {Rounds} rounds");
        string[] durable = ["--appendonly", "yes", "--appendfsync", "always"];
        foreach (var engine in Engine.Installed)
        {
            _ = Row(engine.Name, ports => engine.Start(ports[0], durable, core: null));
        }

        var (fresh, restart) = Row("node", ports => Peer.StartNode([
            "--data", Path.Combine(Peer.Folder, $"start-{ports[0]}"), "--client-port", $"{ports[0]}", "--peer-port", $"{ports[1]}",
            "--gossip-port", $"{ports[2]}", "--admin-port", $"{ports[3]}"]));
        Console.WriteLine(FormattableString.Invariant($"RESULT start new_s={fresh:0.00} restart_s={restart:0.00}"));
        return 0;
    }

    private static (double Fresh, double Restart) Row(string name, Func<IReadOnlyList<int>, Peer> start)
    {
        var rounds = Enumerable.Range(0, Rounds).Select(_ => Peer.FreePorts(4))
            .Select(ports => (Fresh: Measure(ports, start), Restart: Measure(ports, start))).ToList();
        var (fresh, restart) = (Median(rounds.Select(r => r.Fresh.Seconds)), Median(rounds.Select(r => r.Restart.Seconds)));
        var (cpu, megabytes) = (Median(rounds.Select(r => r.Restart.Cpu)), Median(rounds.Select(r => r.Restart.Megabytes)));
        Console.WriteLine(FormattableString.Invariant($"{name,-16}{fresh,10:0.00}{restart,12:0.00}{cpu,10:0.00}{megabytes,8:0}"));
        return (fresh, restart);
    }

    private static (double Seconds, double Cpu, double Megabytes) Measure(IReadOnlyList<int> ports, Func<IReadOnlyList<int>, Peer> start)
    {
        var time = TimeProvider.System;
        var began = time.GetTimestamp();
        using var server = start(ports);
        RedisClient.WaitFor(ports[0], "SET key value", "+OK", time, TimeSpan.FromMinutes(1));
        return (time.GetElapsedTime(began).TotalSeconds, server.CpuSeconds(), server.Megabytes().Now);
    }

    private static double Median(IEnumerable<double> values) => values.Order().ElementAt(Rounds / 2);
}
