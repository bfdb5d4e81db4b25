namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>
/// The load to come of a segment that no forecast speaks for: its recent peak with its trend. The peak is the largest median of three buckets in a row over the last half hour, so that one
/// noisy bucket makes none. The trend counts only where three quarters of all pairs of buckets agree on it, at the slope that they agree on at least; it fades (half an hour's worth of it is all
/// that comes), and the load neither doubles nor halves by it. It is never below what is measured now.
/// </summary>
/// <param name="Now">What is measured now, mcore; NaN unknown.</param>
/// <param name="Peak">Recent peak, mcore; NaN unknown.</param>
/// <param name="Slope">Trend, mcore a minute.</param>
internal readonly record struct ReactiveEstimate(float Now, double Peak, double Slope)
{
    /// <summary>Buckets that the peak is looked for in.</summary>
    private const int PeakBuckets = 6;

    /// <summary>Minutes of the trend that are still to come, however far ahead.</summary>
    private const double FadeMinutes = 30;

    /// <summary>Largest factor, and one over the smallest, that the trend changes a load by.</summary>
    private const double MostFactor = 2;

    /// <summary>Whether anything was measured.</summary>
    public bool IsKnown => Now >= 0 || Peak >= 0;

    /// <summary>The estimate of a segment.</summary>
    /// <param name="now">What is measured now, mcore; NaN unknown.</param>
    /// <param name="recent">Its last buckets, oldest first; NaN is a gap. With fewer than three known ones only <paramref name="now"/> counts.</param>
    /// <param name="bucketMinutes">Length of one.</param>
    public static ReactiveEstimate Of(float now, ReadOnlySpan<float> recent, double bucketMinutes)
    {
        var known = new List<(int At, double Load)>(recent.Length);
        for (var i = 0; i < recent.Length; i++)
        {
            if (recent[i] >= 0)
            {
                known.Add((i, recent[i]));
            }
        }

        return known.Count < 3 ? new ReactiveEstimate(now, now, 0) : new ReactiveEstimate(now, PeakOf(known), SlopeOf(known) / bucketMinutes);
    }

    /// <summary>The load so far ahead, mcore; 0 where nothing is known.</summary>
    public float At(TimeSpan ahead)
    {
        if (double.IsNaN(Peak))
        {
            return Now >= 0 ? Now : 0;
        }

        var trend = Slope * FadeMinutes * (1 - Math.Exp(-Math.Max(0, ahead.TotalMinutes) / FadeMinutes));
        var load = Math.Clamp(Peak + trend, Peak / MostFactor, Peak * MostFactor);
        return (float)(Now > load ? Now : load);
    }

    /// <summary>The largest load from now until so far ahead, mcore.</summary>
    public float Within(TimeSpan ahead) => Math.Max(At(TimeSpan.Zero), At(ahead));

    private static double PeakOf(List<(int At, double Load)> known)
    {
        double peak = 0;
        for (var i = Math.Max(2, known.Count - PeakBuckets + 2); i < known.Count; i++)
        {
            double a = known[i - 2].Load, b = known[i - 1].Load, c = known[i].Load;
            peak = Math.Max(peak, Math.Max(Math.Min(a, b), Math.Min(Math.Max(a, b), c)));
        }

        return peak;
    }

    // The quartile of all pairs' slopes that is nearer to 0; 0 where the quartiles have different signs. A single bucket is in too few pairs to change the sign.
    private static double SlopeOf(List<(int At, double Load)> known)
    {
        var slopes = new List<double>(known.Count * (known.Count - 1) / 2);
        for (var j = 1; j < known.Count; j++)
        {
            for (var i = 0; i < j; i++)
            {
                slopes.Add((known[j].Load - known[i].Load) / (known[j].At - known[i].At));
            }
        }

        slopes.Sort();
        double low = slopes[slopes.Count / 4], high = slopes[slopes.Count - 1 - (slopes.Count / 4)];
        return low > 0 ? low : high < 0 ? high : 0;
    }
}
