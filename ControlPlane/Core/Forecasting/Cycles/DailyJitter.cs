namespace ShardConsole.ControlPlane.Core.Forecasting.Cycles;

/// <summary>A daily peak whose start varies can look like a cycle of a few days, if its starts happen to repeat.</summary>
internal static class DailyJitter
{
    /// <summary>The share of its gain that a real cycle keeps against the previous day.</summary>
    private const double MinShare = 0.1;

    /// <summary>Whether the period is a whole number of days, and the previous day does as well if it may be half an hour off.</summary>
    /// <param name="saved">The squared error that the cycle saves.</param>
    public static bool Explains(ReadOnlySpan<float> values, int day, double period, double saved)
    {
        var (lag, slack) = ((int)Math.Round(period), day / 48);
        return slack > 0 && lag > day + slack && Math.Abs(Math.IEEERemainder(period, day)) <= slack
            && Unexplained(values, lag, day, slack) - Unexplained(values, lag, lag, slack) < MinShare * saved;
    }

    // The squared excess of the values over the highest one around the same time a lag earlier.
    private static double Unexplained(ReadOnlySpan<float> values, int from, int lag, int slack)
    {
        double sum = 0;
        for (var i = from + slack; i < values.Length; i++)
        {
            var excess = values[i];
            foreach (var earlier in values.Slice(i - lag - slack, (2 * slack) + 1))
            {
                excess = Math.Min(excess, Math.Max(0, values[i] - earlier));
            }

            sum += (double)excess * excess;
        }

        return sum;
    }
}
