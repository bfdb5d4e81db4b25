using System.CommandLine;
using System.Globalization;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Bench;

/// <summary>
/// Whether the score of a shard is the quantile of the sum that it says: segments from real series, forecast at rolling moments, summed by eights; how often the real sum stayed below the
/// score, beside the sum of the segments' own quantiles.
/// </summary>
internal static class ScoreBench
{
    private const int Day = ForecastSteps.BucketsPerDay;
    private const int Together = 8;
    private const int Origins = 6;

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var data = Given.Data("Folder of the public series");
        var command = new Command("scores", "How often the real sum over a shard stays below its score, on public series.") { data };
        command.SetAction(given => Run(given.GetValue(data)!.FullName));
        return command;
    }

    private static int Run(string data)
    {
        Console.WriteLine("set                  segments   sums   score holds   sum of quantiles holds   score / sum of quantiles");
        long sums = 0, held = 0;
        var sets = Directory.GetFiles(data, "*5m.csv.gz").Order(StringComparer.Ordinal)
            .Select(file => (Name: Path.GetFileName(file)[..^7], Series: EventBench.Read(file).Where(v => v.Length >= 9 * Day).Select(Scaled).ToList())).ToList();

        // Shards have segments of many kinds: each sum takes them from all over the sets.
        var all = sets.SelectMany(s => s.Series).ToList();
        var count = all.Count / Together;
        sets.Add(("of all sets", [.. Enumerable.Range(0, count * Together).Select(k => all[(k % Together * count) + (k / Together)])]));
        foreach (var (name, series) in sets.Where(s => s.Series.Count >= Together))
        {
            var tally = Measure(series);
            sums += tally.Sums;
            held += tally.Held;
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{name,-20}{series.Count,9}{tally.Sums,7}{(double)tally.Held / tally.Sums,14:0.000}{(double)tally.Naive / tally.Sums,25:0.000}{tally.Score / tally.Quantiles,27:0.000}"));
        }

        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"RESULT scores sums={sums} below_score={(double)held / Math.Max(1, sums):0.000} wanted=0.900"));
        return 0;
    }

    // Segments of one shard are of like size.
    private static float[] Scaled(float[] values)
    {
        var mean = values.Average();
        return mean > 0 ? [.. values.Select(v => v / mean * 10)] : values;
    }

    private static (long Sums, long Held, long Naive, double Score, double Quantiles) Measure(List<float[]> series)
    {
        var shortest = series.Min(v => v.Length);
        (long Sums, long Held, long Naive, double Score, double Quantiles) tally = default;
        ShardId[] owners = [.. series.Select((_, s) => new ShardId((ushort)(1 + (s / Together))))];
        var map = new ShardMap { Owners = [.. owners], Shards = [.. owners.Distinct().Select(id => new ShardInfo(id, [new NodeId(1)], new NodeId(1)))] };
        for (var origin = 0; origin < Origins; origin++)
        {
            var end = shortest - Day - (origin * (Day + 36));
            if (end < 7 * Day)
            {
                break;
            }

            var history = series.Select(v => v[(v.Length - shortest)..][..end]).ToArray();
            var now = new DateTimeOffset(2026, 3, 2, 0, 0, 0, TimeSpan.Zero).AddMinutes(5 * end);
            var fleet = FleetForecaster.Fit(new ForecastInput(LoadMetric.Cpu, now, history, []), new StreamOptions(), CancellationToken.None);
            var result = ForecastEngine.Run(fleet, LoadMetric.Cpu, [], CancellationToken.None);
            var field = ForecastField.Of(new ScoreInput(now, map, [], new MeasuredLoad([], []), result, null), OwnedSegments.Of(map), new ScoringOptions());
            for (var first = 0; first + Together <= series.Count; first += Together)
            {
                Compare(series, shortest, end, field, result, first, ref tally);
            }
        }

        return tally;
    }

    private static void Compare(
        List<float[]> series, int shortest, int end, LoadField field, ForecastResult result, int first, ref (long Sums, long Held, long Naive, double Score, double Quantiles) tally)
    {
        var sum = new LoadSum(field);
        for (var s = first; s < first + Together; s++)
        {
            sum.Add(LoadRole.Lead, s);
        }

        // A step's score has to hold in each of its five minutes.
        var buckets = Enumerable.Range(0, field.StepCount).SelectMany(k => Enumerable.Repeat(k, (int)field.SpanMinutes[k] / 5));
        foreach (var (bucket, k) in buckets.Index())
        {
            double actual = 0, quantiles = 0;
            for (var s = first; s < first + Together; s++)
            {
                actual += series[s][series[s].Length - shortest + end + bucket];
                quantiles += result.Frame.Q90[OutlookStep.FrameStepOf(bucket)][s];
            }

            tally.Sums++;
            tally.Held += actual <= sum.Score(k) ? 1 : 0;
            tally.Naive += actual <= quantiles ? 1 : 0;
            tally.Score += sum.Score(k);
            tally.Quantiles += quantiles;
        }
    }
}
