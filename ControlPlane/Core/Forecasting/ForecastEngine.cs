using ShardConsole.ControlPlane.Core.Forecasting.Quality;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;
using ShardConsole.Shared.Cluster;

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
        var segments = fleet.Forecast(cancellation);
        var starts = ForecastSteps.Starts(fleet.End);
        var spans = ForecastSteps.Spans();
        Announce(events, segments, starts, spans);
        var sd = Columns(segments, s => s.Sd);
        var (correlations, upper) = (new float[SegmentForecast.Groups][], new double[SegmentForecast.Groups]);
        for (var g = 0; g < correlations.Length; g++)
        {
            float[]?[] errors = [.. segments.Select(s => s.Errors[g])];
            correlations[g] = SharedError.Correlations(errors);
            upper[g] = UpperSpread.Of(errors, correlations[g]);
        }

        float[][] Level(int q) => Columns(segments, s => s.Quantiles[q]);
        var frame = new ForecastFrame(
            fleet.End, metric, starts, spans, Columns(segments, s => s.Mean), Level(1), Level(3), Level(5), [.. segments.Select(s => s.Model)], [.. segments.Select(s => (float)s.Judged[0].Ratio)])
        {
            Q05 = Level(0), Q25 = Level(2), Q75 = Level(4), Q95 = Level(6),
        };
        return new ForecastResult(
            frame, new ForecastRisk(sd, [SharedLoadings(correlations, sd)]) { Upper = [.. Enumerable.Range(0, sd.Length).Select(k => upper[SegmentForecast.GroupOf(k)])] }, new ForecastSkill(JudgedErrors.Skill(segments.Select(s => s.Judged[0])), JudgedErrors.Skill(segments.Select(s => s.Judged[1]))),
            [.. segments.Select(s => s.Coverage)], fleet.HistoryDays)
        {
            Path = [.. Enumerable.Range(0, ForecastSteps.BucketsPerDay).Select(b => Array.ConvertAll(segments, s => s.Path[b]))],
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
        };
    }

    private static void Announce(IReadOnlyList<AnnouncedEvent> events, SegmentForecast[] segments, DateTimeOffset[] starts, TimeSpan[] spans)
    {
        foreach (var announced in events)
        {
            IEnumerable<SegmentId> touched = announced.Segments ?? [.. Enumerable.Range(0, segments.Length).Select(s => new SegmentId((ushort)s))];
            var factors = Enumerable.Range(0, ForecastSteps.BucketsPerDay)
                .Select(bucket => (float)announced.FactorOf(starts[0] + (bucket * ForecastInput.Bucket), ForecastInput.Bucket)).ToArray();
            foreach (var segment in touched.Where(s => s.Value < segments.Length))
            {
                segments[segment.Value].MultiplyPath(factors);
                for (var k = 0; k < starts.Length; k++)
                {
                    segments[segment.Value].Multiply(k, announced.FactorOf(starts[k], spans[k]));
                }
            }
        }
    }

    private static float[][] Columns(SegmentForecast[] segments, Func<SegmentForecast, double[]> values)
    {
        var columns = new float[ForecastSteps.Count][];
        for (var k = 0; k < columns.Length; k++)
        {
            columns[k] = new float[segments.Length];
            for (var s = 0; s < segments.Length; s++)
            {
                columns[k][s] = (float)values(segments[s])[k];
            }
        }

        return columns;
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
