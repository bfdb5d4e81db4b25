namespace ShardConsole.ControlPlane.Core.Forecasting.Streaming;

/// <summary>
/// Finds bursts that came once and lasted for hours: values at least twice as high as at the same time of any day of the week before or after, in a series that has come back from them since.
/// Like <see cref="SinglePeaks"/> they are followed while they last, but are no reason to expect them again. Reused from series to series; holds nothing between two calls.
/// </summary>
internal sealed class SingleBursts
{
    /// <summary>Times the highest of the other days that a burst is at least.</summary>
    private const float LeastFactor = 2;

    /// <summary>Times that from which on a series has not come back yet.</summary>
    private const float StillOn = 1.25f;

    /// <summary>Share of the time that may be such bursts. What is more frequent is the series' nature.</summary>
    private const double Rare = 0.06;

    /// <summary>Days before, and days after.</summary>
    private const int OtherDays = 7;

    private int[] found = [];

    /// <summary>Cuts them in <paramref name="usual"/> down to the median of that time of the other days.</summary>
    public void Cut(Cadence cadence, ReadOnlySpan<float> values, Span<float> usual)
    {
        var (n, d) = (values.Length, cadence.Day);
        if (n < (OtherDays + 1) * d || d < 24)
        {
            return;
        }

        var most = (int)(Rare * n);
        if (found.Length <= most)
        {
            found = new int[most + 1];
        }

        var small = (float)(0.1 * VectorOps.Sum(values) / n);
        var (count, end) = (0, Back(values, d, small));
        for (var i = 0; i < end; i++)
        {
            // Nearly always one neighbouring day is enough to tell.
            var value = values[i] + small;
            if ((i >= d && value < LeastFactor * (values[i - d] + small)) || (i + d < n && value < LeastFactor * (values[i + d] + small)) || value < LeastFactor * (Highest(values, i, d) + small))
            {
                continue;
            }

            if (count == most)
            {
                return;
            }

            found[count++] = i;
        }

        Span<float> others = stackalloc float[2 * OtherDays];
        foreach (var i in found.AsSpan(0, count))
        {
            var known = 0;
            for (var at = Math.Max(i % d, i - (OtherDays * d)); at < Math.Min(n, i + (OtherDays * d) + 1); at += d)
            {
                if (at != i)
                {
                    others[known++] = values[at];
                }
            }

            others[..known].Sort();
            usual[i] = Math.Min(usual[i], others[known / 2]);
        }
    }

    // Where the newest hour begins throughout which the series was as on other days: what came before it is over.
    private static int Back(ReadOnlySpan<float> values, int d, float small)
    {
        var (quiet, hour) = (0, Math.Max(2, d / 24));
        for (var i = values.Length - 1; i >= 0; i--)
        {
            quiet = values[i] + small < StillOn * (Highest(values, i, d) + small) ? quiet + 1 : 0;
            if (quiet == hour)
            {
                return i;
            }
        }

        return 0;
    }

    // At that time of the other days, give or take a quarter of an hour.
    private static float Highest(ReadOnlySpan<float> values, int i, int d)
    {
        var (highest, slack) = (0f, d / 96);
        for (var day = -OtherDays; day <= OtherDays; day++)
        {
            for (var k = Math.Max(0, i + (day * d) - slack); day != 0 && k <= Math.Min(values.Length - 1, i + (day * d) + slack); k++)
            {
                highest = float.MaxNative(highest, values[k]);
            }
        }

        return highest;
    }
}
