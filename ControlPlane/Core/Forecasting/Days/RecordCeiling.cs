using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>
/// Limits a forecast to the highest load that its series has had, plus what a rise explains. The models scale a series' peaks with its
/// level, so a small load on an idle tenant, or the end of an outage, would otherwise multiply them.
/// </summary>
internal static class RecordCeiling
{
    /// <summary>An upper bound may exceed the ceiling by its noise.</summary>
    private const double Margin = 1.1;

    /// <summary>The first day has not shown the daily peak yet.</summary>
    private const double FirstDayMargin = 2;

    /// <summary>Below this share of the record, a load is a floor, which says nothing about the peaks on it.</summary>
    private const double FairShare = 0.125;

    /// <summary>A trend has raised the peak of this many periods in a row.</summary>
    private const int Periods = 3;

    public static void Apply(SeriesState state, ForecastPath path)
    {
        var (day, hour) = (state.Cadence.Day, Math.Max(1, state.Cadence.Day / 24));
        var record = (state.Length < day ? FirstDayMargin * state.Largest : state.Largest) + Rise(state, hour);
        var (hourly, daily, weekly) = (Trend.Of(state, hour), Trend.Of(state, day), Trend.Of(state, 7 * day));
        for (var step = 1; step <= path.Horizon; step++)
        {
            Limit(path, step, record + Math.Max(hourly.At(step), Math.Max(daily.At(step), weekly.At(step))));
        }
    }

    private static void Limit(ForecastPath path, int step, double ceiling)
    {
        var (i, bound) = (step - 1, Margin * ceiling);
        if (path.Mean[i] + path.Reserve[i] is var planned && planned > ceiling)
        {
            path.Multiply(step, ceiling / planned);
        }

        path.Point[i] = Math.Min(path.Point[i], ceiling);
        path.Sd[i] = Math.Min(path.Sd[i], (bound - Math.Min(planned, ceiling)) / ForecastPath.NormalScores[^2]);
        for (var q = ForecastPath.Levels.Length - 1; q >= 0 && path.Quantile(step, q) > bound; q--)
        {
            path.Set(step, q, bound);
        }
    }

    // How far the last hour lies above that hour of every day in the last week. The next peak may be as much higher, or higher in
    // proportion if that hour usually has a fair part of the record.
    private static double Rise(SeriesState state, int hour)
    {
        var before = 0f;
        for (var back = 1; back <= 7; back++)
        {
            before = Math.Max(before, Highest(state, state.Length - (back * state.Cadence.Day), hour));
        }

        var excess = before > 0 ? Math.Max(0, Highest(state, state.Length, hour) - before) : 0;
        var lastHour = state.Values[Math.Max(0, state.Length - hour)..state.Length];
        var held = Ranks.Select(lastHour, lastHour.Length / 2);
        return before <= FairShare * state.Largest ? excess : Math.Max(excess, state.Largest * Math.Min(1, (Margin * held / before) - 1));
    }

    // A gap is stored as a negative value, so it counts as no load.
    private static float Highest(SeriesState state, int end, int steps) =>
        VectorOps.Max(state.Values.AsSpan(Math.Max(0, end - steps)..Math.Max(0, end)));

    /// <param name="Rise">The least rise from one period's peak to the next.</param>
    private readonly record struct Trend(int Period, double Rise)
    {
        public static Trend Of(SeriesState state, int period)
        {
            var rise = state.Length > Periods * period ? double.MaxValue : 0;
            for (var end = state.Length; end > state.Length - (Periods * period) && rise > 0; end -= period)
            {
                rise = Math.Min(rise, Highest(state, end, period) - Highest(state, end - period, period));
            }

            return new(period, Math.Max(0, rise));
        }

        /// <summary>What it may add by a step: it may double its pace, and last as long again.</summary>
        public double At(int step) => 2 * Rise * Math.Min(Periods, Math.Ceiling((double)step / Period));
    }
}
