namespace ShardConsole.ControlPlane.Core.Forecasting.Cycles;

/// <summary>A period that the autocorrelation suggests.</summary>
/// <param name="Period">In steps.</param>
/// <param name="Start">Index from which the repetitions resemble each other.</param>
/// <param name="Scale">Time scale at which it was seen, in steps. The period is uncertain in proportion.</param>
/// <param name="Score">Log-likelihood ratio of the correlation, as if the values were independent and normal.</param>
internal readonly record struct PeriodCandidate(double Period, int Start, int Scale, double Score);

/// <summary>
/// Proposes periods from the peaks of the autocorrelation. It looks at several time scales, because a spike shows at a fine one and a
/// slow wave at a coarse one, and at several lengths of history, because a cycle may have begun recently.
/// </summary>
internal static class PeriodScan
{
    /// <summary>Repetitions that the history must hold.</summary>
    public const int MinRepetitions = 3;

    private const int ScaleStep = 4;
    private const double MinCorrelation = 0.12;

    /// <summary>Samples per scale, which bounds the quadratic cost. It covers the history of a segment.</summary>
    private const int MaxSamples = 8400;

    /// <summary>Peaks that are examined at each scale, and candidates that it may yield.</summary>
    private const int MaxPeaks = 8, MaxPerScale = 2;

    /// <summary>Candidates, best first. None is the day, the week or a harmonic of their shapes.</summary>
    public static List<PeriodCandidate> Run(ReadOnlySpan<float> values, ReadOnlySpan<bool> known, int day, int maxPeriod)
    {
        var (series, found) = (Compressed(values), new List<PeriodCandidate>());
        float[]? adjusted = null;
        for (var scale = 1; scale == 1 || ScaleStep * scale <= Math.Min(maxPeriod, values.Length / MinRepetitions); scale *= ScaleStep)
        {
            var band = BandPass.Of(series, known, scale);
            var seasons = new SeasonFilter(band, day);
            found.AddRange(Candidates(band, seasons, maxPeriod).Take(MaxPerScale));

            // At a coarse scale the daily season can hide a cycle.
            if (values.Length >= 2 * day && scale > 1 && BandPass.Surround * scale > day / 4)
            {
                adjusted ??= WithoutSeason(series, known, day);
                found.AddRange(Candidates(BandPass.Of(adjusted, known, scale), seasons, maxPeriod).Take(MaxPerScale));
            }
        }

        return [.. found.OrderByDescending(c => c.Score)];
    }

    private static IEnumerable<PeriodCandidate> Candidates(BandPass band, SeasonFilter seasons, int maxPeriod)
    {
        var (scale, examined) = (band.Scale, new List<double>());
        foreach (var peak in Peaks(band.Decimated(MaxSamples), scale == 1 ? 2 : ScaleStep, maxPeriod / scale).Take(MaxPeaks))
        {
            if (PeakAnalysis.Candidate(band, peak.Lag * scale, peak.Pairs * scale, peak.Score) is { } candidate
                && !examined.Exists(period => Cycle.IsSame(period, candidate.Period)))
            {
                examined.Add(candidate.Period);
                if (!seasons.Explains(candidate))
                {
                    yield return candidate;
                }
            }
        }
    }

    // Square roots, with the two largest cut off: one wild value would otherwise hold all the energy. Scaled to 0..1.
    private static float[] Compressed(ReadOnlySpan<float> values)
    {
        float first = 0, second = 0, third = 0;
        foreach (var value in values)
        {
            if (value > third)
            {
                (first, second, third) = (Math.Max(first, value), Math.Clamp(value, second, first), Math.Min(second, value));
            }
        }

        var roots = new float[values.Length];
        for (var i = 0; third > 0 && i < roots.Length; i++)
        {
            roots[i] = values[i] < third ? MathF.Sqrt(values[i] / third) : 1;
        }

        return roots;
    }

    private static float[] WithoutSeason(float[] series, ReadOnlySpan<bool> known, int day)
    {
        var season = new float[day];
        DailyShape.Fill(series, known, 0, season);
        return [.. series.Select((value, i) => value - season[i % day])];
    }

    private static IEnumerable<Peak> Peaks(BandPass band, int minLag, int maxLag)
    {
        maxLag = Math.Min(maxLag, band.Length / MinRepetitions);
        var (peaks, minScore) = (new List<Peak>(), 3 + Math.Log(Math.Max(1, maxLag)));
        Peak previous = default, current = default;
        for (var lag = minLag; lag <= maxLag + 1; lag++)
        {
            var next = lag <= maxLag ? BestWindow(band, lag) : default;
            if (current.Score >= minScore && current.Score > previous.Score && current.Score >= next.Score)
            {
                peaks.Add(current);
            }

            (previous, current) = (current, next);
        }

        return peaks.OrderByDescending(p => p.Score);
    }

    // Tries windows of 2, 3, 4, 6, 9… repetitions that end at the newest value.
    private static Peak BestWindow(BandPass band, int lag)
    {
        var (best, sum, largest) = (default(Peak), 0.0, 0.0);
        for (int to = band.Length, repetitions = 1; to > lag; repetitions += Math.Max(1, repetitions / 2))
        {
            var from = Math.Max(lag, band.Length - (repetitions * lag));
            var products = band.Products(lag, from, to);
            (sum, largest) = (sum + products, Math.Max(largest, products * lag / Math.Max(lag, to - from)));
            to = from;

            // Any two spikes lie some lag apart, so one repetition must not carry the sum.
            if (largest < 0.75 * sum && sum / band.Norm(lag, from) is >= MinCorrelation and <= 2 and var correlation)
            {
                var score = -0.5 * (band.Length - from) * Math.Log(Math.Max(0.02, 1 - (correlation * correlation)));
                best = score > best.Score ? new Peak(lag, band.Length - from, score) : best;
            }
        }

        return best;
    }

    private readonly record struct Peak(int Lag, int Pairs, double Score);
}
