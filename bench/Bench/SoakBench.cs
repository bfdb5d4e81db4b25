using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using ShardConsole.Bench.Flakes;

namespace ShardConsole.Bench;

/// <summary>
/// The large matrices, of which the tests run a sample: one node and three nodes that die at each of their first fsyncs, kills of each role in each phase of
/// migrations, a rolling upgrade from the previous release, and a range of fresh seeds of the simulator. Each line says what ran and what was found; the seed repeats it.
/// </summary>
internal static partial class SoakBench
{
    private static readonly string[] Profiles = ["plain", "chaos", "disk", "stall", "network", "clock", "migration", "replicas", "churn", "wipe", "integrity", "connections", "joins", "moves", "store"];

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var fsyncs = Given.Whole("--fsyncs", 200, "Syncs of a node at which it dies, each in a run of its own");
        var first = Given.Whole("--first", 1, "The sync to begin with");
        var rounds = Given.Whole("--rounds", 100, "Kills of each role in each phase of migrations");
        var seeds = Given.Whole("--seeds", 500, "Seeds of each profile of the simulator; the operator's week gets twice as many, and the console's explorer four times");
        var seed = Given.Whole("--seed", Environment.ProcessId % 100_000 * 1000, "The first seed; another one each time", least: 0);
        var loops = Given.Whole("--loops", 300, "Peaks with a wrong forecast, each through the whole control loop");
        var clusters = Given.Whole("--clusters", 12, "Clusters of real nodes with tiny thresholds");
        var repeats = Given.Whole("--repeats", 30, "Rounds of the default tier's tests that use real processes, sockets or time");
        var only = Given.Only("One matrix alone", "rare", "season", "fsync", "phases", "upgrade", "scenarios", "loop", "scaling", "seeds", "matrices", "console", "week", "moves", "flakes");
        var command = new Command("soak", "The large matrices, of which the tests run a sample: kills at every fsync, kills by phase and role, a rolling upgrade, seeds of the simulator, random plans and messages.") { fsyncs, first, rounds, seeds, loops, clusters, repeats, seed, only };
        command.SetAction((given, _) => RunAsync(given.GetValue(fsyncs), given.GetValue(first), given.GetValue(rounds), given.GetValue(seeds), given.GetValue(loops), given.GetValue(clusters), given.GetValue(repeats), given.GetValue(seed), given.GetValue(only)));
        return command;
    }

    private static async Task<int> RunAsync(int fsyncs, int first, int rounds, int seeds, int loops, int clusters, int repeats, int seed, string? only)
    {
        Part[] parts =
        [
            new("rare", clusters, "EndToEnd", ["-explicit", "on", .. OfClass("RarePathTests")], [("SHARDCONSOLE_TEST_SEED", seed), ("SHARDCONSOLE_SOAK_CLUSTERS", clusters)]),
            new("season", 2, "Unit.ControlPlane", ["-explicit", "on", .. OfClass("SeasonTests")], [("SHARDCONSOLE_TEST_SEED", seed)]),
            new("fsync", fsyncs, "EndToEnd", OfClass("FsyncKillTests"), [("SHARDCONSOLE_TEST_SEED", seed), ("SHARDCONSOLE_SOAK_FSYNCS", fsyncs), ("SHARDCONSOLE_SOAK_FIRST", first)]),
            new("phases", rounds, "EndToEnd", OfClass("KillSampleTests"), [("SHARDCONSOLE_TEST_SEED", seed), ("SHARDCONSOLE_SOAK_ROUNDS", rounds)]),
            new("upgrade", 3, "EndToEnd", ["-explicit", "on", .. OfClass("UpgradeTests")], []),
            // Without enumeration the runner does not see the trait of a single row.
            .. new[] { "Unit.NodeAgent", "Simulation", "EndToEnd" }.Select(suite => new Part("scenarios", 1, suite, ["-preEnumerateTheories", "-trait", "Tier=Soak"], [])),
            new("loop", loops, "Unit.ControlPlane", OfClass("WrongForecastTests"), [("SHARDCONSOLE_SOAK_LOOP_FIRST", seed), ("SHARDCONSOLE_SOAK_LOOP_CASES", loops)]),
            new("loop", loops / 5, "Unit.ControlPlane", OfClass("OrdinaryDayTests"), [("SHARDCONSOLE_SOAK_LOOP_CASES", loops / 5)]),
            new("loop", loops / 5, "Unit.ControlPlane", OfClass("UntidyScalingTests"), [("SHARDCONSOLE_SOAK_LOOP_FIRST", seed), ("SHARDCONSOLE_SOAK_LOOP_CASES", loops / 5)]),
            new("console", 4 * seeds, "Components", OfClass("ExplorerTests"), [("SHARDCONSOLE_SOAK_FIRST", seed), ("SHARDCONSOLE_SOAK_CASES", 4 * seeds)]),
            new("week", 2 * seeds, "Unit.ControlPlane", OfClass("OperatorWeekTests"), [("SHARDCONSOLE_SOAK_FIRST", seed), ("SHARDCONSOLE_SOAK_CASES", 2 * seeds)]),
            new("moves", 2 * seeds, "EndToEnd", ["-preEnumerateTheories", .. OfClass("MoveFidelityTests")], [("SHARDCONSOLE_SOAK_FIRST", seed), ("SHARDCONSOLE_SOAK_CASES", seeds)]),
            new("scaling", 2, "Bench", ["scale", "--engine", "valkey", "--days", "2"], []),
            new("scaling", 1, "Bench", ["scale", "--engine", "valkey", "--noise"], []),
            .. Profiles.Select(p => new Part("seeds", seeds, "Simulation", ["--seeds", $"{seed}..{seed + seeds - 1}", "--thresholds", "drawn", "--profile", p], [])),
            new("seeds", seeds, "Simulation", ["-method", "*.Fresh_seeds_of_all_profiles_hold"], [("SIM_SEED", seed), ("SIM_COUNT", seeds)]),
            .. new[] { "Unit.Core", "Unit.NodeAgent" }.Select(suite => new Part("matrices", 1, suite, ["-trait", "Soak=Matrix"], [("SHARDCONSOLE_SOAK_FULL", 1)])),
        ];
        var failed = 0;
        var cases = 0L;
        Console.WriteLine($"{"matrix",-10}{"size",8}{"seed",12}{"seconds",10}  verdict");
        foreach (var part in parts.Where(p => only is null || p.Name == only))
        {
            var time = TimeProvider.System;
            var began = time.GetTimestamp();
            var (code, output) = await RunAsync(part);
            var seconds = time.GetElapsedTime(began).TotalSeconds;
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture, $"{part.Name,-10}{part.Size,8}{seed,12}{seconds,10:0}  {(code == 0 ? "passed" : "FAILED")} {part.Arguments[^1]}"));
            foreach (Match line in Results().Matches(output))
            {
                Console.WriteLine("          " + line.Value.Trim());
            }

            if (code != 0)
            {
                failed++;
                Console.WriteLine(output);
            }

            cases += part.Size;
        }

        if (only is null or "flakes")
        {
            failed += await FlakeHunt.RunAsync(repeats, seed);
            cases += repeats;
        }

        Console.WriteLine($"RESULT soak cases={cases} failed={failed} seed={seed}");
        return failed == 0 ? 0 : 1;
    }

    private static string[] OfClass(string name) => ["-showLiveOutput", "-class", $"*.{name}"];

    /// <summary>Runs a test program that was built beside the benchmarks.</summary>
    private static async Task<(int Code, string Output)> RunAsync(Part part)
    {
        var start = new ProcessStartInfo("dotnet") { RedirectStandardOutput = true, RedirectStandardError = true };
        foreach (var argument in Peer.Product(part.Project, part.Arguments))
        {
            start.ArgumentList.Add(argument);
        }

        foreach (var (name, value) in part.Variables)
        {
            start.Environment[name] = value.ToString(CultureInfo.InvariantCulture);
        }

        using var process = Process.Start(start) ?? throw new InvalidOperationException("dotnet could not be started.");
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        return (process.ExitCode, await output + await errors);
    }

    /// <summary>One matrix: a test program, what it is asked to run, and of what size.</summary>
    private sealed record Part(string Name, int Size, string Project, string[] Arguments, (string Name, int Value)[] Variables);

    [GeneratedRegex(@"(RESULT (?!soak)|PATH |WEEK ).*")]
    private static partial Regex Results();
}
