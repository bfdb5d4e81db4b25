using System.Collections.Concurrent;
using System.CommandLine;
using System.Globalization;
using System.Text;
using ShardConsole.ControlPlane.Core.Planning.Simulation;

namespace ShardConsole.Bench;

/// <summary>
/// What deciding ahead is worth: clusters from real series, replayed without moves, reacting (every 60 s, the same planner and limits, the largest load of the last five
/// minutes), predicting (the product's forecasts, from the past alone) and with perfect foresight.
/// </summary>
internal static class DecisionBench
{
    private const int SeedsApart = 1000;

    /// <summary>The command.</summary>
    public static Command Create() => DecisionOptions.Command(Run);

    private static int Run(DecisionOptions options)
    {
        DecisionReplay[] seasonal, other;
        try
        {
            (seasonal, other) = (Clusters(options, options.Seasonal, true), Clusters(options, options.Other, false));
        }
        catch (ArgumentException e)
        {
            Console.Error.WriteLine(e.Message);
            return 2;
        }

        var outcomes = Replay([.. other, .. seasonal]);
        Console.WriteLine(Result(options, outcomes[other.Length..], outcomes[..other.Length]));
        return 0;
    }

    // Single clusters differ by chance: where reacting happens to copy two segments in two weeks, a ratio says nothing. So several are added up.
    private static DecisionReplay[] Clusters(DecisionOptions options, string[] sets, bool seasonal) =>
        [.. Enumerable.Range(0, sets.Length > 0 ? options.Clusters : 0).Select(i => new DecisionReplay(options with { Seed = options.Seed + (SeedsApart * i) }, sets, seasonal))];

    private static DecisionOutcome[] Replay(DecisionReplay[] clusters)
    {
        var outcomes = new DecisionOutcome[clusters.Length];
        var oneByOne = Partitioner.Create(clusters, EnumerablePartitionerOptions.NoBuffering);
        Parallel.ForEach(oneByOne, new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount }, (cluster, _, i) =>
        {
            (outcomes[i], var table) = cluster.Run();
            Console.Write(table);
        });
        return outcomes;
    }

    private static string Result(DecisionOptions options, DecisionOutcome[] seasonal, DecisionOutcome[] other)
    {
        var c = CultureInfo.InvariantCulture;
        double Minutes(Func<DecisionOutcome, PaperResult> policy) => seasonal.Length > 0 ? seasonal.Sum(o => policy(o).ViolationMinutes) : double.NaN;
        return new StringBuilder("RESULT decision")
            .Append(c, $" reactive_violation_min={Minutes(o => o.Reactive):0} predictive_violation_min={Minutes(o => o.Predictive):0} oracle_violation_min={Minutes(o => o.Foresight):0}")
            .Append(c, $" bytes_ratio={Ratio(seasonal, r => r.BytesMoved):0.00} nonseasonal_ratio={Ratio(other, r => r.ViolationMinutes):0.00} nomove_violation_min={Minutes(o => o.NoMoves):0}")
            .Append(c, $" seed={options.Seed} clusters={options.Clusters} nodes={options.Nodes} segments={options.Segments} days={options.Days} forecast_min={options.ForecastMinutes} threshold={options.Threshold} steering={(options.Steers ? "on" : "off")}")
            .ToString();
    }

    // Predictive ÷ reactive; NaN where nothing was replayed.
    private static double Ratio(DecisionOutcome[] outcomes, Func<PaperResult, double> figure)
    {
        var (predictive, reactive) = (outcomes.Sum(o => figure(o.Predictive)), outcomes.Sum(o => figure(o.Reactive)));
        return outcomes.Length == 0 ? double.NaN : predictive == reactive ? 1 : predictive / reactive;
    }
}
