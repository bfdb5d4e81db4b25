using System.Diagnostics;
using System.Text.RegularExpressions;

namespace ShardConsole.Bench.Flakes;

/// <summary>Repeats the default tier's <see cref="RealWorldTests"/> in shuffled order. Odd seeds run beside a busy loop.</summary>
internal static partial class FlakeHunt
{
    /// <summary>The longest first. The algorithms' suite and the simulator are deterministic.</summary>
    private static readonly (string Name, string Sources)[] Suites =
    [
        ("Unit.ControlPlane", "tests/Unit"), ("EndToEnd", "tests/EndToEnd"), ("Components", "tests/Components"),
        ("Unit.NodeAgent", "tests/Unit"), ("Unit", "tests/Unit"),
    ];

    /// <summary>Returns the number of rounds that failed.</summary>
    public static async Task<int> RunAsync(int rounds, int firstSeed)
    {
        var classes = Suites.Select(suite => suite.Sources).Distinct().ToDictionary(folder => folder, RealWorldTests.ClassesIn);
        var failed = 0;
        foreach (var seed in Enumerable.Range(firstSeed, rounds))
        {
            var (began, isBusy) = (TimeProvider.System.GetTimestamp(), seed % 2 == 1);
            using var ended = new CancellationTokenSource();
            var busyLoop = isBusy ? Task.Factory.StartNew(() => Spin(ended.Token), TaskCreationOptions.LongRunning) : Task.CompletedTask;

            // One suite per core, as in "dotnet test".
            var results = new SuiteResult[Suites.Length];
            await Parallel.ForAsync(
                0, Suites.Length, async (i, _) => results[i] = await RunSuiteAsync(Suites[i].Name, classes[Suites[i].Sources], seed));
            await ended.CancelAsync();
            await busyLoop;

            var failures = results.Where(result => result.ExitCode != 0 || result.Tests == 0).ToList();
            var seconds = TimeProvider.System.GetElapsedTime(began).TotalSeconds;
            var verdict = (failures.Count == 0 ? "passed" : "FAILED") + (isBusy ? " beside a busy loop" : "");
            Console.WriteLine($"{"flakes",-10}{results.Sum(result => result.Tests),8}{seed,12}{seconds,10:0}  {verdict}");
            failures.ForEach(failure => Console.WriteLine(failure.Output));
            failed += failures.Count == 0 ? 0 : 1;
        }

        return failed;
    }

    private static void Spin(CancellationToken ended)
    {
        while (!ended.IsCancellationRequested)
        {
            // Occupies one core.
        }
    }

    private static async Task<SuiteResult> RunSuiteAsync(string suite, List<string> classes, int seed)
    {
        // Without enumeration the runner does not see the trait of a single row.
        string[] arguments =
        [
            $":{seed}", "-noColor", "-preEnumerateTheories", "-trait-", "Tier=Slow", "-trait-", "Tier=Soak",
            .. classes.SelectMany(name => new[] { "-class", $"*.{name}" }),
        ];
        var start = new ProcessStartInfo("dotnet", Peer.Product(suite, arguments))
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,

            // As in "dotnet test": the portable node, and the variable of tests/Directory.Build.props.
            Environment =
            {
                ["SHARDCONSOLE_TEST_NODE"] = "",
                ["DOTNET_EnableWriteXorExecute"] = "0",
                ["SHARDCONSOLE_TEST_ORDER"] = $"{seed}",
            },
        };
        using var process = Process.Start(start) ?? throw new InvalidOperationException("dotnet could not be started.");
        var output = string.Concat(await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync()));
        await process.WaitForExitAsync();
        return new SuiteResult(process.ExitCode, int.TryParse(Total().Match(output).Groups[1].Value, out var tests) ? tests : 0, output);
    }

    [GeneratedRegex(@"Total: (\d+), Errors")]
    private static partial Regex Total();

    private sealed record SuiteResult(int ExitCode, int Tests, string Output);
}
