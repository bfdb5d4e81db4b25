using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Pages.Events;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Quality;

/// <summary>What came, what had been said of it, and what is said of the next day, for a sum of segments. Pure.</summary>
internal static class QualityFan
{
    private const double MillicoresPerCore = 1000;
    private static readonly TimeSpan Ahead = TimeSpan.FromDays(1);

    /// <summary>The chart.</summary>
    /// <param name="result">Of the same forecast, with its spread; null: the fan has no bands.</param>
    /// <param name="segments">What is added up.</param>
    /// <param name="wholeCpu">The millicores of which CPU is a share; null for cores.</param>
    public static ChartModel Of(
        LoadMetric metric, PastLoad view, ForecastFrame frame, ForecastResult? result, IReadOnlyCollection<int> segments, DateTimeOffset now, string key, string words,
        double? wholeCpu = null)
    {
        var cpu = metric == LoadMetric.Cpu;
        var scale = cpu ? wholeCpu ?? MillicoresPerCore : 1;
        var sum = result is null ? null : ForecastSum.Of(result, segments);
        double[] mean = sum?.Mean ?? [.. frame.Mean.Select(column => segments.Where(s => float.IsFinite(column[s])).Sum(s => (double)column[s]))];
        double[] Of(double share) => sum?.Quantile(share) ?? mean;
        var series = new LoadSeries(metric.Unit(), view.Starts, view.Measured, frame.Starts, Of(0.1), mean, Of(0.9)) { Q05 = Of(0.05), Q25 = Of(0.25), Q75 = Of(0.75), Q95 = Of(0.95) };
        var unit = cpu ? wholeCpu is null ? "cores" : "percent" : metric is LoadMetric.BytesIn or LoadMetric.BytesOut ? "bytes" : "ops";
        var model = ChartModels.Fan(series, now, key, words, unit, scale);
        var times = ChartModels.Millis(view.Starts);
        ChartSeries Line(string name, double[] values, string color) => new(name, color, "line", times, [.. values.Select(x => ChartModels.Known(x / scale))], 1.3, true);
        return model with { Bands = sum is null ? [] : model.Bands, Series = [.. model.Series, Line("day-ahead forecast", view.DayBefore, "forecast")] };
    }

    /// <summary>Events of the next day, where they will be.</summary>
    public static IReadOnlyList<ChartSpan> Events(IReadOnlyList<EventView> events, DateTimeOffset now) =>
    [
        .. events.SelectMany(e => e.Next.Where(at => at < now + Ahead).Select(at => new ChartSpan(
            at.ToUnixTimeMilliseconds(), at.AddMinutes(e.Minutes).ToUnixTimeMilliseconds(), $"{e.Name} {EventMonth.Times(e.Factor ?? e.FactorInForce)}", "text3"))),
    ];
}
