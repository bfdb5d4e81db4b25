using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Controls;

/// <summary>Makes charts from the API's series.</summary>
internal static class ChartModels
{
    /// <summary>Measured load, then the forecast's median in its bands: 90, 80 and 50 %, or 80 % alone where no more is known.</summary>
    /// <param name="scale">What the values are divided by: 1000 shows mcore as cores.</param>
    public static ChartModel Fan(LoadSeries series, DateTimeOffset now, string key, string words, string unit, double scale)
    {
        IReadOnlyList<double?> Scaled(IReadOnlyList<double> values) => [.. values.Select(v => Known(v / scale))];
        var ahead = Millis(series.ForecastTimes);
        return new ChartModel(key, words, unit)
        {
            Now = now.ToUnixTimeMilliseconds(),
            Bands = ahead.Count == 0 ? [] : series.Q05.Count == 0 ? [new ChartBand("80 % interval", "forecast", ahead, Scaled(series.Q10), Scaled(series.Q90))] :
            [
                new ChartBand("90 % interval", "forecast", ahead, Scaled(series.Q05), Scaled(series.Q95), 0.14),
                new ChartBand("80 % interval", "forecast", ahead, Scaled(series.Q10), Scaled(series.Q90), 0.12),
                new ChartBand("50 % interval", "forecast", ahead, Scaled(series.Q25), Scaled(series.Q75), 0.22),
            ],
            Series =
            [
                new ChartSeries("measured", "text2", "area", Millis(series.Times), Scaled(series.Measured)),
                .. ahead.Count == 0 ? Array.Empty<ChartSeries>() : [new ChartSeries("forecast", "forecast", "line", ahead, Scaled(series.Q50), 2) { Step = "end" }],
            ],
        };
    }

    /// <summary>Cuts the forecast to twice the measured time while that is under three hours, so that the measurements can be seen.</summary>
    public static LoadSeries WithShortForecast(LoadSeries series, DateTimeOffset now)
    {
        if (series.Times is not [var first, ..] || now - first >= TimeSpan.FromHours(3))
        {
            return series;
        }

        var steps = Math.Max(2, series.ForecastTimes.Count(at => at <= now + (2 * (now - first))));
        IReadOnlyList<T> Cut<T>(IReadOnlyList<T> values) => [.. values.Take(steps)];
        return series with
        {
            ForecastTimes = Cut(series.ForecastTimes), Q05 = Cut(series.Q05), Q10 = Cut(series.Q10), Q25 = Cut(series.Q25),
            Q50 = Cut(series.Q50), Q75 = Cut(series.Q75), Q90 = Cut(series.Q90), Q95 = Cut(series.Q95),
        };
    }

    /// <summary>A mark where the first predicted overload begins; empty without one.</summary>
    public static IReadOnlyList<ChartMark> FirstOverload(HotSpots heat) =>
        [.. heat.Hot.Where(spot => !spot.IsOverNow).Take(1)
            .Select(spot => new ChartMark(spot.ExceedsAt!.Value.ToUnixTimeMilliseconds(), $"{spot.Name} over its limit", "warn"))];

    /// <summary>Unix milliseconds.</summary>
    public static IReadOnlyList<long> Millis(IReadOnlyList<DateTimeOffset> times) => [.. times.Select(t => t.ToUnixTimeMilliseconds())];

    /// <summary>The value, null where it is not a number: JSON has no NaN.</summary>
    public static double? Known(double value) => double.IsFinite(value) ? value : null;
}
