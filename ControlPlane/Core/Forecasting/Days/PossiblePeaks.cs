using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>
/// Raises the upper bound to peaks that some comparable days had and the mean does not: one that varies in time, paused for a holiday,
/// was seen in the only week so far, or may follow UTC through a clock change. The maxima of many segments would add up peaks that never
/// coincide, so a peak counts only if the series' other bursts would rarely line up like it.
/// </summary>
internal sealed class PossiblePeaks(SeasonalBaseline days, UnusualStretches unusual, LevelsAhead levels)
{
    /// <summary>The accepted probability that the days agree by chance.</summary>
    private const double Chance = 0.02;

    /// <summary>The least ratio of a peak to the mean.</summary>
    private const double MinFactor = 1.15;

    /// <summary>A day's weight halves with each week of age.</summary>
    private const double DailyDecay = 0.906;

    /// <summary>The weighted share of days from which a peak is planned for. One that has stopped is dropped after two weeks.</summary>
    public const double PlannedFrom = 0.25;

    /// <summary>The part of a peak that is planned as load. The margin of the load score covers the rest.</summary>
    private const double PlannedShare = 0.9;

    /// <summary>The part of a planned peak that the mean has at least, because hourly steps are scaled in proportion to it.</summary>
    private const double MeanShare = 0.01;

    /// <summary>The quantiles up to the median never move.</summary>
    private const double MaxProbability = 0.3;

    private const int MaxDays = 29;

    private readonly int[] peers = new int[MaxDays];
    private readonly float[] heights = new float[MaxDays];
    private readonly List<float> hourlyPeaks = [];
    private Peak[] found = [];
    private double returnRate;

    private bool HasPassingPeaks => returnRate < PlannedFrom;

    /// <param name="rate">See <see cref="PeakReturns"/>.</param>
    public void Cover(ForecastPath path, ClockChange clock, double rate)
    {
        returnRate = rate;
        hourlyPeaks.Clear();
        var tolerance = Math.Max(MinFactor, 1 + (1.5 * (unusual.Noise - 1)));
        found = found.Length < path.Horizon ? new Peak[path.Horizon] : found;
        for (var step = 1; step <= path.Horizon; step++)
        {
            var (target, level) = (days.Length - 1 + step, levels.At(step));
            var least = tolerance * (path.Mean[step - 1] + days.Offset) / level;
            var weekend = days.IsWeekend(target);
            var peak = Among(Gather(target, days.Day, weekend), least, isDaily: true);
            var weeks = Gather(target, 7 * days.Day, weekend);
            peak = Higher(peak.Height > 0 && IsRefuted(weeks, least) ? default : peak, Among(weeks, least));
            peak = Higher(peak, Begun(target, least));
            found[step - 1] = clock.Steps == 0 ? peak : Higher(peak, InUtc(target, weekend, least, clock));
        }

        for (var step = 1; step <= path.Horizon; step++)
        {
            // A few days have not shown the earliest and the latest start yet.
            var peak = found[step - 1];
            for (var k = Math.Max(0, step - days.Slack); k < Math.Min(path.Horizon, step + days.Slack - 1); k++)
            {
                peak = found[k].Varies ? Higher(peak, found[k]) : peak;
            }

            if (peak.Height > 0 && days.LoadOf(peak.Height, levels.At(step)) is var height && height > path.Mean[step - 1])
            {
                Raise(path, step, height, peak.Share);
            }
        }
    }

    private static Peak Higher(Peak a, Peak b) =>
        a.Share >= PlannedFrom == b.Share >= PlannedFrom ? (a.Height >= b.Height ? a : b) : (a.Share >= b.Share ? a : b);

    private static void Raise(ForecastPath path, int step, double height, double share)
    {
        var (mean, p) = (path.Mean[step - 1], Math.Min(share, MaxProbability));
        for (var q = 0; q < ForecastPath.Levels.Length; q++)
        {
            // Within the days that have the peak, the highest quantiles also have its noise.
            if (ForecastPath.Levels[q] > 1 - p)
            {
                var noise = q == ForecastPath.Levels.Length - 1 ? Math.Max(0, path.Quantile(step, q) - mean) : 0;
                path.Set(step, q, Math.Max(path.Quantile(step, q), height + noise));
            }
        }

        if (share >= PlannedFrom)
        {
            path.Sd[step - 1] = Math.Sqrt((path.Sd[step - 1] * path.Sd[step - 1]) + (p * (1 - p) * (height - mean) * (height - mean)));
            path.Mean[step - 1] = Math.Max(mean, MeanShare * height);
            path.Reserve[step - 1] = Math.Max(0, (PlannedShare * height) - path.Mean[step - 1]);
        }
    }

    private ReadOnlySpan<int> Gather(int target, int season, bool weekend)
    {
        var count = 0;
        for (var j = days.Newest(target, season); j >= 0 && count < MaxDays; j -= season)
        {
            peers[count] = j;
            count += days.IsWeekend(j) == weekend ? 1 : 0;
        }

        return peers.AsSpan(0, count);
    }

    // A peak of other weekdays only.
    private bool IsRefuted(ReadOnlySpan<int> weeks, double least)
    {
        var witnesses = 0;
        foreach (var j in weeks)
        {
            if (days.Nearby(j) > least)
            {
                return false;
            }

            witnesses += unusual.IsUsual(j) ? 1 : 0;
        }

        return witnesses > 1;
    }

    // A peak that began this week has not shown yet whether it keeps to one type of day.
    private Peak Begun(int target, double least)
    {
        var yesterday = days.Newest(target, days.Day);
        var weekBefore = yesterday - (7 * days.Day);
        return weekBefore >= 0 && days.Relative[yesterday] > least && unusual.IsUsual(weekBefore) && days.Nearby(weekBefore) <= least
            ? Among([yesterday, yesterday - days.Day], least) : default;
    }

    // The same UTC time of the days, until the newest of them has shown that the peak follows the local clock.
    private Peak InUtc(int target, bool weekend, double least, ClockChange clock)
    {
        var count = 0;
        foreach (var j in Gather(target, days.Day, weekend))
        {
            var shifted = j < clock.Index && target >= clock.Index ? j - clock.Steps : j;
            peers[count] = shifted;
            count += shifted >= 0 && shifted < days.Length ? 1 : 0;
        }

        return count > 0 && days.Nearby(peers[0]) > least ? Among(peers.AsSpan(0, count), least) : default;
    }

    /// <param name="indexes">The same time on comparable days, the newest first.</param>
    /// <param name="isDaily">Days of the other type also show when the peak may come.</param>
    private Peak Among(ReadOnlySpan<int> indexes, double least, bool isDaily = false)
    {
        var highest = 0f;
        for (var j = isDaily && !indexes.IsEmpty ? days.Newest(indexes[0] + (MaxDays * days.Day), days.Day) : -1; j >= 0; j -= days.Day)
        {
            highest = float.MaxNative(highest, days.Relative[j]);
        }

        foreach (var j in indexes)
        {
            highest = float.MaxNative(highest, days.Relative[j]);
        }

        if (highest <= least)
        {
            return default;
        }

        var (seen, punctual, witnesses, weight, total) = (0, 0, 0, 0.0, 0.0);
        foreach (var j in indexes)
        {
            if (IsWitness(j))
            {
                var own = Math.Pow(DailyDecay, (indexes[0] - j) / days.Day);
                (witnesses, total, heights[seen]) = (witnesses + 1, total + own, days.Nearby(j));
                (weight, seen) = heights[seen] > least ? (weight + own, seen + 1) : (weight, seen);
                punctual += days.Relative[j] > least ? 1 : 0;
            }
        }

        // A single occurrence counts only while no other day can contradict it, and only if it is a burst.
        var isAlone = seen == 1 && witnesses == 1 && heights[0] * MinFactor > unusual.BurstFactor * least;
        var isSupported = seen > 1 || (isAlone && (!isDaily || LastsHours(indexes[0], least)));
        if (!isSupported)
        {
            return default;
        }

        // Among passing peaks, small bursts are everywhere. Only the height that all days reached counts, by its own frequency.
        var height = Math.Min(highest, Ranks.Select(heights.AsSpan(0, seen), HasPassingPeaks ? 0 : (seen - 1) / 2));
        var rate = HasPassingPeaks ? ShareOfHoursAbove(height / 2) : Math.Min(unusual.BurstRate, ShareOfHoursAbove(height / 2));
        if (ByChance(rate, seen, witnesses) >= Chance)
        {
            return default;
        }

        // Bayes' rule: the first occurrence began a pattern, or the others coincide with it by chance.
        var belief = returnRate / (returnRate + ((1 - returnRate) * Math.Min(1, ByChance(rate, seen - 1, witnesses - 1))));
        return new Peak(height, belief * weight / total, punctual < seen);
    }

    private double ShareOfHoursAbove(float height)
    {
        var (hour, above) = (days.Day / 24, 0);
        for (var end = (hourlyPeaks.Count + 1) * hour; end <= days.Length; end += hour)
        {
            hourlyPeaks.Add(VectorOps.Max(days.Relative[(end - hour)..end]));
        }

        foreach (var peak in hourlyPeaks)
        {
            above += peak > height ? 1 : 0;
        }

        return (double)above / hourlyPeaks.Count;
    }

    // The busy hours of the first working day are a pattern. A short burst on it is probably none.
    private bool LastsHours(int j, double least) =>
        days.Relative[Math.Max(0, j - (days.Day / 12))] > least || days.Relative[Math.Min(days.Length - 1, j + (days.Day / 12))] > least;

    // An outage says nothing about a peak, and neither do the retries that follow it.
    private bool IsWitness(int j) => unusual.KindAt(j) == StretchKind.Burst ? !unusual.FollowsOutage(j) : unusual.IsUsual(j);

    // An upper limit of the binomial tail.
    private static double ByChance(double rate, int seen, int witnesses)
    {
        var probability = 1.0;
        for (var k = 0; k < seen; k++)
        {
            probability *= rate * (witnesses - k) / (k + 1);
        }

        return probability;
    }

    /// <param name="Height">Relative; 0 if there is none.</param>
    /// <param name="Share">Of the comparable days that had it, weighted by age.</param>
    /// <param name="Varies">Some of those had it a little earlier or later.</param>
    private readonly record struct Peak(float Height, double Share, bool Varies);
}
