using System.Numerics;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>
/// Finds the stretches that are unlike the same time on comparable days, are over, and do not recur. They are no part of the daily or
/// weekly shape. Reused from series to series.
/// </summary>
internal sealed class UnusualStretches(SeasonalBaseline days)
{
    /// <summary>The least ratio to the typical value, either way.</summary>
    public const float MinFactor = 1.5f;

    /// <summary>A stretch deviates so many times as far as an ordinary day does.</summary>
    private const float NoiseMultiple = 2;

    /// <summary>The second highest and lowest of so many values of a day are about its 97th and 3rd percentile.</summary>
    private const int SamplesPerDay = 48;

    /// <summary>Stretches are rare if there are so many days for each.</summary>
    private const int DaysPerStretch = 3;

    private readonly List<Stretch> found = [];
    private StretchKind[] kinds = [];
    private float rise;
    private float fall;
    private int bursts;

    /// <summary>Not in order of time.</summary>
    public IReadOnlyList<Stretch> All => found;

    public bool AreRare => found.Count * DaysPerStretch * days.Day <= days.Length;

    /// <summary>The ratio to the typical value that an ordinary day reaches, at least 1.</summary>
    public float Noise { get; private set; }

    /// <summary>The probability of a burst, recurring or not, in any one hour.</summary>
    public double BurstRate => Math.Max(1.0, bursts) * days.Day / 24 / days.Length;

    /// <summary>The ratio from which a rise is a burst.</summary>
    public float BurstFactor => rise;

    public StretchKind KindAt(int i) => kinds[i];

    /// <summary>Whether the step was measured and is not set aside.</summary>
    public bool IsUsual(int i) => kinds[i] == StretchKind.Ordinary && days.Relative[i] > 0;

    /// <summary>Whether the burst at an index began as a dip or a gap ended, as retries do.</summary>
    public bool FollowsOutage(int i)
    {
        var start = kinds.AsSpan(0, i).LastIndexOfAnyExcept(StretchKind.Burst) + 1;
        return kinds.AsSpan(Math.Max(0, start - days.Slack - 1)..start).ContainsAny(StretchKind.Dip, StretchKind.Missing);
    }

    /// <param name="kept">Steps that the operator has declared part of the pattern.</param>
    /// <param name="first">The number of the first step.</param>
    public void Find(IReadOnlyList<StepRange> kept, long first)
    {
        found.Clear();
        if (!days.IsActive)
        {
            return;
        }

        kinds = kinds.Length < days.Length ? new StretchKind[days.Length + days.Day] : kinds;
        Array.Clear(kinds);
        MeasureNoise();
        bursts = 0;
        for (var (i, lastRise) = (Next(0), int.MinValue / 2); i < days.Length; i = Next(i + 1))
        {
            var kind = days.Relative[i] > 0 ? Deviation(i) : StretchKind.Missing;
            bursts += kind == StretchKind.Burst && i - lastRise > days.Slack + 1 ? 1 : 0;
            if (kind == StretchKind.Missing || (kind != StretchKind.Ordinary && !Recurs(i, kind)))
            {
                var stretch = Extend(i, kind);
                MaybeSetAside(stretch, kept, first);
                i = stretch.To - 1;
            }

            lastRise = kind == StretchKind.Burst ? i : lastRise;
        }
    }

    /// <summary>Replaces each stretch by the typical load of its time.</summary>
    public void Replace(Span<float> values)
    {
        foreach (var stretch in found)
        {
            for (var i = stretch.From; i < stretch.To; i++)
            {
                values[i] = days.Typical[i] > 0 ? (float)days.LoadOf(days.Typical[i], days.Levels.At(i).Own) : values[i];
            }
        }
    }

    // The median over the days, so that the unusual ones do not raise their own threshold.
    private void MeasureNoise()
    {
        var (every, count) = (Math.Max(1, days.Day / SamplesPerDay), 0);
        var relative = days.Relative;
        var typical = days.Typical;
        Span<float> highs = stackalloc float[days.Length / days.Day], lows = stackalloc float[highs.Length];
        for (var day = 0; day < highs.Length; day++)
        {
            var (highest, high, lowest, low, end) = (0f, 0f, float.MaxValue, float.MaxValue, days.Length - (day * days.Day));
            for (var i = end - 1 - (day % every); i >= end - days.Day; i -= every)
            {
                if (relative[i] > 0)
                {
                    var ratio = relative[i] / typical[i];
                    (highest, high) = (float.MaxNative(highest, ratio), float.MaxNative(high, float.MinNative(highest, ratio)));
                    (lowest, low) = (float.MinNative(lowest, ratio), float.MinNative(low, float.MaxNative(lowest, ratio)));
                }
            }

            (highs[count], lows[count]) = (high, low);
            count += high > 0 ? 1 : 0;
        }

        Noise = count == 0 ? 1 : Math.Max(1, Ranks.Select(highs[..count], count / 2));
        var down = count == 0 ? 1 : 1 / Ranks.Select(lows[..count], count / 2);
        (rise, fall) = (Math.Max(MinFactor, 1 + (NoiseMultiple * (Noise - 1))), Math.Max(MinFactor, 1 + (NoiseMultiple * (down - 1))));
    }

    // The next index that may deviate. Nearly all steps are passed over here.
    private int Next(int i)
    {
        var relative = days.Relative;
        var typical = days.Typical;
        for (; i + Vector<float>.Count <= relative.Length; i += Vector<float>.Count)
        {
            var (value, usual) = (new Vector<float>(relative[i..]), new Vector<float>(typical[i..]));
            if (Vector.GreaterThanAny(value, usual * rise) || Vector.LessThanOrEqualAny(value * fall, usual))
            {
                break;
            }
        }

        while (i < relative.Length && relative[i] <= typical[i] * rise && relative[i] * fall > typical[i])
        {
            i++;
        }

        return i;
    }

    // A peak that is a little early or late is neither a burst where it came nor a dip where it usually is.
    private StretchKind Deviation(int i)
    {
        var (low, own, high) = days.Levels.At(i);
        return days.Relative[i] > days.Typical[i]
            ? days.Relative[i] * own > rise * high * days.TypicalNearby(i) ? StretchKind.Burst : StretchKind.Ordinary
            : days.Nearby(i) * own * fall < low * days.Typical[i] ? StretchKind.Dip : StretchKind.Ordinary;
    }

    // Consecutive days are one occasion, such as a holiday week. It recurs if there is another within a week or on the same weekday,
    // or if no comparable day has been ordinary since.
    private bool Recurs(int i, StretchKind kind)
    {
        var halfway = (days.Relative[i] + days.Typical[i]) / 2;
        var (isRun, isOver, weekend) = (false, false, days.IsWeekend(i));
        foreach (var direction in (ReadOnlySpan<int>)[-1, 1])
        {
            var (isApart, hasPause) = (false, false);
            for (var (k, j) = (1, i + (direction * days.Day)); j >= 0 && j < days.Length; k++, j += direction * days.Day)
            {
                if (!(days.Relative[j] > 0) || (isApart && k > 7 && k % 7 != 0))
                {
                    continue;
                }

                var isSameType = days.IsWeekend(j) == weekend;
                var shows = kind == StretchKind.Burst
                    ? days.Nearby(j) >= halfway && (isSameType || days.Nearby(j) > rise * days.TypicalNearby(j))
                    : days.Nearby(j) <= halfway && (isSameType || days.Nearby(j) * fall < days.Typical[j]);
                if (shows && (isApart || (hasPause && k % 7 == 0)))
                {
                    return true;
                }

                isRun |= shows;
                isApart |= !shows && isSameType;
                hasPause |= !shows && kind == StretchKind.Burst;
            }

            isOver = isApart;
        }

        return isRun && !isOver;
    }

    // The flanks belong to it as long as they deviate half as far as the threshold, and do not recur.
    private Stretch Extend(int seed, StretchKind kind)
    {
        bool Belongs(int i)
        {
            var (value, (low, own, high)) = (days.Relative[i], days.Levels.At(i));
            return kinds[i] == StretchKind.Ordinary && kind switch
            {
                StretchKind.Burst => value * own > (1 + rise) / 2 * high * days.Typical[i],
                StretchKind.Dip => value > 0 && value * own * (1 + fall) / 2 < low * days.Typical[i],
                _ => !(value > 0),
            } && (kind == StretchKind.Missing || Deviation(i) != kind || !Recurs(i, kind));
        }

        var (from, to) = (seed, seed + 1);
        while (from > 0 && Belongs(from - 1))
        {
            from--;
        }

        while (to < days.Length && Belongs(to))
        {
            to++;
        }

        return new Stretch(from, to, kind);
    }

    private void MaybeSetAside(Stretch stretch, IReadOnlyList<StepRange> kept, long first)
    {
        var (from, to, kind) = stretch;
        var stays = kind == StretchKind.Missing ? to - from < days.Day / 24 : to == days.Length;
        for (var k = 0; k < kept.Count && kind != StretchKind.Missing; k++)
        {
            stays |= kept[k].From < first + to && kept[k].To > first + from;
        }

        if (!stays)
        {
            kinds.AsSpan(from..to).Fill(kind);
            found.Add(stretch);
        }
    }
}
