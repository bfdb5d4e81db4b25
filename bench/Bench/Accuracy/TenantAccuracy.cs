using MathNet.Numerics.Statistics;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Bench.Accuracy;

/// <summary>Compares the forecasts of real tenants with the median and the 90th percentile of the last day.</summary>
internal static class TenantAccuracy
{
    private const int Q90 = 5, KnownDays = 7;

    /// <summary>It shares no factor with a day, so the origins fall on all times of day.</summary>
    private const int HoursApart = 5;

    private static readonly (string Name, int Hours)[] Spans = [("to 1 h", 1), ("1 to 6 h", 6), ("6 to 24 h", 24)];

    public static void Print(List<PublicSeries> series, StreamOptions options)
    {
        var rows = series.AsParallel().AsOrdered().Select(one => (one.Entry.Set, Losses: LossesOf(one, options))).ToList()
            .GroupBy(row => row.Set, row => row.Losses).ToList();
        var spans = string.Concat(Spans.Select(span => $"{span.Name,11}"));
        Console.WriteLine($"\n{"",-30}{"error / the last day's median's",33}{"pinball / its 90th percentile's",33}");
        Console.WriteLine($"{"",-30}{spans}{spans}");
        var ratios = rows.ConvertAll(set => Enumerable.Range(0, 2 * Spans.Length)
            .Select(cell => set.Sum(losses => losses[cell].Ours) / set.Sum(losses => losses[cell].Baseline)).ToList());
        foreach (var (set, cells) in rows.Zip(ratios))
        {
            Console.WriteLine($"{$"{set.Key} ({set.Count()})",-30}{string.Concat(cells.Select(ratio => $"{ratio,11:0.00}"))}");
        }

        Console.WriteLine(
            $"RESULT tenants error={ratios.SelectMany(cells => cells[..Spans.Length]).GeometricMean():0.000} "
            + $"pinball={ratios.SelectMany(cells => cells[Spans.Length..]).GeometricMean():0.000} "
            + $"worst={ratios.Max(Enumerable.Max):0.000}");
    }

    // The absolute error in each span, and then the pinball loss.
    private static (double Ours, double Baseline)[] LossesOf(PublicSeries series, StreamOptions options)
    {
        static double Pinball(double excess) => Math.Max(0.9 * excess, -0.1 * excess);

        var (step, values) = (series.Entry.StepSeconds, Array.ConvertAll(series.Values, value => (float)value));
        var (day, hour, losses) = (86_400 / step, 3600 / step, new (double Ours, double Baseline)[2 * Spans.Length]);
        void Add(int cell, double ours, double baseline) => losses[cell] = (losses[cell].Ours + ours, losses[cell].Baseline + baseline);

        var core = new StreamCore(options);
        var state = new SeriesState(Cadence.Of(step, day)) { First = series.Begin.ToUnixTimeSeconds() / step };
        Array.ForEach(values[..(KnownDays * day)], value => SeriesIntake.Push(state, value));
        core.Fit(state);
        for (var origin = KnownDays * day; origin + day <= values.Length; origin += HoursApart * hour)
        {
            var (path, lastDay) = (core.PathOf(day), values[(origin - day)..origin]);
            var (median, bound) = (lastDay.Median(), lastDay.Quantile(0.9));
            core.ForecastSegment(state, path);
            foreach (var (ahead, actual) in values[origin..(origin + day)].Index())
            {
                var span = Array.FindIndex(Spans, span => ahead < span.Hours * hour);
                Add(span, Math.Abs(actual - path.Point[ahead]), Math.Abs(actual - median));
                Add(Spans.Length + span, Pinball(actual - path.Quantile(ahead + 1, Q90)), Pinball(actual - bound));
            }

            Array.ForEach(values[origin..(origin + (HoursApart * hour))], value => core.Append(state, value));
        }

        return losses;
    }
}
