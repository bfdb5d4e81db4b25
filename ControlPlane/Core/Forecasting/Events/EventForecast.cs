using ShardConsole.ControlPlane.Core.Forecasting.Days;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Events;

/// <summary>The forecast of one series with a calendar: learnt from its quiet load, its events put on top.</summary>
internal static class EventForecast
{
    /// <summary>Fits and forecasts.</summary>
    /// <param name="state">Values pushed, nothing learnt. It is left as it is.</param>
    /// <param name="last">When the newest value's step begins.</param>
    /// <param name="step">Length of a step.</param>
    /// <param name="zone">Whose clock makes the seasons; null: UTC.</param>
    public static void Fill(StreamCore core, SeriesState state, DateTimeOffset last, TimeSpan step, IReadOnlyList<CalendarEvent> events, ForecastPath path, TimeZoneInfo? zone = null)
    {
        var values = new float[state.Length];
        for (var i = 0; i < values.Length; i++)
        {
            values[i] = float.IsNegative(state.Values[i]) ? float.NaN : state.Values[i];
        }

        var first = last - (step * (values.Length - 1));
        foreach (var span in events.Where(e => e.IsBreak).SelectMany(e => e.Occurrences(first, last + step)))
        {
            var (from, to) = EventAdjustment.Steps(span, first, step, values.Length);
            values.AsSpan(from..to).Fill(float.NaN);
        }

        CalendarEvent[] effective = [.. events.Where(e => e.Rule.Mark != HistoryMark.Keep)];
        var adjustment = EventAdjustment.Of(values, first, step, state.Cadence.Day, effective);
        var quiet = new SeriesState(state.Cadence);
        foreach (var value in adjustment.Quiet)
        {
            SeriesIntake.Push(quiet, value);
        }

        // A history that is nothing but event says nothing of the quiet load.
        var learnt = quiet.Length > 0 ? quiet : state;
        core.Kept = StepRange.KeptBy(events, new LocalBuckets(zone ?? TimeZoneInfo.Utc, step));
        LocalForecast.Fill(core, learnt, last, step, zone ?? TimeZoneInfo.Utc, path);
        core.Kept = [];
        for (var h = 1; h <= path.Horizon; h++)
        {
            path.Multiply(h, adjustment.FactorOf(last + (step * h), step));
        }
    }
}
