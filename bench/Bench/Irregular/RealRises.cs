using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Bench;

/// <summary>How well the 90th percentile covers sharp rises in the hour that starts 15 minutes ahead.</summary>
/// <param name="Covered">The share of the rises whose maximum it reaches within 15 %.</param>
/// <param name="Cost">Its mean height over that of the percentile of the ensemble's errors alone.</param>
internal sealed record RealRises(double Covered, double Cost)
{
    private const int Day = ForecastSteps.BucketsPerDay, Hour = 12, Lead = 3, Q90 = 5;
    private const int HistoryDays = 10, MaxReplayDays = 7;

    /// <summary>The autocorrelation at a day or a week from which a series has a pattern.</summary>
    private const double MinPattern = 0.4;

    /// <summary>A sharp rise exceeds the maximum of the last hour by this factor.</summary>
    private const double MinRise = 1.3;

    public static RealRises? Run(string folder)
    {
        var all = PublicSeries.Read(folder, entry => entry.Pattern >= MinPattern && entry.Length >= (HistoryDays + 1) * Day);
        if (all.Count == 0)
        {
            Console.WriteLine($"missing: a series with a pattern and {HistoryDays + 1} days in {folder}/manifest.csv (see --data)");
            return null;
        }

        var hours = all.AsParallel().AsOrdered().Select(Replay).ToList();
        if (hours.Where((_, i) => all[i].Entry.IsHeldOut).ToList() is [_, ..] heldOut)
        {
            Report("held-out series", heldOut);
        }

        return Report("series", hours);
    }

    private static RealRises Report(string group, List<List<Outcome>> hours)
    {
        var rises = hours.SelectMany(series => series).Where(hour => hour.IsRise).ToList();
        RealRises Of(Func<Outcome, double> bound) => new(
            rises.Average(hour => bound(hour) >= 0.85 * hour.Actual ? 1.0 : 0),
            hours.Average(series => series.Sum(bound) / series.Sum(hour => hour.Plain)));

        Console.WriteLine($"\n{rises.Count} sharp rises in {hours.Count} {group}\n{"bound",-28}{"covered",10}{"height",10}");
        var height = Of(hour => hour.Bound).Cost;
        (string Name, RealRises Result)[] rows =
        [
            ("q90 of the errors alone", Of(hour => hour.Plain)), ("with a flat margin", Of(hour => height * hour.Plain)),
            ("q90 with comparable days", Of(hour => hour.Bound)),
        ];
        Array.ForEach(rows, row => Console.WriteLine($"{row.Name,-28}{row.Result.Covered,10:0.00}{row.Result.Cost,10:0.00}"));
        return rows[^1].Result;
    }

    private static List<Outcome> Replay(PublicSeries series)
    {
        var core = new StreamCore(new StreamOptions());
        var plain = new StreamCore(new StreamOptions { Skipped = ForecastStage.PossiblePeaks });
        var state = new SeriesState(Cadence.Of(300, Day)) { First = series.Begin.UtcTicks / ForecastInput.Bucket.Ticks };
        var values = Array.ConvertAll(series.Values, value => (float)value);
        Array.ForEach(values[..(HistoryDays * Day)], value => SeriesIntake.Push(state, value));
        core.Fit(state);

        double BoundOf(StreamCore forecaster)
        {
            var path = forecaster.PathOf(Lead + Hour);
            forecaster.Forecast(state, path);
            return Enumerable.Range(Lead + 1, Hour).Max(step => path.Quantile(step, Q90));
        }

        var outcomes = new List<Outcome>();
        for (var now = HistoryDays * Day; now + Lead + Hour <= Math.Min(values.Length, (HistoryDays + MaxReplayDays) * Day); now += Hour)
        {
            var actual = values[(now + Lead)..(now + Lead + Hour)].Max();
            outcomes.Add(new Outcome(actual, actual > MinRise * values[(now - Hour)..now].Max(), BoundOf(core), BoundOf(plain)));
            Array.ForEach(values[now..(now + Hour)], value => core.Append(state, value));
        }

        return outcomes;
    }

    private sealed record Outcome(double Actual, bool IsRise, double Bound, double Plain);
}
