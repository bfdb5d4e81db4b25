using System.Globalization;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.Core.Forecasting;
using ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;

namespace ShardConsole.Unit.ControlPlane.WholeLoop;

/// <summary>Imports series as a query log into a simulated cluster, one shard each, and reads the planner's load scores.</summary>
internal static class IrregularRun
{
    private const int Segments = 64, MinPrimaries = 3, StepSeconds = 300;

    /// <summary>The load that one row per step stands for.</summary>
    private const double MillicoresPerRow = 10;

    private const int RequestsPerRow = 1000;

    private static readonly string[] Keys =
    [
        .. Enumerable.Range(0, Segments).Select(segment => Enumerable.Range(0, int.MaxValue).Select(n => $"k{n}")
            .First(key => SlotLayout.Even(Segments).SegmentOf(Slot.Of(System.Text.Encoding.ASCII.GetBytes(key))).Value == segment)),
    ];

    /// <summary>Series share a cluster if they have the same days and the same gaps, because a log has those for all keys.</summary>
    public static async Task<List<IrregularOutcome>> RunAsync(IEnumerable<IrregularSeries> all)
    {
        var outcomes = new List<IrregularOutcome>();
        foreach (var alike in all.GroupBy(s => (s.Now, s.Days, s.History.Any(float.IsNaN))).SelectMany(group => group.Chunk(Segments / 2)))
        {
            outcomes.AddRange(await RunClusterAsync(alike));
        }

        return outcomes;
    }

    private static async Task<List<IrregularOutcome>> RunClusterAsync(IrregularSeries[] series)
    {
        double[] present = [.. Enumerable.Range(0, Segments).Select(s => s < series.Length ? series[s].Level * IrregularSeries.Base : 0)];
        var now = series[0].Now;
        var setup = new ScalingSetup(now, 0, Math.Max(MinPrimaries, series.Length), _ => present) { Gigabytes = 1 };
        await using var loop = await ScalingLoop.StartAsync(setup);
        await loop.ChangeAsync(values => values with { Policies = [] });

        var micros = MillicoresPerRow * StepSeconds * 1000 / RequestsPerRow;
        var settings = new ImportSettings(ImportShift.None, RequestsPerRow);
        var task = new ImportTask("history.csv", settings, 1, Segments, 1, now, (micros, micros, 0)) { Content = LogOf(series) };
        var imported = await ImportRunner.RunAsync(
            task, loop.Plane.Get<FrameTable>(), loop.Plane.Get<HistoryOptions>(), _ => { }, TimeProvider.System, default);
        if (imported.Failure is { } failure)
        {
            throw new InvalidOperationException($"The import failed: {failure}");
        }

        await loop.RunAsync(TimeSpan.FromMinutes(1));
        var board = loop.Plane.Get<ScoreKeeper>().Score() is { Reactive: null } scored ? scored
            : throw new InvalidOperationException("There is no forecast after the import.");
        return [.. series.Select((one, segment) => Judge(one, segment, board))];
    }

    private static IrregularOutcome Judge(IrregularSeries series, int segment, ScoreBoard board)
    {
        var field = board.Field;
        IEnumerable<int> Steps(int from, int to) => Enumerable.Range(0, field.StepCount).Where(k =>
            field.Starts[k] < series.Now + (to * ForecastInput.Bucket)
            && field.Starts[k] + field.Spans[k] > series.Now + (from * ForecastInput.Bucket));

        var scores = board.Shards.Single(shard => shard.Shard == board.Map.Owners[segment]).PerStep;
        var score = series.Peak is { } peak ? Steps(peak.Start.Value, peak.End.Value).Max(k => scores[k]) : double.NaN;
        var mean = Steps(0, 24).Max(k => field.Means(LoadRole.Lead, segment)[k]);
        return new IrregularOutcome(series, score / (series.Level * IrregularSeries.Height), mean / (series.Level * IrregularSeries.Base));
    }

    // Fractions of a row are carried over. The rows reach both ends of a step, or the import would scale up the first and the last one.
    private static MemoryStream LogOf(IrregularSeries[] series)
    {
        var (log, owed, steps) = (new MemoryStream(), new double[series.Length], series[0].History.Length);
        using (var writer = new StreamWriter(log, leaveOpen: true))
        {
            writer.WriteLine("timestamp,key,op,client");
            for (var step = 0; step < steps; step++)
            {
                var start = series[0].Now.ToUnixTimeSeconds() - ((steps - step) * StepSeconds);
                for (var s = 0; s < series.Length && !float.IsNaN(series[s].History[step]); s++)
                {
                    var rows = (int)(owed[s] += series[s].History[step] / MillicoresPerRow);
                    owed[s] -= rows;
                    for (var row = 0; row < rows; row++)
                    {
                        var at = start + ((StepSeconds - 1) * row / Math.Max(1, rows - 1));
                        writer.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{at},{Keys[s]},GET,c{s}"));
                    }
                }
            }
        }

        log.Position = 0;
        return log;
    }
}
