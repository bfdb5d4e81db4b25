using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>Fits and forecasts one series whose days and weeks are those of a time zone, also where clocks change within it or ahead of it.</summary>
internal static class LocalForecast
{
    /// <summary>Fills a path from the newest value on.</summary>
    /// <param name="state">Values pushed. It is fitted itself where the zone makes no difference, else left as it is.</param>
    /// <param name="last">When the newest value's step begins.</param>
    /// <param name="step">Length of a step.</param>
    /// <param name="zone">Whose clock makes the seasons.</param>
    public static void Fill(StreamCore core, SeriesState state, DateTimeOffset last, TimeSpan step, TimeZoneInfo zone, ForecastPath path)
    {
        if ((zone.BaseUtcOffset == TimeSpan.Zero && !zone.SupportsDaylightSavingTime) || state.Length < 2 || step >= TimeSpan.FromDays(1))
        {
            // Step numbers tell the day of the week.
            if (step > TimeSpan.Zero && step < TimeSpan.FromDays(1))
            {
                state.First = (last.UtcTicks / step.Ticks) - state.Length + 1;
            }

            core.Fit(state);
            core.Forecast(state, path);
            return;
        }

        var buckets = new LocalBuckets(zone, step);
        var start = last - (step * (state.Length - 1));
        var laid = new SeriesState(state.Cadence) { First = buckets.NextAt(start) };
        foreach (var k in buckets.Order(start, state.Length))
        {
            SeriesIntake.Push(laid, k == LocalBuckets.Skipped || float.IsNegative(state.Values[k]) ? float.NaN : state.Values[k]);
        }

        var ahead = buckets.Ahead(last + step, path.Horizon);
        var local = new ForecastPath(Math.Max(path.Horizon, ahead.Max()));
        core.Fit(laid);
        core.Forecast(laid, local);
        path.Cycles = local.Cycles;
        for (var h = 1; h <= path.Horizon; h++)
        {
            path.Take(h, local, ahead[h - 1]);
        }
    }
}
