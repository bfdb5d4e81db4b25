using System.CommandLine;
using System.Globalization;
using System.IO.Compression;
using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Bench.Accuracy;

/// <summary>Runs "shardconsole forecast" from rolling origins of public series, and compares its errors with other methods'.</summary>
internal static class AccuracyBench
{
    private const string PeerScores = "baseline_scores.csv.gz";

    // Without a floor, one constant series would dominate the geometric mean.
    private const double MinMase = 0.02;

    private static readonly string[] Spans = ["1step", "1h", "24h"];

    public static Command Create()
    {
        var data = Given.Data("Folder with the series and origins.csv");
        var model = Given.Text("--model", "auto", "The model of \"shardconsole forecast\"");
        var skip = Given.Text("--skip", "m4hourly,coldstart5m", "Sets to leave out");
        var (tenants, only) = (Given.Tenants(), Given.Only("public or tenants: only those series", "public", "tenants"));
        var command = new Command("accuracy", "Forecast error on public series and on real tenants, relative to other methods.")
        {
            data, model, skip, tenants, only,
        };
        command.SetAction(given =>
        {
            var (part, forced) = (given.GetValue(only), given.GetValue(model)!);
            var code = part == "tenants" ? 0 : Run(given.GetValue(data)!.FullName, forced, given.GetValue(skip)!.Split(','));
            if (part != "public" && TenantSeries.Read(given.GetValue(tenants)!) is { Count: > 0 } series)
            {
                TenantAccuracy.Print(series, new StreamOptions { Forced = Experts.NumberOf(forced) });
            }

            return code;
        });
        return command;
    }

    private static int Run(string data, string model, string[] skipped)
    {
        if (!File.Exists(Path.Combine(data, "origins.csv")))
        {
            Console.Error.WriteLine($"{data} has no origins.csv. See \"Data\" in docs/benchmarks.md.");
            return 2;
        }

        var trials = Rows(Path.Combine(data, "origins.csv")).Where(row => !skipped.Contains(row[0])).GroupBy(row => row[0])
            .SelectMany(set => Trials(Path.Combine(data, $"{set.Key}.csv.gz"), set)).ToList();
        foreach (var group in trials.GroupBy(trial => trial.Horizon))
        {
            Forecast([.. group], group.Key, model);
        }

        var ratios = Ratios(trials.ToLookup(trial => trial.Series.Id), Path.Combine(data, PeerScores))
            .ToLookup(ratio => (ratio.Method, ratio.Span), ratio => Math.Log(ratio.Value));
        string Mean(string method, string span) => ratios.Contains((method, span)) ? Text(Math.Exp(ratios[(method, span)].Average())) : "-";
        Console.WriteLine($"{"error relative to",-20}{string.Concat(Spans.Select(span => $"{span,8}"))}");
        foreach (var method in ratios.Select(group => group.Key.Method).Distinct())
        {
            Console.WriteLine($"{method,-20}{string.Concat(Spans.Select(span => $"{Mean(method, span),8}"))}");
        }

        var coverage = trials.Average(trial => trial.Steps.Select((step, i) => step.Covers(trial.Actual(i)) ? 1.0 : 0).Average());
        Console.WriteLine($"RESULT accuracy series={trials.DistinctBy(trial => trial.Series.Id).Count()} coverage90={Text(coverage)} "
            + string.Join(' ', Spans.Select(span => $"yesterday_{span}={Mean("yesterday", span)}")));
        return 0;
    }

    private static IEnumerable<Trial> Trials(string path, IEnumerable<string[]> origins)
    {
        var series = Rows(path).GroupBy(row => row[0]).ToDictionary(
            rows => rows.Key,
            rows => new Series(rows.Key, [.. rows.Select(row => row[1])], [.. rows.Select(row => Parse<double>(row[2]))]));
        return origins.Select(row => new Trial(series[row[1]], row[2], Parse<int>(row[3]), Parse<int>(row[5])));
    }

    // Each trial becomes a series of its own that ends at its origin, so the forecaster cannot see what follows.
    private static void Forecast(List<Trial> trials, int horizon, string model)
    {
        var (input, output) = (Path.Combine(Peer.Folder, "in.csv"), Path.Combine(Peer.Folder, "out.csv"));
        var lines = trials.SelectMany((trial, id) => Enumerable.Range(0, trial.Origin)
            .Select(i => FormattableString.Invariant($"{id},{trial.Series.Times[i]},{trial.Series.Values[i]}")));
        File.WriteAllLines(input, lines.Prepend("series_id,timestamp_utc_iso8601,value"));
        string[] arguments = ["forecast", "--input", input, "--output", output, "--horizon", $"{horizon}", "--model", model];
        Peer.Run("dotnet", Peer.Product("ControlPlane", arguments));
        foreach (var row in Rows(output))
        {
            trials[Parse<int>(row[0])].Steps.Add(new Step(Parse<double>(row[2]), Parse<double>(row[3]), Parse<double>(row[9])));
        }
    }

    private static IEnumerable<(string Method, string Span, double Value)> Ratios(ILookup<string, Trial> trials, string peers)
    {
        foreach (var series in trials)
        {
            foreach (var span in Spans.Where(span => span != "1h" || series.First().Series.StepsPerDay > 24))
            {
                var (own, day) = (Mase(series, series, span, Own), series.First().Series.StepsPerDay);
                yield return ("last value", span, own / Mase(series, series, span, (trial, _) => trial.Actual(-1)));
                yield return ("yesterday", span, own / Mase(series, series, span, (trial, i) => trial.Actual(i - day)));
            }
        }

        // A slow method was scored on some of the rounds only, and is compared on the same ones.
        foreach (var row in (File.Exists(peers) ? Rows(peers) : []).Where(row => trials.Contains(row[1]) && Spans.Contains(row[3])))
        {
            var scored = trials[row[1]].Where(trial => row[4].Split('|').Contains(trial.Round));
            yield return (row[2], row[3], Mase(trials[row[1]], scored, row[3], Own) / Math.Max(MinMase, Parse<double>(row[6])));
        }
    }

    private static double Own(Trial trial, int step) => trial.Steps[step].Mean;

    /// <summary>Mean absolute error of the scored trials, divided by that of repeating yesterday before the first of all trials.</summary>
    private static double Mase(IEnumerable<Trial> all, IEnumerable<Trial> scored, string span, Func<Trial, int, double> forecast)
    {
        var first = all.MinBy(trial => trial.Origin)!;
        var (past, day) = (first.Series.Values[..first.Origin], first.Series.StepsPerDay);
        var scale = Math.Max(past.Skip(day).Zip(past, (today, yesterday) => Math.Abs(today - yesterday)).Average(), 0.001 * past.Average());
        var steps = Enumerable.Range(0, span switch { "1step" => 1, "1h" => day / 24, _ => day });
        var error = scored.SelectMany(trial => steps.Select(i => Math.Abs(forecast(trial, i) - trial.Actual(i)))).Average();
        return Math.Max(MinMase, error / Math.Max(scale, 1e-9));
    }

    private static IEnumerable<string[]> Rows(string path)
    {
        using var file = File.OpenRead(path);
        using var reader = new StreamReader(Path.GetExtension(path) == ".gz" ? new GZipStream(file, CompressionMode.Decompress) : file);
        reader.ReadLine();
        while (reader.ReadLine() is { } line)
        {
            yield return line.Split(',');
        }
    }

    private static T Parse<T>(string text)
        where T : IParsable<T> => T.Parse(text, CultureInfo.InvariantCulture);

    private static string Text(double value) => value.ToString("0.00", CultureInfo.InvariantCulture);

    private sealed record Series(string Id, string[] Times, double[] Values)
    {
        public int StepsPerDay { get; } = (int)(TimeSpan.FromDays(1) / (Parse<DateTimeOffset>(Times[1]) - Parse<DateTimeOffset>(Times[0])));
    }

    /// <summary>One forecast of a series from its first <paramref name="Origin"/> values.</summary>
    private sealed record Trial(Series Series, string Round, int Origin, int Horizon)
    {
        public List<Step> Steps { get; } = [];

        public double Actual(int step) => Series.Values[Origin + step];
    }

    private readonly record struct Step(double Mean, double Low, double High)
    {
        public bool Covers(double value) => value >= Low && value <= High;
    }
}
