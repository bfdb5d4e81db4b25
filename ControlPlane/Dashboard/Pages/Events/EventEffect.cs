using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Events;

/// <summary>What an event does to the forecast: the load of what it concerns with it, and as it would be without. Pure.</summary>
internal static class EventEffect
{
    private const double MillicoresPerCore = 1000;

    /// <summary>The chart; null where the newest forecast does not know the event yet or does not reach it, or nothing is known of its factor.</summary>
    /// <param name="forecast">Of CPU.</param>
    /// <param name="layout">Null where segments are equal runs of slots.</param>
    public static ChartModel? Of(EventView view, ForecastFrame? forecast, SlotLayout? layout = null)
    {
        if (forecast is null || view.IsNew || view.FactorInForce is not { } factor || view.Next.Count == 0 || view.Next[0] >= forecast.Starts[^1] + forecast.Spans[^1]
            || EventScope.Parse(view.Scope, forecast.Models.Count, layout).Scope is not { } scope)
        {
            return null;
        }

        var (from, to) = (view.Next[0], view.Next[0].AddMinutes(view.Minutes));
        var known = new AnnouncedEvent(view.Name, from, to, factor, scope.Segments);
        double[] expected = [.. forecast.Mean.Select(column => (scope.Segments?.Select(s => column[s.Value]) ?? column).Where(float.IsFinite).Sum(v => v / MillicoresPerCore))];
        var without = expected.Select((load, k) => (double?)(load / known.FactorOf(forecast.Starts[k], forecast.Spans[k]))).ToArray();
        var times = ChartModels.Millis(forecast.Starts);
        var peak = Array.IndexOf(expected, expected.Max());
        return new ChartModel($"effect|{view.Id}|{factor}|{forecast.MadeAt.ToUnixTimeSeconds()}", $"Forecast peak: {Show.Number(expected[peak])} cores with {view.Name}, {Show.Number(without[peak]!.Value)} without.", "cores")
        {
            Series = [new ChartSeries("without the event", "text3", "line", times, without, 1.3, true), new ChartSeries("with the event", "forecast", "line", times, [.. expected.Select(v => (double?)v)], 2)],
            Spans = [new ChartSpan(from.ToUnixTimeMilliseconds(), to.ToUnixTimeMilliseconds(), EventMonth.Times(factor), "accent")],
        };
    }
}
