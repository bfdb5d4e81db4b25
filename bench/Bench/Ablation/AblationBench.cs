using System.CommandLine;
using ShardConsole.Bench.Accuracy;
using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Bench.Ablation;

/// <summary>Removes each model and stage of the forecaster in turn.</summary>
internal static class AblationBench
{
    /// <summary>As in the benchmark "accuracy".</summary>
    private static readonly string[] UnusedSets = ["m4hourly", "coldstart5m"];

    /// <summary>The tenants outnumber the other series, so they are sampled.</summary>
    private const int EveryNthTenant = 6;

    public static Command Create()
    {
        var data = Given.Data("The folder of series, with manifest.csv");
        var fits = Given.Whole("--fits", 8, "Trainings of each series");
        var only = Given.Only("models or stages: vary only those", "models", "stages");
        var traces = Given.Tenants();
        var command = new Command("ablation", "What each model and stage of the forecaster buys.") { data, traces, fits, only };
        command.SetAction(given =>
            Run(given.GetValue(data)!.FullName, given.GetValue(traces)!, given.GetValue(fits), given.GetValue(only)));
        return command;
    }

    private static int Run(string folder, DirectoryInfo traces, int fits, string? only)
    {
        var series = PublicSeries.Read(
            folder, entry => !UnusedSets.Contains(entry.Set) && entry.Length * (entry.StepSeconds / 86400.0) >= 5, anyStep: true);
        var (tuning, heldOut) = (series.FindAll(one => !one.Entry.IsHeldOut), series.FindAll(one => one.Entry.IsHeldOut));
        if (tuning.Count == 0 || heldOut.Count == 0)
        {
            Console.Error.WriteLine($"{folder}/manifest.csv lacks the tuning or the held-out sets. See \"Data\" in docs/benchmarks.md.");
            return 2;
        }

        var sets = new Sets(tuning, heldOut, [.. TenantSeries.Read(traces).Where((_, i) => i % EveryNthTenant == 0)]);
        if (sets.Tenants.Count == 0)
        {
            Console.Error.WriteLine($"{traces} has no traces of tenants. See \"Data\" in docs/benchmarks.md.");
            return 2;
        }

        // Otherwise the first row's CPU time would include compiling.
        Measure(sets, new StreamOptions(), fits: 1);
        var whole = Measure(sets, new StreamOptions(), fits);
        Console.WriteLine("Change of the loss in percent: the error over a step, an hour and a day, and the pinball loss at q90");
        Console.WriteLine(
            $"{"",-28}{$"{tuning.Count} tuning series",28}{"their first 3 days",28}{$"{heldOut.Count} held out",28}"
            + $"{$"{sets.Tenants.Count} tenants and servers",28}"
            + $"{"cycles",7}{"drift",7}{"peaks",7}{"missed",7}{"invented",9}{"CPU s",7}");
        Print("the forecaster", whole, whole);
        foreach (var (name, options) in Stages().Where(_ => only != "models").Concat(Models().Where(_ => only != "stages")))
        {
            Print(name, Measure(sets, options, fits), whole);
        }

        Console.WriteLine(
            $"RESULT ablation error={whole.Tuning.Day:0.0000} pinball={whole.Tuning.Pinball:0.0000} "
            + $"held_out_error={whole.HeldOut.Day:0.0000} held_out_pinball={whole.HeldOut.Pinball:0.0000} "
            + $"missed={whole.Missed} invented={whole.Invented} cpu_s={whole.CpuSeconds:0.0}");
        return 0;
    }

    private static IEnumerable<(string Name, StreamOptions Options)> Stages() =>
        Enum.GetValues<ForecastStage>().Skip(1).Select(stage => ($"without {stage}", new StreamOptions { Skipped = stage }));

    private static IEnumerable<(string Name, StreamOptions Options)> Models() => Experts.Ensemble
        .Select(model => ($"without {Experts.Switches[model]}", new StreamOptions { Ensemble = [.. Experts.Ensemble.Except([model])] }));

    private static Figures Measure(Sets sets, StreamOptions options, int fits)
    {
        SeriesLoss Loss(List<PublicSeries> group, bool isYoung) =>
            SeriesLoss.Mean([.. group.AsParallel().Select(one => SeriesLoss.Of(one, options, fits, isYoung))]);

        var started = Environment.CpuUsage.TotalTime;
        var peaks = GeneratedCases.Peaks(options);
        return new Figures(
            Loss(sets.Tuning, isYoung: false), Loss(sets.Tuning, isYoung: true), Loss(sets.HeldOut, isYoung: false),
            Loss(sets.Tenants, isYoung: false), GeneratedCases.CycleError(options),
            GeneratedCases.DriftError(options), peaks.Average(peak => peak.Error),
            peaks.Count(peak => peak.IsMissed), peaks.Count(peak => peak.IsInvented),
            (Environment.CpuUsage.TotalTime - started).TotalSeconds);
    }

    private static void Print(string name, Figures row, Figures whole) => Console.WriteLine(
        $"{name,-28}{Change(row.Tuning, whole.Tuning)}{Change(row.Young, whole.Young)}{Change(row.HeldOut, whole.HeldOut)}"
        + Change(row.Tenants, whole.Tenants)
        + $"{Change(row.Cycles, whole.Cycles)}{Change(row.Drift, whole.Drift)}{Change(row.Peaks, whole.Peaks)}"
        + $"{row.Missed,7}{row.Invented,9}{row.CpuSeconds,7:0.0}");

    private static string Change(SeriesLoss loss, SeriesLoss whole) =>
        Change(loss.Step, whole.Step) + Change(loss.Hour, whole.Hour) + Change(loss.Day, whole.Day)
        + Change(loss.Pinball, whole.Pinball);

    private static string Change(double loss, double whole) => $"{100 * ((loss / whole) - 1),7:0.0}";

    private sealed record Sets(List<PublicSeries> Tuning, List<PublicSeries> HeldOut, List<PublicSeries> Tenants);

    private sealed record Figures(
        SeriesLoss Tuning, SeriesLoss Young, SeriesLoss HeldOut, SeriesLoss Tenants, double Cycles, double Drift, double Peaks,
        int Missed, int Invented, double CpuSeconds);
}
