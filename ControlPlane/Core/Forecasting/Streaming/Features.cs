namespace ShardConsole.ControlPlane.Core.Forecasting.Streaming;

/// <summary>The 14 features of the regressions, all relative to the mean of the last day. None of them looks beyond its origin.</summary>
internal static class Features
{
    /// <summary>Number of features.</summary>
    public const int Count = 14;

    /// <summary>Fills those that do not depend on the horizon: newest values, smoothed levels, profiles of the moment itself, drift, constant.</summary>
    public static void FillOrigin(Scale scale, Cadence cadence, int t, Span<float> x)
    {
        var (z, m) = (scale.Z, scale.DayMean[t]);
        var d = cadence.Day;
        x[0] = z[t] - m;
        x[1] = t >= 1 ? z[t - 1] - m : 0;
        x[2] = t >= 2 ? z[t - 2] - m : 0;
        x[3] = scale.Fast[t] - m;
        x[4] = scale.Slow[t] - m;
        x[6] = scale.DayProfile(t - d, m) - m;
        x[8] = scale.RawDayProfile(t - d, m) - m;
        x[11] = scale.WeekProfile(t - cadence.Week, m) - m;
        x[12] = t >= 2 * d ? m - scale.DayMean[t - d] : 0;
        x[13] = 1;
    }

    /// <summary>Fills those that depend on the horizon: profiles of day and week at the target.</summary>
    public static void FillTarget(Scale scale, Cadence cadence, int t, int h, Span<float> x)
    {
        var m = scale.DayMean[t];
        var (td, tw) = (t - Lag(cadence, h, cadence.Day), t - Lag(cadence, h, cadence.Week));
        x[5] = scale.DayProfile(td, m) - m;
        x[7] = scale.RawDayProfile(td, m) - m;
        x[9] = (td >= 0 ? scale.Smooth[td] : m) - m;
        x[10] = scale.WeekProfile(tw, m) - m;
    }

    /// <summary>Fills a block with all features and the target, for consecutive origins from <paramref name="t"/>.</summary>
    public static void Fill(Scale scale, Cadence cadence, int t, int h, RowBlock block)
    {
        var (d, w) = (cadence.Day, cadence.Week);
        var (day, week) = (Lag(cadence, h, d), Lag(cadence, h, w));
        ReadOnlySpan<(float[] Values, int Lag)> sources =
        [
            (scale.Z, 0), (scale.Z, 1), (scale.Z, 2), (scale.Fast, 0), (scale.Slow, 0), (scale.Days, day), (scale.Days, d),
            (scale.RawDays, day), (scale.RawDays, d), (scale.Smooth, day), (scale.Weeks, week), (scale.Weeks, w),
        ];
        for (var f = 0; f < sources.Length; f++)
        {
            Difference(sources[f].Values, sources[f].Lag, scale.DayMean, 0, t, sources[f].Lag, block.Column(f));
        }

        Difference(scale.DayMean, 0, scale.DayMean, d, t, 2 * d, block.Column(12));
        block.Column(13).Fill(1);
        Difference(scale.Z, -h, scale.DayMean, 0, t, 0, block.Target);
    }

    /// <summary>Mean of values[i], values[i - stride], …, at most <paramref name="count"/> of them; 0 where there is none.</summary>
    public static double Mean(float[] values, int i, int stride, int count)
    {
        double sum = 0;
        var n = 0;
        for (; n < count && i >= 0; n++, i -= stride)
        {
            sum += values[i];
        }

        return n == 0 ? 0 : sum / n;
    }

    // The distance from an origin back to the target's slot in the newest season whose smoothed value is complete.
    private static int Lag(Cadence cadence, int h, int season) =>
        Math.Max((h <= season ? season : (h + season - 1) / season * season) - h, cadence.SmoothHalf);

    // Origins before the first get 0.
    private static void Difference(float[] left, int leftLag, float[] right, int rightLag, int t, int first, Span<float> column)
    {
        var missing = Math.Clamp(first - t, 0, column.Length);
        column[..missing].Clear();
        if (missing < column.Length)
        {
            VectorOps.Subtract(left.AsSpan(t + missing - leftLag), right.AsSpan(t + missing - rightLag), column[missing..]);
        }
    }
}
