using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace ShardConsole.ControlPlane.Core.Forecasting.Streaming;

/// <summary>
/// Finds peaks that came once: values that rise out of the level around them, fall back to it within two hours, and were not there at that time on any of the seven days before or after.
/// They are followed while they last, but are no reason to expect them again. Reused from series to series; holds nothing between two calls.
/// </summary>
internal sealed class SinglePeaks
{
    /// <summary>A peak is at least so many times the level around it.</summary>
    private const float LeastFactor = 1.5f;

    /// <summary>Times what the series rises above its level anyway, that a peak rises.</summary>
    private const float Unrest = 2;

    /// <summary>Share of the time that a series may spend higher than what it does anyway. What is more frequent is its nature.</summary>
    private const double Rare = 0.03;

    /// <summary>Days of history from which on one can tell.</summary>
    private const int FewDays = 3;

    /// <summary>Steps that two hours must have for a peak in them to be told from noise.</summary>
    private const int FewSteps = 4;

    private const int OtherDays = 7;
    private const int Samples = 1024;

    /// <summary>Numbers that are compared at once.</summary>
    private const int Width = 8;

    private readonly float[] sample = new float[Samples];
    private float[] levels = [];
    private float[] scratch = [];

    /// <summary>Fills <paramref name="usual"/> with the values, the peaks cut down to the level around them.</summary>
    public void Cut(Cadence cadence, ReadOnlySpan<float> values, Span<float> usual)
    {
        values.CopyTo(usual);
        var (n, d) = (values.Length, cadence.Day);
        var window = (d / 12) + 1;
        if (n < FewDays * d || window < FewSteps)
        {
            return;
        }

        if (levels.Length < n)
        {
            (levels, scratch) = (new float[n], new float[n]);
        }

        Sustain(values, window);
        var small = (float)(0.1 * VectorOps.Sum(values) / n);
        if (!(small > 0))
        {
            return;
        }

        var every = (n + Samples - 1) / Samples;
        var count = 0;
        for (var i = 0; i < n; i += every)
        {
            sample[count++] = (values[i] + small) / (levels[i] + small);
        }

        var ratios = sample.AsSpan(0, count);
        var least = Math.Max(LeastFactor, 1 + (Unrest * (Ranks.Select(ratios, (int)((1 - Rare) * (count - 1))) - 1)));
        var middle = Ranks.Select(ratios, count / 2);
        for (var i = d; i < n; i++)
        {
            if (values[i] + small > least * (levels[i] + small) && !CameAgain(values, i, d, small))
            {
                usual[i] = Math.Min(values[i], Math.Max(0, (middle * (levels[i] + small)) - small));
            }
        }
    }

    // Whether at that time, give or take a quarter of an hour, it was at least half as far above the level on another day.
    private bool CameAgain(ReadOnlySpan<float> values, int i, int d, float small)
    {
        var least = 1 + (0.5f * (((values[i] + small) / (levels[i] + small)) - 1));
        var slack = d / 96;
        for (var day = -OtherDays; day <= OtherDays; day++)
        {
            for (var k = Math.Max(0, i - (day * d) - slack); day != 0 && k <= Math.Min(values.Length - 1, i - (day * d) + slack); k++)
            {
                if (values[k] + small >= least * (levels[k] + small))
                {
                    return true;
                }
            }
        }

        return false;
    }

    // Per moment the highest level that a whole window around it kept: the least of each window, then the largest of those that hold the moment. The newest windows are cut short
    // by the end, so what has not fallen back yet is no peak. A window's least comes of two halves, theirs of two quarters and so on.
    private void Sustain(ReadOnlySpan<float> values, int window)
    {
        var n = values.Length;
        var least = scratch.AsSpan(0, n);
        var most = levels.AsSpan(0, n);
        values.CopyTo(least);
        int held;
        for (held = 1; 2 * held <= window; held *= 2)
        {
            Lower(least, held);
        }

        Lower(least, window - held);
        least.CopyTo(most);
        for (held = 1; 2 * held <= window; held *= 2)
        {
            Raise(most, held);
        }

        Raise(most, window - held);
        var rest = float.PositiveInfinity;
        for (var i = n - 1; i > n - window; i--)
        {
            rest = Math.Min(rest, values[i]);
            most[i] = Math.Max(most[i], rest);
        }
    }

    // x[i] ← the lesser of x[i] and x[i - by], the last first.
    private static void Lower(Span<float> x, int by)
    {
        ref var first = ref MemoryMarshal.GetReference(x);
        var i = x.Length;
        for (; i - Width >= by; i -= Width)
        {
            var at = (nuint)(i - Width);
            Vector256.MinNative(Vector256.LoadUnsafe(ref first, at), Vector256.LoadUnsafe(ref first, at - (nuint)by)).StoreUnsafe(ref first, at);
        }

        for (i--; i >= by; i--)
        {
            x[i] = Math.Min(x[i], x[i - by]);
        }
    }

    // x[i] ← the larger of x[i] and x[i + by], the first first.
    private static void Raise(Span<float> x, int by)
    {
        ref var first = ref MemoryMarshal.GetReference(x);
        var i = 0;
        for (; i + Width + by <= x.Length; i += Width)
        {
            Vector256.MaxNative(Vector256.LoadUnsafe(ref first, (nuint)i), Vector256.LoadUnsafe(ref first, (nuint)(i + by))).StoreUnsafe(ref first, (nuint)i);
        }

        for (; i + by < x.Length; i++)
        {
            x[i] = Math.Max(x[i], x[i + by]);
        }
    }
}
