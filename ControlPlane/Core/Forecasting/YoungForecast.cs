using MathNet.Numerics.Statistics;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>
/// Limits the forecast of a series with less than a day of history and no cycle to what its values support. Its models have never been
/// scored at the far horizons, where they extrapolate noise into peaks.
/// </summary>
internal static class YoungForecast
{
    /// <summary>The forecast changes for a third as long as the history lasts, and for an hour at most. It is flat from then on.</summary>
    private const int HistoryPerStep = 3;

    /// <summary>The newest steps, which give the level and the trend.</summary>
    private const int RecentSteps = 6;

    /// <summary>The standard deviation of a normal variable over its median absolute deviation.</summary>
    private const double DeviationsPerMedian = 1.4826;

    /// <summary>The standard deviation, as a share of the level, until there are enough steps to measure it.</summary>
    private const double AssumedNoise = 0.05;

    public static void Limit(SeriesState state, ForecastPath path)
    {
        if (state.Length >= state.Cadence.Day || path.Cycles.Count > 0)
        {
            return;
        }

        // Medians, so that a single step, such as the start of the traffic, counts neither as trend nor as noise.
        double[] values = [.. state.Values.Take(state.Length).Select(value => (double)Math.Abs(value))];
        double[] changes = [.. values.Skip(1).Zip(values, (next, value) => next - value)];
        var isKnown = changes.Length >= HistoryPerStep;
        var highest = values.TakeLast(RecentSteps).Max();
        var noise = isKnown ? DeviationsPerMedian * changes.Select(Math.Abs).Median() : AssumedNoise * highest;

        // A burst that has ended is no level, and its steps are no trend.
        var level = Math.Min(highest, Math.Max(values[^1], values.Median()) + (2 * noise));
        var rise = isKnown && level == highest ? Math.Max(0, changes.TakeLast(RecentSteps).Median()) : 0;
        var supported = Math.Clamp(state.Length / HistoryPerStep, 1, ForecastSteps.Fine);

        for (var step = path.Horizon; step >= 1; step--)
        {
            var source = Math.Min(step, supported);
            var mean = Math.Min(path.Mean[source - 1], level + (rise * source));
            var deviation = Math.Min(path.Sd[source - 1], noise);
            (path.Point[step - 1], path.Mean[step - 1], path.Sd[step - 1]) = (mean, mean, deviation);
            for (var q = 0; q < ForecastPath.Levels.Length; q++)
            {
                path.Set(step, q, Math.Max(0, mean + (ForecastPath.NormalScores[q] * deviation)));
            }
        }
    }
}
