using System.Numerics;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>
/// Compares a series with itself at the same time on other days of the same type, working day or weekend. It works on relative values:
/// the load plus a small constant, divided by the <see cref="LoadLevels">level</see> of its time. Reused from series to series.
/// </summary>
internal sealed class ComparableDays
{
    private const int MinDays = 3;

    /// <summary>Steps longer than an hour have too little daily shape.</summary>
    private const int MinStepsPerDay = 24;

    /// <summary>The constant, as a share of the mean load. It keeps the ratios of a nearly idle series bounded.</summary>
    private const double OffsetShare = 0.1;

    private const int SamplesPerDay = 6, MaxSamples = 128;

    private readonly TypicalDays typical = new();
    private float[] relative = [];
    private float[] expected = [];
    private long first;

    /// <summary>False if the series is too short, too coarse or idle. No other member is valid then.</summary>
    public bool IsActive { get; private set; }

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

    /// <param name="firstStep">The local number of the first step. Step 0 begins on a Monday at midnight.</param>
    public void Load(int day, long firstStep, ReadOnlySpan<float> values, ReadOnlySpan<bool> known)
    {
        (Day, first, Length) = (day, firstStep, values.Length);
        Offset = day >= MinStepsPerDay && Length >= MinDays * day ? (float)(OffsetShare * VectorOps.Sum(values) / Length) : 0;
        IsActive = float.IsNormal(Offset);
        if (!IsActive)
        {
            return;
        }

        if (relative.Length < Length)
        {
            (relative, expected) = (new float[Length + day], new float[Length + day]);
        }

        Shift(values, known);

        // The levels are measured against a first profile, of whole days so that all its times have the same level.
        // The second one is no longer blurred by them.
        var (from, to) = ((int)((day - (first % day)) % day), Length - (int)((first + Length) % day));
        typical.Find(day, first + from, Relative[from..to]);
        Expand(1);
        Expand(WeekendBias());
        Levels.Normalize(day, relative.AsSpan(0, Length), Typical);
        typical.Find(day, first, Relative);
        Expand(1);
    }

    /// <summary>The median relative value of comparable days at a past or future index; 0 if none was measured.</summary>
    public float TypicalAt(int i) => typical.Of(IsWeekend(i))[(int)((first + i) % Day)];

    public bool IsWeekend(int i) => (first + i) / Day % 7 >= 5;

    /// <summary>The highest relative value within <see cref="Slack"/> of an index.</summary>
    public float Nearby(int i) => Highest(Relative, i);

    /// <summary>The same for the typical values.</summary>
    public float TypicalNearby(int i) => Highest(Typical, i);

    /// <summary>The newest index of the history that lies a whole number of seasons before a future one. It may be negative.</summary>
    public int Newest(int target, int season) => target - ((((target - Length) / season) + 1) * season);

    /// <summary>The load that a relative value stands for at a level.</summary>
    public double LoadOf(double value, double level) => Math.Max(0, (value * level) - Offset);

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
        for (var i = Length - 1; i >= 0 && count + 2 <= MaxSamples; i -= Day / SamplesPerDay)
        {
            foreach (var j in IsWeekend(i) && relative[i] > 0 ? (ReadOnlySpan<int>)[i - (2 * Day), i + (2 * Day)] : [])
            {
                if (j >= 0 && j < Length && relative[j] > 0 && expected[i] > 0)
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
