using ShardConsole.ControlPlane.Core.Forecasting.Quality;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>Forecasts all segments of a metric. Deterministic: the same input gives the same result.</summary>
internal static class ForecastEngine
{
    /// <summary>The forecast of the next day, from a whole history.</summary>
    public static ForecastResult Run(ForecastInput input) =>
        Run(FleetForecaster.Fit(input, new StreamOptions(), CancellationToken.None), input.Metric, input.Events, CancellationToken.None);

    /// <summary>The forecast of the next day, from what was learnt.</summary>
    public static ForecastResult Run(FleetForecaster fleet, LoadMetric metric, IReadOnlyList<AnnouncedEvent> events, CancellationToken cancellation)
    {
        var starts = ForecastSteps.Starts(fleet.End);
        var spans = ForecastSteps.Spans();
        var (all, announce) = (new ForecastColumns(fleet.SegmentCount), Announcer(events, starts, spans));
        fleet.Forecast(
            (segment, forecast) =>
            {
                announce(segment, forecast);
                all.Set(segment, forecast);
            },
            cancellation);
        var correlations = Array.ConvertAll(all.Errors, SharedError.Correlations);
        double[] upper = [.. all.Errors.Zip(correlations, UpperSpread.Of)];
        var (sd, levels) = (all.Sd, all.Quantiles);
        var frame = new ForecastFrame(
            fleet.End, metric, starts, spans, all.Mean, levels[1], levels[3], levels[5], all.Models, [.. all.Judged[0].Select(j => (float)j.Ratio)])
        {
            Q05 = levels[0], Q25 = levels[2], Q75 = levels[4], Q95 = levels[6],
        };
        return new ForecastResult(
            frame, new ForecastRisk(sd, [SharedLoadings(correlations, sd)]) { Upper = [.. Enumerable.Range(0, sd.Length).Select(k => upper[SegmentForecast.GroupOf(k)])] },
            new ForecastSkill(JudgedErrors.Skill(all.Judged[0]), JudgedErrors.Skill(all.Judged[1])), all.Coverage, fleet.HistoryDays)
        {
            Path = all.Path,
            MeanPath = all.MeanPath,
            Usual = all.Usual,
        };
    }

    /// <summary>
    /// The forecast of another metric from that of a metric that drives it, by the ratio of the two over the last day of their histories
    /// (per segment; drawn to the fleet's ratio where a segment has hardly any load). Costs next to nothing.
    /// </summary>
    /// <param name="driver">The forecast of the driving metric (Cpu).</param>
    /// <param name="driverHistory">Its history, as in <see cref="ForecastInput"/>.</param>
    /// <param name="metric">What is derived.</param>
    /// <param name="history">Its history, of the same shape.</param>
    public static ForecastResult Derive(ForecastResult driver, float[][] driverHistory, LoadMetric metric, float[][] history)
    {
        var ratios = Ratios(driverHistory, history);
        IReadOnlyList<float[]> Scale(IReadOnlyList<float[]> columns) => new ScaledColumns(columns, ratios);
        return driver with
        {
            Frame = driver.Frame.WithAll(Scale) with { Metric = metric },
            Risk = driver.Risk with { Sd = Scale(driver.Risk.Sd), Loadings = [.. driver.Risk.Loadings.Select(Scale)] },
            IsDerived = true,
            Path = [],
            MeanPath = [],
            Usual = [],
        };
    }

    private static Action<int, SegmentForecast> Announcer(IReadOnlyList<AnnouncedEvent> events, DateTimeOffset[] starts, TimeSpan[] spans)
    {
        var effects = events.Select(announced => (
            Segments: announced.Segments?.Select(segment => (int)segment.Value).ToHashSet(),
            Steps: starts.Zip(spans, announced.FactorOf).ToArray(),
            Buckets: Enumerable.Range(0, ForecastSteps.BucketsPerDay)
                .Select(bucket => (float)announced.PeakOf(starts[0] + (bucket * ForecastInput.Bucket), ForecastInput.Bucket)).ToArray())).ToList();
        return (segment, forecast) =>
        {
            foreach (var (_, steps, buckets) in effects.Where(effect => effect.Segments?.Contains(segment) != false))
            {
                forecast.MultiplyPath(buckets);
                for (var k = 0; k < steps.Length; k++)
                {
                    forecast.Multiply(k, steps[k]);
                }
            }
        };
    }

    private static float[][] SharedLoadings(float[][] correlations, float[][] sd)
    {
        var loadings = new float[sd.Length][];
        for (var k = 0; k < sd.Length; k++)
        {
            var correlation = correlations[SegmentForecast.GroupOf(k)];
            loadings[k] = new float[correlation.Length];
            for (var s = 0; s < correlation.Length; s++)
            {
                loadings[k][s] = correlation[s] * sd[k][s];
            }
        }

        return loadings;
    }

    private static double[] Ratios(float[][] driverHistory, float[][] history)
    {
        var driven = history.Select(LastDay).ToArray();
        var drivers = driverHistory.Select(LastDay).ToArray();
        var fleet = drivers.Sum() > 0 ? driven.Sum() / drivers.Sum() : 0;

        // A hundredth of the mean segment's load is what it takes to outweigh the fleet's ratio.
        var weight = drivers.Length == 0 ? 0 : 0.01 * drivers.Sum() / drivers.Length;
        return [.. drivers.Select((d, s) => d + weight > 0 ? ((s < driven.Length ? driven[s] : 0) + (weight * fleet)) / (d + weight) : 0)];
    }

    private static double LastDay(float[] history)
    {
        double sum = 0;
        for (var i = Math.Max(0, history.Length - ForecastSteps.BucketsPerDay); i < history.Length; i++)
        {
            sum += float.IsFinite(history[i]) ? history[i] : 0;
        }

        return sum;
    }
}
