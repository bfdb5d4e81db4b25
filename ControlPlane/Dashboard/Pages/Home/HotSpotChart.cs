using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Home;

/// <summary>Draws a hot spot against its limit, without and with the open plan.</summary>
internal static class HotSpotChart
{
    /// <summary>Null if there is nothing to draw. Only a shard has measured history.</summary>
    public static ChartModel? Of(HotSpot spot, ShardStrips strips, DateTimeOffset now)
    {
        var row = spot.Shard is { } shard ? strips.Shards.ToList().IndexOf(shard) : -1;
        List<(DateTimeOffset Start, double Load)> history = row < 0 ? []
            : [.. strips.Times.Zip(strips.Rows[row].Select(ofLimit => ofLimit * spot.Limit))];
        var measured = history.Take(strips.FirstForecastColumn).ToList();
        var predicted = row < 0 ? [.. spot.Steps] : history.Skip(strips.FirstForecastColumn).ToList();
        var planned = spot.IsHot && spot.StepsAfterPlan.Count == predicted.Count
            ? predicted.Select(p => p.Start).Zip(spot.StepsAfterPlan).ToList() : [];
        ChartSeries[] all =
        [
            Series("measured", "text2", "area", measured),
            Series(planned.Count > 0 ? "without the plan" : "forecast", "forecast", "area", predicted),
            Series("with the plan", "after", "line", planned),
        ];
        var series = all.Where(s => s.Values.Count(v => v is not null) > 1).ToList();
        if (series.Count == 0)
        {
            return null;
        }

        var loads = string.Join(',', series.SelectMany(s => s.Values).Select(v => Show.WholePercent(v ?? double.NaN)));
        var words = $"Load of {spot.Name}: {spot.Text(spot.Now)} now, predicted peak {spot.Text(spot.Peak)}, "
            + $"limit {spot.Text(spot.Limit)}.";
        var unit = spot.IsOfThreshold ? "times" : "percent";
        return new ChartModel($"{spot.Name}|{spot.Resource}|{spot.Limit}|{now.ToUnixTimeSeconds() / 300}|{loads}", words, unit)
        {
            Now = measured.Count > 0 ? now.ToUnixTimeMilliseconds() : null,
            Series = series,
            Limits = [new ChartLimit(spot.Limit, $"{spot.LimitName} {spot.Text(spot.Limit)}", "warn")],
        };
    }

    private static ChartSeries Series(string name, string colour, string kind, List<(DateTimeOffset Start, double Load)> points) => new(
        name, colour, kind, ChartModels.Millis([.. points.Select(p => p.Start)]),
        [.. points.Select(p => ChartModels.Known(p.Load))], 2)
    { Step = "end" };
}
