namespace ShardConsole.ControlPlane.Core.Forecasting.Cycles;

/// <summary>Turns a peak of the autocorrelation into a candidate: its fundamental period, to a fraction of a step, and its start.</summary>
internal static class PeakAnalysis
{
    /// <summary>Most periods that one peak may be a multiple of.</summary>
    private const int MaxMultiple = 48;

    /// <summary>Share of the peak's correlation that a shorter period must reach to replace it.</summary>
    private const double FundamentalShare = 0.75;

    /// <summary>The candidate; null where the peak is only a slow trend.</summary>
    /// <param name="pairs">Length of the window in which the peak was seen.</param>
    public static PeriodCandidate? Candidate(BandPass band, int lag, int pairs, double score)
    {
        if (Fundamental(band, lag, pairs) is not { } rough)
        {
            return null;
        }

        var period = Refine(band, rough, pairs + lag);
        if (period < 2 || period * PeriodScan.MinRepetitions > band.Length + 1)
        {
            return null;
        }

        return new PeriodCandidate(period, Start(band, period, pairs), band.Scale, score);
    }

    // The shortest whole fraction of the lag whose multiples correlate about as well.
    private static double? Fundamental(BandPass band, int lag, int pairs)
    {
        var least = FundamentalShare * band.Correlation(lag, pairs);
        for (var parts = Math.Min(MaxMultiple, lag / (2 * band.Scale)); parts >= 1; parts--)
        {
            var period = (double)lag / parts;
            if ((period >= 3 || period == 2)
                && Enumerable.Range(1, Math.Min(parts, 4)).All(k => band.Resemblance(k * period, pairs) >= least)
                && band.Correlation((int)Math.Round(period / 2), pairs) < least)
            {
                return period;
            }
        }

        return null;
    }

    // The peak at k periods locates the period k times as precisely.
    private static double Refine(BandPass band, double period, int span)
    {
        var (stride, first) = (Math.Max(1, band.Scale / 4), 0.0);
        var pairs = (int)Math.Min(span, 48 * period);
        for (var k = 1; k == 1 || (k <= 16 && k * period <= 0.6 * span); k *= 2)
        {
            var centre = (int)Math.Round(k * period);
            var reach = band.Scale == 1 ? (period < 3 ? 0 : 1) : 3;
            var (best, lag) = Enumerable.Range(-reach, (2 * reach) + 1)
                .Select(step => centre + (step * stride)).Max(l => (band.Correlation(l, pairs), l));
            first = k == 1 ? best : first;
            if (best <= 0 || best < 0.4 * first)
            {
                break;
            }

            var (before, after) = (band.Correlation(lag - stride, pairs), band.Correlation(lag + stride, pairs));
            var bend = (2 * best) - before - after;
            period = (lag + (bend > 0 ? stride * Math.Clamp((after - before) / (2 * bend), -0.5, 0.5) : 0)) / k;
        }

        return Math.Abs(period - 2) < 0.1 ? 2 : period;
    }

    // Walks back one repetition at a time, and ends where the cumulative resemblance peaks (CUSUM).
    private static int Start(BandPass band, double period, int pairs)
    {
        var (shorter, longer) = ((int)period, (int)Math.Ceiling(period));
        var lag = band.Correlation(shorter, pairs) >= band.Correlation(longer, pairs) ? shorter : longer;
        var from = Math.Max(lag, band.Length - pairs);
        var usual = Math.Abs(band.Products(lag, from, band.Length)) * period / (band.Length - from);
        var (sum, best, repetitions) = (0.0, 0.0, PeriodScan.MinRepetitions);
        for (var k = 1; Edge(k) >= lag; k++)
        {
            sum += Math.Clamp(band.Products(lag, Edge(k), Edge(k - 1)), -4 * usual, 4 * usual) - (0.25 * usual);
            (best, repetitions) = sum > best ? (sum, Math.Max(repetitions, k + 1)) : (best, repetitions);
        }

        return Edge(repetitions + 1) <= 0 ? 0 : Edge(repetitions);

        int Edge(int k) => band.Length - (int)Math.Ceiling(k * period);
    }
}
