using System.CommandLine;
using System.Text.Json;

namespace ShardConsole.Bench.Weeks;

/// <summary>Judges the product on weeks of real tenants. The method is described in docs/reference/benchmark-methods.md.</summary>
internal static class WeeksBench
{
    public static Command Create()
    {
        var data = new Option<DirectoryInfo>("--data")
        {
            Description = "The folder of the traces: files of time,tenant,requests that end in .csv or .csv.gz",
            DefaultValueFactory = _ => new DirectoryInfo(Path.Combine("..", "shared", "weeks")),
        };
        var salts = new Option<int[]>("--salts")
        {
            Description = "Even salts are for tuning, and odd ones are set aside",
            DefaultValueFactory = _ => [0, 1],
            AllowMultipleArgumentsPerToken = true,
        };
        var ways = new Option<Way[]>("--ways")
        {
            Description = "Who approves the plans",
            DefaultValueFactory = _ => Enum.GetValues<Way>(),
            AllowMultipleArgumentsPerToken = true,
        };
        var match = Given.Text("--match", "", "Only the cases whose name contains this, such as large/six");
        var cache = new Option<string?>("--cache") { Description = "Keep the forecasts in this folder for later runs: 0.7 GB a case" };
        var own = new Option<bool>("--own-forecasts") { Description = "Each run forecasts from its own measurements, which is slower" };
        var trace = new Option<bool>("--trace") { Description = "Print the history of each plan" };
        var save = new Option<string?>("--save") { Description = "Write the product's scores to this file" };
        var earlier = new Option<FileInfo>("--earlier") { Description = "The saved scores of another commit" }.AcceptExistingOnly();
        var command = new Command("weeks", "The whole loop on weeks of real tenants, beside no moves, a plain rule, a refit and hindsight.")
        {
            data, salts, ways, match, cache, own, trace, save, earlier,
        };
        command.SetAction(async (given, cancellation) =>
        {
            if (Cases(given.GetValue(data)!, given.GetValue(salts)!, given.GetValue(match)!) is not { } cases)
            {
                return 1;
            }

            var folder = given.GetValue(own) ? null : Directory.CreateDirectory(given.GetValue(cache) ?? Peer.Folder).FullName;
            var runs = cases.SelectMany(week => given.GetValue(ways)!.Select(way => new WeekRun(week, way)
            {
                Forecasts = folder is null ? null : ForecastsOf(week, folder),
                Trace = given.GetValue(trace) ? Console.WriteLine : null,
            }));
            var scores = await PlayAsync(runs, given.GetValue(save), cancellation);
            var before = given.GetValue(earlier) is { } file ? await File.ReadAllTextAsync(file.FullName, cancellation) : "{}";
            new WeeksReport(scores, JsonSerializer.Deserialize<Dictionary<string, WeekScore>>(before)!).Print(cases);
            return 0;
        });
        return command;
    }

    private static WeekForecasts ForecastsOf(WeekCase week, string folder)
    {
        var path = Path.Combine(folder, $"{week.Name.Replace('/', '-')}.forecasts");
        if (!File.Exists(path))
        {
            WeekForecasts.Record(week, path);
        }

        return new(week, path);
    }

    // Null after a message.
    private static List<WeekCase>? Cases(DirectoryInfo folder, int[] salts, string match)
    {
        try
        {
            var traces = folder.GetFiles("*.csv*").OrderBy(file => file.Name).Select(file => TenantTrace.Read(file.FullName)).ToList();
            var cases =
                WeekShape.All.SelectMany(shape => traces.SelectMany(trace => salts.Select(salt => new WeekCase(trace, shape, salt))))
                .Where(week => week.Name.Contains(match, StringComparison.Ordinal)).ToList();
            return cases.Count > 0 ? cases : throw new InvalidDataException($"No case of the traces in {folder} matches \"{match}\".");
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            Console.Error.WriteLine($"{e.Message} --data names the folder of the traces.");
            return null;
        }
    }

    // The scores are saved after each run, so that an interrupted benchmark keeps them.
    private static async Task<Dictionary<string, WeekScore>> PlayAsync(
        IEnumerable<WeekRun> runs, string? path, CancellationToken cancellation)
    {
        var (scores, gate) = (new Dictionary<string, WeekScore>(), new Lock());
        await Parallel.ForEachAsync(runs, cancellation, async (run, _) =>
        {
            await using var running = run;
            var score = await run.PlayAsync();
            Console.Error.WriteLine($"{run.Name}: harm {score.Harm:0}, {score.Moves} moves, {score.Lives.Count} proposals");
            lock (gate)
            {
                scores[run.Name] = score;
                if (path is not null)
                {
                    File.WriteAllText(path, JsonSerializer.Serialize(scores));
                }
            }
        });
        return scores;
    }
}
