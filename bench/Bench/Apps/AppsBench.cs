using System.CommandLine;

namespace ShardConsole.Bench;

/// <summary>Unmodified client libraries on three nodes and on a Valkey cluster, while the slots of their keys migrate.</summary>
internal static class AppsBench
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var only = new Option<string[]>("--only") { Description = "These scenarios alone", AllowMultipleArgumentsPerToken = true };
        only.AcceptOnlyFromAmong([.. AppRuntime.All.SelectMany(r => r.Scenarios)]);
        var on = new Option<string?>("--on") { Description = "One cluster alone" }.AcceptOnlyFromAmong("nodes", "valkey");
        var moves = Given.Whole("--moves", 3, "Migrations of each key of a scenario");
        var command = new Command("apps", "Sessions, caches, locks, rate limiters, socket.io and BullMQ through live migrations.")
        {
            only, on, moves,
        };
        command.SetAction((given, _) => RunAsync(given.GetValue(only) ?? [], given.GetValue(on), given.GetValue(moves)));
        return command;
    }

    private static async Task<int> RunAsync(string[] only, string? on, int moves)
    {
        List<string> missing = Peer.Missing("redis-cli", "taskset").Count == 0 ? [] : ["apt-get install redis-tools util-linux"];
        if (on != "nodes" && Valkey.Find() is null)
        {
            missing.Add($"{Valkey.Install}; or pass --on nodes");
        }

        var scenarios = new List<(string Program, string Main, string Name)>();
        foreach (var runtime in AppRuntime.All)
        {
            var names = runtime.Scenarios.Where(name => only.Length == 0 || only.Contains(name)).ToList();
            if (names.Count > 0 && runtime.Find() is var (program, versions))
            {
                Console.WriteLine(versions);
                scenarios.AddRange(names.Select(name => (program, runtime.Main, name)));
            }
            else if (names.Count > 0)
            {
                missing.Add(runtime.Install);
            }
        }

        missing.ForEach(remedy => Console.WriteLine($"missing: {remedy}"));
        if (missing.Count > 0)
        {
            return 1;
        }

        var passed = new Dictionary<string, int>();
        foreach (var system in on is null ? ["valkey", "nodes"] : new[] { on })
        {
            using MovingCluster cluster = system == "nodes" ? new MovingNodes() : new MovingValkey();
            await cluster.StartAsync();
            Console.WriteLine(system == "nodes" ? "\nthree nodes" : $"\nthree Valkey {Valkey.Find()} primaries");
            passed[system] = 0;
            foreach (var (program, main, name) in scenarios)
            {
                var result = await ScenarioRun.RunAsync(cluster, program, main, name, moves);
                Console.WriteLine($"{name,-24}{(result.Passed ? "ok" : "FAILED"),-8}{result.Text}");
                passed[system] += result.Passed ? 1 : 0;
            }
        }

        Console.WriteLine($"RESULT apps {string.Join(' ', passed.Select(p => $"{p.Key}={p.Value}/{scenarios.Count}"))} moves={moves}");
        return passed[on ?? "nodes"] == scenarios.Count ? 0 : 1;
    }
}
