namespace ShardConsole.ControlPlane.Core.Forecasting.Cycles;

/// <summary>Tells a cycle from the daily and weekly seasons, whose shapes also correlate at 8, 16 or 48 hours.</summary>
/// <param name="band">With the seasons still in it.</param>
internal sealed class SeasonFilter(BandPass band, int day)
{
    /// <summary>Share of the season's correlation that a period dividing it must reach. With less it is only a harmonic.</summary>
    private const double HarmonicShare = 0.85;

    private BandPass? withoutDay;
    private BandPass? withoutWeek;

    /// <summary>Whether the seasons explain a candidate.</summary>
    public bool Explains(PeriodCandidate candidate)
    {
        var (period, span) = (candidate.Period, band.Length - candidate.Start);
        if (Cycle.IsSame(period, day) || period > CycleFinder.MaxDays * day)
        {
            return true;
        }

        // A short run of repetitions that also came at this time yesterday is part of the day's shape.
        var pairs = span - (int)period;
        var own = band.Resemblance(period, pairs);
        if (span < day)
        {
            return band.Correlation(day, pairs) > 0.5 * own;
        }

        var season = period < day ? day : 7 * day;
        var parts = Math.Round(season / period);
        if (parts >= 2 && Math.Abs(season - (parts * period)) <= Math.Max(1, 0.1 * period) && band.Length >= 1.25 * season)
        {
            var isHarmonic = own < HarmonicShare * band.Correlation(season, pairs);
            if (!isHarmonic || period > day)
            {
                return isHarmonic;
            }
        }

        // Any other cycle survives the differences from yesterday and from last week.
        return Vanishes(ref withoutDay, day, period, pairs, own)
            || (period > day / 8 && Vanishes(ref withoutWeek, 7 * day, period, pairs, own));
    }

    private bool Vanishes(ref BandPass? differenced, int season, double period, int pairs, double own)
    {
        pairs = Math.Min(pairs, band.Length - season - (int)period);
        if (pairs < Math.Max(period, day / 4.0))
        {
            return false;
        }

        differenced ??= band.Differenced(season);
        var significant = Math.Clamp(4 * Math.Sqrt((double)band.Scale / pairs), 0.12, 0.6);
        return differenced.Resemblance(period, pairs) < Math.Max(significant, 0.4 * own);
    }
}
