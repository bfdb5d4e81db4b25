using System.Numerics;
using System.Runtime.CompilerServices;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>
/// The usual load of a series: the median day of its type, working day or weekend, times the <see cref="LoadLevels">level</see>. It works
/// on relative values, which are the load plus a small constant, divided by the level. Reused from series to series.
/// </summary>
internal sealed class SeasonalBaseline
{
    private const int MinDays = 2;

    /// <summary>Steps longer than an hour have too little daily shape.</summary>
    private const int MinStepsPerDay = 24;

    /// <summary>The constant, as a share of the mean load. It keeps the ratios of a nearly idle series bounded.</summary>
    private const double OffsetShare = 0.1;

    private const int SamplesPerDay = 6, MaxSamples = 128;

    private readonly TypicalDays typical = new();
    private float[] relative = [];
    private float[] expected = [];
    private bool[] weekendSteps = [];
    private long first;
    private Weekend weekend;

    /// <summary>False for an idle series. No other member is valid then.</summary>
    public bool HasLoad => float.IsNormal(Offset);

    /// <summary>Whether the series is long and fine enough to correct a forecast.</summary>
    public bool IsActive => HasLoad && Day >= MinStepsPerDay && Length >= MinDays * Day;

    /// <summary>Steps in a day.</summary>
    public int Day { get; private set; }

    public int Length { get; private set; }

    /// <summary>Steps by which a peak may be early or late and still be the same peak: a quarter of an hour.</summary>
    public int Slack => Day / 96;

    public float Offset { get; private set; }

    public LoadLevels Levels { get; } = new();

    /// <summary>The relative values; 0 where nothing was measured.</summary>
    public ReadOnlySpan<float> Relative => relative.AsSpan(0, Length);

    /// <summary><see cref="TypicalAt"/> of every step of the history.</summary>
    public ReadOnlySpan<float> Typical => expected.AsSpan(0, Length);

    /// <summary>The usual load at each step of a history. After two days, the time of a daily event is interpolated.</summary>
    /// <param name="values">NaN is a gap.</param>
    /// <param name="firstStep">See <see cref="Load"/>. Null compares all days alike, so that a spike of each Saturday stands out.</param>
    public static float[] Of(ReadOnlySpan<float> values, int day, long? firstStep)
    {
        var (baseline, all) = (new SeasonalBaseline(), values.ToArray());
        baseline.Load(day, firstStep, Array.ConvertAll(all, value => float.MaxNumber(0, value)), Array.ConvertAll(all, float.IsFinite));
        float[] usual = [.. all.Select((_, i) => (float)baseline.UsualAt(i))];
        int[] known = [.. Enumerable.Range(0, usual.Length).Where(i => !float.IsNaN(usual[i]))];
        foreach (var (from, to) in known.Zip(known.Skip(1)).Where(_ => all.Length > MinDays * day))
        {
            for (var i = from + 1; i < to; i++)
            {
                usual[i] = float.Lerp(usual[from], usual[to], (float)(i - from) / (to - from));
            }
        }

        return usual;
    }

    /// <param name="firstStep">The local number of the first step. Step 0 begins on a Monday at midnight.</param>
    public void Load(int day, long? firstStep, ReadOnlySpan<float> values, ReadOnlySpan<bool> known)
    {
        (Day, first, Length) = (day, firstStep ?? 0, values.Length);
        Offset = (float)((IsIntermittent(values) ? 1 : OffsetShare) * VectorOps.Sum(values) / Length);
        if (!HasLoad)
        {
            return;
        }

        if (relative.Length < Length)
        {
            (relative, expected, weekendSteps) = (new float[Length + day], new float[Length + day], new bool[Length + (2 * day)]);
        }

        Shift(values, known);
        weekend = firstStep is null ? Weekend.None : Weekend.Of(day, first, Relative, idle: 2 * Offset);
        MarkWeekends();

        // The levels are measured against a first profile, of whole days so that all its times have the same level.
        // The second one is no longer blurred by them.
        var (from, to) = ((int)((day - (first % day)) % day), Length - (int)((first + Length) % day));
        if (to - from < MinDays * day)
        {
            (from, to) = (0, Length);
        }

        typical.Find(day, first + from, Relative[from..to], weekend);
        Expand(1);
        Expand(Length >= 7 * day ? WeekendBias() : 1);
        Levels.Normalize(day, relative.AsSpan(0, Length), Typical);
        typical.Find(day, first, Relative, weekend);
        Expand(1);
    }

    /// <summary>The median relative value of comparable days at a past or future index; 0 if none was measured.</summary>
    public float TypicalAt(int i) => typical.Of(IsWeekend(i))[(int)((first + i) % Day)];

    /// <summary>The usual load at a past index, or at a future one on the settled level; NaN if no day shows it.</summary>
    public double UsualAt(int i)
    {
        if (!HasLoad || TypicalAt(i) == 0)
        {
            return double.NaN;
        }

        return LoadOf(TypicalAt(i), i < Length ? Levels.At(i).Own : Levels.Settled);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool IsWeekend(int i) => (uint)i < (uint)weekendSteps.Length ? weekendSteps[i] : weekend.Contains((first + i) / Day);

    /// <summary>The highest relative value within <see cref="Slack"/> of an index.</summary>
    public float Nearby(int i) => Highest(Relative, i);

    /// <summary>The same for the typical values.</summary>
    public float TypicalNearby(int i) => Highest(Typical, i);

    /// <summary>The newest index of the history that lies a whole number of seasons before a future one. It may be negative.</summary>
    public int Newest(int target, int season) => target - ((((target - Length) / season) + 1) * season);

    /// <summary>The load that a relative value stands for at a level.</summary>
    public double LoadOf(double value, double level) => Math.Max(0, (value * level) - Offset);

    // One forecast asks about 20,000 steps, and a 64-bit division for each would take a tenth of its time.
    private void MarkWeekends()
    {
        for (var i = 0; i < weekendSteps.Length;)
        {
            var count = Math.Min(Day - (int)((first + i) % Day), weekendSteps.Length - i);
            weekendSteps.AsSpan(i, count).Fill(weekend.Contains((first + i) / Day));
            i += count;
        }
    }

    // Where single requests decide between load and none, only the whole mean keeps the ratios steady.
    private bool IsIntermittent(ReadOnlySpan<float> values)
    {
        var starts = 0;
        for (var i = Math.Max(1, Length - Day); i < Length; i++)
        {
            starts += values[i - 1] == 0 && values[i] > 0 ? 1 : 0;
        }

        return starts > 4;
    }

    private float Highest(ReadOnlySpan<float> values, int i)
    {
        var highest = 0f;
        foreach (var value in values[Math.Max(0, i - Slack)..Math.Min(Length, i + Slack + 1)])
        {
            highest = float.MaxNative(highest, value);
        }

        return highest;
    }

    private void Shift(ReadOnlySpan<float> values, ReadOnlySpan<bool> known)
    {
        var (i, offset) = (0, new Vector<float>(Offset));
        for (; i + Vector<float>.Count <= Length; i += Vector<float>.Count)
        {
            (new Vector<float>(values[i..]) + offset).CopyTo(relative, i);
        }

        for (; i < Length; i++)
        {
            relative[i] = values[i] + Offset;
        }

        for (i = known.IndexOf(false); i >= 0 && i < Length; i++)
        {
            relative[i] = known[i] ? relative[i] : 0;
        }
    }

    // After a change of level, the median weekend can be from before it and the median working day from after it, or the reverse.
    // Comparing each weekend with the days around it shows that.
    private float WeekendBias()
    {
        Span<float> ratios = stackalloc float[MaxSamples];
        var count = 0;
        for (var i = Length - 1; i >= 0 && count + 2 <= MaxSamples; i -= Math.Max(1, Day / SamplesPerDay))
        {
            foreach (var j in IsWeekend(i) && relative[i] > Offset ? (ReadOnlySpan<int>)[i - (2 * Day), i + (2 * Day)] : [])
            {
                if (j >= 0 && j < Length && relative[j] > Offset && expected[i] > 0)
                {
                    ratios[count++] = relative[i] / expected[i] * (expected[j] / relative[j]);
                }
            }
        }

        return count == 0 ? 1 : Ranks.Select(ratios[..count], count / 2);
    }

    private void Expand(float weekendFactor)
    {
        for (var i = 0; i < Length;)
        {
            var slot = (int)((first + i) % Day);
            var count = Math.Min(Day - slot, Length - i);
            typical.Of(IsWeekend(i)).Slice(slot, count).CopyTo(expected.AsSpan(i));
            if (weekendFactor != 1 && IsWeekend(i))
            {
                VectorOps.Multiply(expected.AsSpan(i, count), weekendFactor);
            }

            i += count;
        }
    }
}
