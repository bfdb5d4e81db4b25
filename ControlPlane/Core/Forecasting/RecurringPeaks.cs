using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>
/// Restores short peaks that come every day or every week. The ensemble weights its models by their mean error, to which a few minutes a
/// day add little, so it favours smooth models that flatten such a peak. Wherever each of the last days or weeks lay above the forecast's
/// interval, their mean is the better predictor.
/// </summary>
internal static class RecurringPeaks
{
    private const int Days = 3;
    private const int MinWeeks = 2, MaxWeeks = 3;

    /// <summary>The distance above the mean, in standard deviations, that noise does not reach several times in a row.</summary>
    private const double Deviations = 2;

    /// <summary>The same as a factor, for a series with hardly any noise.</summary>
    private const double MinFactor = 1.1;

    public static void Restore(SeriesState state, ForecastPath path)
    {
        var (day, week) = (state.Cadence.Day, state.Cadence.Week);
        var weeks = Math.Min(MaxWeeks, state.Length / week);

        // A peak of the last days has to have come a week ago too, or weekdays would predict one for the weekend.
        int[] daily = state.Length < Days * day
            ? []
            : [.. Enumerable.Range(1, Days).Select(n => n * day), .. weeks > 0 ? [week] : (int[])[]];
        int[] weekly = weeks < MinWeeks ? [] : [.. Enumerable.Range(1, weeks).Select(n => n * week)];
        Restore(state, path, daily);
        Restore(state, path, weekly);
    }

    /// <param name="lags">The distances in steps at which the peak has to have come.</param>
    private static void Restore(SeriesState state, ForecastPath path, int[] lags)
    {
        var level = lags.Length > 0 ? Level(state, lags) : 0;
        for (var step = 1; step <= Math.Min(path.Horizon, state.Cadence.Day) && level > 0; step++)
        {
            double lowest = double.MaxValue, height = 0, mean = path.Mean[step - 1];
            foreach (var lag in lags)
            {
                // A value that was filled in is negative, and so is no evidence.
                var value = level * state.Values[state.Length - 1 + step - lag];
                (lowest, height) = (Math.Min(lowest, value), height + (value / lags.Length));
            }

            if (lowest > Math.Max(MinFactor * mean, mean + (Deviations * path.Sd[step - 1])))
            {
                (path.Point[step - 1], path.Mean[step - 1]) = (path.Point[step - 1] + height - mean, height);
                for (var q = 0; q < ForecastPath.Levels.Length; q++)
                {
                    path.Set(step, q, path.Quantile(step, q) + height - mean);
                }
            }
        }
    }

    // 1, unless the last hour had less than half of its usual load: the peak of a tenant that has left does not come back.
    private static double Level(SeriesState state, int[] lags)
    {
        double LastHour(int lag) =>
            Enumerable.Range(1, Math.Max(1, state.Cadence.Day / 24))
                .Sum(back => Math.Abs(state.Values[Math.Max(0, state.Length - lag - back)]));

        var (now, usual) = (LastHour(0), lags.Min(LastHour));
        return now < usual / 2 ? now / usual : 1;
    }
}
