using System.Runtime.Intrinsics;

namespace ShardConsole.ControlPlane.Core.Forecasting.Cycles;

/// <summary>
/// Predicts each step by the winsorised mean of the same phase in other repetitions: the preceding ones, and at the start of a series
/// the following ones. A value never predicts itself, so the errors are out of sample.
/// </summary>
internal static class RepetitionFilter
{
    /// <summary>Most repetitions that are averaged.</summary>
    public const int MaxDepth = 12;

    /// <summary>Elements that both arrays need beyond their end, because whole vectors are read and written.</summary>
    public const int Padding = 8;

    /// <summary>Distance from a whole step up to which a repetition is aligned.</summary>
    private const double AlignedSteps = 0.13;

    /// <summary>Repetitions that are searched for each aligned one.</summary>
    private const int AlignedReach = 5;

    /// <summary>Predicts the steps [0, total) from the first <paramref name="length"/> values, in which NaN is a gap.</summary>
    public static void Fill(float[] values, int length, Cycle cycle, float[] into, int total)
    {
        Span<Tap> taps = stackalloc Tap[cycle.Depth];
        var whole = (int)cycle.Period;
        var hasHoles = false;
        for (int from = 0, repetition = 1; from < total; repetition++)
        {
            var to = from < length ? Math.Min(length, (int)Math.Ceiling(repetition * cycle.Period)) : Math.Min(total, from + whole);
            var count = Choose(cycle.Period, cycle.IsAligned, from, to, length, taps, out var isSteady);
            if (cycle.IsAligned && count < Math.Min(2, cycle.Depth))
            {
                count = Choose(cycle.Period, false, from, to, length, taps, out _);
            }

            to = isSteady ? Math.Max(to, length) : to;
            hasHoles |= Average(values, taps[..count], from, to, into);
            from = to;
        }

        // A gap longer than the filter's depth: the profile from before it continues.
        var lag = (int)Math.Round(cycle.Period);
        for (var i = 0; hasHoles && i < total; i++)
        {
            into[i] = !float.IsNaN(into[i]) ? into[i] : i >= lag ? into[i - lag] : 0;
        }
    }

    // The nearest repetitions that exist for all of [from, to). Steady: later steps of the history would get the same ones.
    private static int Choose(double period, bool isAligned, int from, int to, int length, Span<Tap> taps, out bool isSteady)
    {
        var (count, reach) = (0, isAligned ? AlignedReach * taps.Length : taps.Length);
        var first = Math.Max(1, (int)Math.Ceiling((to - length) / period));
        var k = first;
        for (; k < first + reach && count < taps.Length && k * period <= from; k++)
        {
            Add(-k * period, taps, ref count);
        }

        isSteady = k == first + reach || count == taps.Length;
        for (k = 1; !isSteady && k <= reach && count < taps.Length && to + (k * period) <= length; k++)
        {
            Add(k * period, taps, ref count);
        }

        return count;

        void Add(double offset, Span<Tap> chosen, ref int used)
        {
            if (!isAligned || Math.Abs(offset - Math.Round(offset)) <= AlignedSteps)
            {
                chosen[used++] = new Tap((int)Math.Floor(offset), (int)Math.Ceiling(offset), (float)(offset - Math.Floor(offset)));
            }
        }
    }

    // Returns whether some step had no value at all; such a step gets NaN.
    private static bool Average(float[] values, ReadOnlySpan<Tap> taps, int from, int to, float[] into)
    {
        Span<Vector256<float>> seen = stackalloc Vector256<float>[MaxDepth];
        var (top, one, hasHoles) = (Vector256.Create(float.PositiveInfinity), Vector256<float>.One, false);
        for (var i = from; i < to; i += Padding)
        {
            Vector256<float> low1 = top, low2 = top, low3 = top, high1 = -top, high2 = -top, high3 = -top, count = default, sum = default;
            for (var k = 0; k < taps.Length; k++)
            {
                var value = Vector256.Create(values, i + taps[k].Before);
                if (taps[k].Share > 0)
                {
                    value += (Vector256.Create(values, i + taps[k].After) - value) * taps[k].Share;
                }

                seen[k] = value;
                var isKnown = Vector256.Equals(value, value);
                count += isKnown & one;
                var low = Vector256.ConditionalSelect(isKnown, value, top);
                low3 = Vector256.MinNative(low3, Vector256.MaxNative(low2, low));
                low2 = Vector256.MinNative(low2, Vector256.MaxNative(low1, low));
                low1 = Vector256.MinNative(low1, low);
                var high = Vector256.ConditionalSelect(isKnown, value, -top);
                high3 = Vector256.MaxNative(high3, Vector256.MinNative(high2, high));
                high2 = Vector256.MaxNative(high2, Vector256.MinNative(high1, high));
                high1 = Vector256.MaxNative(high1, high);
            }

            // From three values on, one on each side is clamped; from seven on, two are.
            var several = Vector256.GreaterThanOrEqual(count, Vector256.Create(3f));
            var many = Vector256.GreaterThanOrEqual(count, Vector256.Create(7f));
            var least = Vector256.ConditionalSelect(many, low3, Vector256.ConditionalSelect(several, low2, low1));
            var most = Vector256.ConditionalSelect(many, high3, Vector256.ConditionalSelect(several, high2, high1));
            foreach (var value in seen[..taps.Length])
            {
                sum += Vector256.Equals(value, value) & Vector256.MinNative(most, Vector256.MaxNative(least, value));
            }

            hasHoles |= Vector256.EqualsAny(count, default);
            (sum / count).CopyTo(into, i);
        }

        return hasHoles;
    }

    // One other repetition: the offsets of the two steps around it, and how far it lies towards the second.
    private readonly record struct Tap(int Before, int After, float Share);
}
