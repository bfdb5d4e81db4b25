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
        var overload = new Option<string[]>("--overload")
        {
            Description = "Instead, these applications, or all, overload a primary under the control plane, on Valkey and Redis",
            Arity = ArgumentArity.ZeroOrMore,
            AllowMultipleArgumentsPerToken = true,
        }.AcceptOnlyFromAmong(OverloadRun.Kinds);
        var command = new Command("apps", "Sessions, caches, locks, rate limiters, socket.io and BullMQ through live migrations.")
        {
            only, on, moves, overload,
        };
        command.SetAction((given, _) => given.GetResult(overload) is null
            ? RunAsync(given.GetValue(only) ?? [], given.GetValue(on), given.GetValue(moves))
            : OverloadAsync(given.GetValue(overload) is [_, ..] kinds ? kinds : OverloadRun.Kinds, given.GetValue(on)));
        return command;
    }

    private static async Task<int> OverloadAsync(string[] kinds, string? on)
    {
        var engines = Engine.Installed.Where(engine => engine.MigratesAtomically && (on != "valkey" || engine.IsValkey)).ToList();
        if (engines.Count == 0 || AppRuntime.All[0].Find() is null)
        {
            Console.WriteLine($"missing: {(engines.Count == 0 ? Engine.Install : AppRuntime.All[0].Install)}");
            return 1;
        }

        var passed = 0;
        foreach (var (engine, kind) in engines.SelectMany(engine => kinds.Select(kind => (engine, kind))))
        {
            using var run = new OverloadRun(engine, kind);
            var result = await run.RunAsync();
            Console.WriteLine($"{engine.Name,-12}{kind,-10}{(result.Passed ? "ok" : "FAILED"),-8}{result.Text}");
            passed += result.Passed ? 1 : 0;
        }

        Console.WriteLine($"RESULT apps overload={passed}/{engines.Count * kinds.Length}");
        return passed == engines.Count * kinds.Length ? 0 : 1;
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
