using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>
/// Limits a forecast to the series' record after hours without load or measurement. Such a gap can distort the levels, and the return of
/// the usual load would then pass for a rise that scales every peak.
/// </summary>
internal static class GapCeiling
{
    /// <summary>The upper bound may exceed the record by its noise.</summary>
    private const double Margin = 1.1;

    public static void Apply(SeriesState state, ForecastPath path)
    {
        var (day, hour) = (state.Cadence.Day, state.Cadence.Day / 24);

        // A gap is stored as a negative value.
        float Highest(int end, int steps) => VectorOps.Max(state.Values.AsSpan(Math.Max(0, end - steps)..Math.Max(0, end)));
        var hasGap = false;
        for (var end = state.Length; end > Math.Max(2 * hour, state.Length - (3 * day)); end -= hour)
        {
            hasGap |= Highest(end, 2 * hour) == 0;
        }

        if (!hasGap)
        {
            return;
        }

        // A rise is real if no day of the last week had as much at this time.
        var before = Enumerable.Range(1, 7).Max(back => Highest(state.Length - (back * day), hour));
        var ceiling = state.Largest * (before > 0 ? Math.Max(1, Highest(state.Length, hour) / before) : 1);
        for (var step = 1; step <= path.Horizon; step++)
        {
            var planned = path.Mean[step - 1] + path.Reserve[step - 1];
            path.Multiply(step, Math.Min(1, ceiling / planned));
            var room = (Margin * ceiling) - Math.Min(planned, ceiling);
            path.Sd[step - 1] = Math.Min(path.Sd[step - 1], room / ForecastPath.NormalScores[^2]);
            for (var q = 0; q < ForecastPath.Levels.Length; q++)
            {
                path.Set(step, q, Math.Min(path.Quantile(step, q), Margin * ceiling));
            }
        }
    }
}
