using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>
/// Moves a forecast to the median of comparable days wherever they agree against it. The ensemble weights its models by their mean
/// error, to which a short peak adds little, so it flattens such peaks and carries them into the weekend.
/// </summary>
internal sealed class UsualShape(SeasonalBaseline days, UnusualStretches unusual, LevelsAhead levels)
{
    private const int MaxDays = 7, MinDays = 2;

    /// <summary>The least ratio between forecast and median that is corrected.</summary>
    private const double MinFactor = 1.06;

    /// <summary>For this part of a day, or for as long as a rise has lasted, the forecast may follow the newest value instead.</summary>
    private const int FollowedPerDay = 12;

    /// <summary>The least ratio that is corrected during that time, in which the ensemble knows more than other days do.</summary>
    private const double NearFactor = 1.2;

    private readonly int[] sameType = new int[MaxDays];
    private readonly int[] sameWeekday = new int[MaxDays];

    /// <param name="hasPassingPeaks">Two days then often agree by chance, so it takes twice as many.</param>
    public void Correct(ForecastPath path, bool hasPassingPeaks)
    {
        var tolerance = Math.Max(MinFactor, unusual.Noise);
        var followedSteps = Math.Max(days.Day / FollowedPerDay, AgeOfRise(path.Horizon));
        for (var step = 1; step <= path.Horizon; step++)
        {
            var (target, level) = (days.Length - 1 + step, levels.At(step));
            var weeks = Gather(sameWeekday, target, 7 * days.Day, anyType: true);
            var peers = IsWeekly(weeks, days.TypicalAt(target), tolerance) ? weeks : Peers(target);
            if (peers.Length < (hasPassingPeaks ? 2 * MinDays : MinDays))
            {
                continue;
            }

            var forecast = (path.Point[step - 1] + days.Offset) / level;
            var (follows, factor) = step <= followedSteps
                ? (Followed(peers, step) / level, Math.Max(tolerance, NearFactor)) : (1, tolerance);
            var (above, below) = (forecast * factor / Math.Min(1, follows), forecast / factor / Math.Max(1, follows));

            // The newest comparable day and the last week always have a say, and so has a change since: the pattern may be new.
            var (newest, lastWeek) = (peers[0], weeks.IsEmpty ? peers[0] : weeks[0]);
            if (below > Math.Max(days.Relative[newest], days.Relative[lastWeek]) && below > Rank(peers, 0.75, nearby: false)
                && Rank(peers, 0.5, nearby: false) is var median && below > Aligned(peers, median)
                && days.LoadOf(median, level) is var lower && lower < path.Quantile(step, 0) && Change(target) < unusual.BurstFactor)
            {
                path.MoveTo(step, lower, days.Offset);
            }
            else if (above < Math.Min(days.Nearby(newest), days.Nearby(lastWeek))
                && above < Rank(peers, peers.Length > MinDays ? 0.25 : 0, nearby: true)
                && Aligned(peers, Rank(peers, 0.5, nearby: false)) is var height && above < height
                && days.LoadOf(height, level) is var higher && higher > path.Quantile(step, ForecastPath.Levels.Length - 1)
                && Change(target) * unusual.BurstFactor > 1)
            {
                path.MoveTo(step, higher, days.Offset);
            }
        }
    }

    private int AgeOfRise(int limit)
    {
        var age = 0;
        for (var i = days.Length - 1; i >= 0 && age < limit && days.Relative[i] > unusual.BurstFactor * days.Typical[i]; i--)
        {
            age++;
        }

        return age;
    }

    // The level at which the newest value lies, compared with the same days.
    private double Followed(ReadOnlySpan<int> peers, int step) =>
        Rank(peers, 0.5, nearby: false, -step) is > 0 and var then && days.Relative[^1] > 0
            ? days.Relative[^1] * days.Levels.At(days.Length - 1).Own / then : days.Levels.Present;

    // The ratio of the newest day at that time to the same day a week before. A day that is set aside counts only if the one before it
    // has changed too.
    private double Change(int target)
    {
        var week = 7 * days.Day;
        double Of(int j) => j >= week && days.Relative[j] > 0 && days.Relative[j - week] > 0 ? days.Nearby(j) / days.Nearby(j - week) : 1;

        var newest = days.Newest(target, days.Day);
        var (last, before) = (Of(newest), Of(newest - days.Day));
        return unusual.IsUsual(newest) ? last : Math.Clamp(1, Math.Min(last, before), Math.Max(last, before));
    }

    // Until a type has two days, all days are compared.
    private ReadOnlySpan<int> Peers(int target) => Gather(sameType, target, days.Day, anyType: false) is { Length: >= MinDays } peers
        ? peers : Gather(sameType, target, days.Day, anyType: true);

    // The newest first.
    private ReadOnlySpan<int> Gather(int[] into, int target, int season, bool anyType)
    {
        var (count, weekend) = (0, days.IsWeekend(target));
        for (var j = days.Newest(target, season); j >= 0 && count < into.Length; j -= season)
        {
            if (unusual.IsUsual(j) && (anyType || days.IsWeekend(j) == weekend))
            {
                into[count++] = j;
            }
        }

        return into.AsSpan(0, count);
    }

    // Whether most weeks set this weekday apart from its type.
    private bool IsWeekly(ReadOnlySpan<int> weeks, float typical, double tolerance)
    {
        var (above, below) = (0, 0);
        foreach (var j in weeks)
        {
            var nearby = days.Nearby(j);
            above += nearby > tolerance * tolerance * typical && nearby > tolerance * tolerance * days.TypicalNearby(j) ? 1 : 0;
            below += nearby * tolerance < typical ? 1 : 0;
        }

        return weeks.Length >= MinDays && 2 * Math.Max(above, below) > weeks.Length;
    }

    // The median of a peak whose start varies is too low. Widening each day's peak by the slack, taking the median and narrowing it
    // again gives the full height from the median start to the median end.
    private float Aligned(ReadOnlySpan<int> peers, float median)
    {
        var height = Rank(peers, 1, nearby: false);
        for (var shift = -days.Slack; shift <= days.Slack && height > unusual.BurstFactor * median; shift++)
        {
            height = Math.Min(height, Rank(peers, 0.5, nearby: true, shift));
        }

        return height > unusual.BurstFactor * median ? height : median;
    }

    private float Rank(ReadOnlySpan<int> peers, double share, bool nearby, int shift = 0)
    {
        Span<float> values = stackalloc float[MaxDays];
        for (var k = 0; k < peers.Length; k++)
        {
            var j = Math.Clamp(peers[k] + shift, 0, days.Length - 1);
            var (value, at) = (nearby ? days.Nearby(j) : days.Relative[j], k);
            for (; at > 0 && values[at - 1] > value; at--)
            {
                values[at] = values[at - 1];
            }

            values[at] = value;
        }

        var position = share * (peers.Length - 1);
        return (values[(int)position] + values[(int)Math.Ceiling(position)]) / 2;
    }
}
