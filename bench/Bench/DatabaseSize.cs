using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;

namespace ShardConsole.Bench;

/// <summary>How large a control plane's database is after a year, from the size of the rows that it really writes and how long it keeps them by default.</summary>
internal static class DatabaseSize
{
    /// <summary>Bytes of measured load, of what had been forecast, and of the newest forecast.</summary>
    /// <param name="database">Holds the forecasts of some ticks.</param>
    /// <param name="history">[segment][bucket] of real shape: what frames are made of.</param>
    public static (double Frames, double Forecasts, double Newest) OfAYear(BenchDatabase database, float[][] history)
    {
        var options = new HistoryOptions();
        var year = TimeSpan.FromDays(365);
        var metrics = Enum.GetValues<LoadMetric>();
        double frames = 0;
        foreach (var tier in Enum.GetValues<HistoryTier>())
        {
            var kept = options.Retention(tier) < year ? options.Retention(tier) : year;
            frames += kept.TotalSeconds / tier.Seconds() * metrics.Sum(metric => FrameBytes(history, tier.Seconds(), metric));
        }

        using var db = database.CreateDbContext();
        var rows = db.Forecasts.Select(f => new { f.Lead, f.Data.Length }).ToList();
        var (newest, hour) = (rows.Where(r => r.Lead == 0).Sum(r => (double)r.Length), rows.Where(r => r.Lead == 1).Average(r => r.Length));
        var forecasts = rows.Where(r => r.Lead == 0).Count() * hour * options.ForecastDays * (ForecastSteps.BucketsPerDay + 24);
        return (frames, forecasts, newest);
    }

    private static double FrameBytes(float[][] history, int seconds, LoadMetric metric)
    {
        var frame = new MetricFrame(history.Length);
        for (var s = 0; s < history.Length; s++)
        {
            var (rate, after) = (history[s][0], history[s][1]);
            frame.Add(s, rate, seconds / 2.0, covers: true);
            frame.Add(s, after, seconds / 2.0, covers: true);
        }

        return frame.Encode(metric).Length;
    }
}
