using System.Runtime.Intrinsics;

namespace ShardConsole.ControlPlane.Core.Forecasting.Streaming;

/// <summary>Working arrays of one transform over the values that are kept, index 0 the oldest. Reused from series to series; holds nothing between two calls.</summary>
internal sealed class Scale
{
    /// <summary>Standardised values.</summary>
    public float[] Z { get; private set; } = [];

    /// <summary>The same of what is expected to come again, <see cref="Workspace.Usual"/>.</summary>
    public float[] Usual { get; private set; } = [];

    /// <summary>Centred moving mean of <see cref="Usual"/>; the last half-width is not complete and is never read as of its own time.</summary>
    public float[] Smooth { get; private set; } = [];

    /// <summary>Mean of <see cref="Usual"/> over the last day up to and with the index.</summary>
    public float[] DayMean { get; private set; } = [];

    /// <summary>Exponential mean of <see cref="Usual"/>, half-life 6 · d / 288 steps (at least 0.7).</summary>
    public float[] Fast { get; private set; } = [];

    /// <summary>Exponential mean of <see cref="Usual"/>, half-life 48 · d / 288 steps (at least 0.7).</summary>
    public float[] Slow { get; private set; } = [];

    private const int Days = 7;
    private const int RawDays = 5;
    private const int Weeks = 4;

    private float[] day = [];
    private float[] rawDay = [];
    private float[] week = [];
    private int profiles;
    private Cadence cadence = null!;

    /// <summary>Mean of <see cref="Smooth"/> at index <paramref name="i"/> and in the same slot of the six days before; <paramref name="missing"/> where the index is below 0.</summary>
    public double DayProfile(int i, double missing) => i < 0 ? missing : i < profiles ? day[i] : Mean(Smooth, i, cadence.Day, Days);

    /// <summary>The same of <see cref="Usual"/> over five days.</summary>
    public double RawDayProfile(int i, double missing) => i < 0 ? missing : i < profiles ? rawDay[i] : Mean(Usual, i, cadence.Day, RawDays);

    /// <summary>The same of <see cref="Smooth"/> over four weeks.</summary>
    public double WeekProfile(int i, double missing) => i < 0 ? missing : i < profiles ? week[i] : Mean(Smooth, i, cadence.Week, Weeks);

    /// <summary>Computes the profiles of all moments at once, which pays where each is asked for many times. What they say is the same.</summary>
    public void FillProfiles(int length)
    {
        if (day.Length < length)
        {
            (day, rawDay, week) = (new float[Z.Length], new float[Z.Length], new float[Z.Length]);
        }

        for (var i = 0; i < length; i++)
        {
            day[i] = Mean(Smooth, i, cadence.Day, Days);
            rawDay[i] = Mean(Usual, i, cadence.Day, RawDays);
            week[i] = Mean(Smooth, i, cadence.Week, Weeks);
        }

        profiles = length;
    }

    /// <summary>Makes room for <paramref name="length"/> values.</summary>
    public void Reserve(int length)
    {
        if (Z.Length >= length)
        {
            return;
        }

        (Z, Usual, Smooth, DayMean, Fast, Slow) = (new float[length], new float[length], new float[length], new float[length], new float[length], new float[length]);
    }

    /// <summary>Fills the arrays from <see cref="Usual"/>.</summary>
    public void Derive(Cadence cadence, int length)
    {
        (this.cadence, profiles) = (cadence, 0);
        var k = cadence.SmoothHalf;
        for (var i = 0; i < length; i++)
        {
            if (i >= k && i + k + Vector256<float>.Count <= length)
            {
                SmoothVector(i, k);
                i += Vector256<float>.Count - 1;
                continue;
            }

            var (from, to) = (Math.Max(0, i - k), Math.Min(length - 1, i + k));
            double sum = 0;
            foreach (var value in Usual.AsSpan(from, to - from + 1))
            {
                sum += value;
            }

            Smooth[i] = (float)(sum / (to - from + 1));
        }

        var d = cadence.Day;
        double day = 0;
        var (fast, slow) = (AlphaOf(6, d), AlphaOf(48, d));
        double quick = Usual[0], sluggish = Usual[0];
        for (var i = 0; i < length; i++)
        {
            day += Usual[i] - (i >= d ? Usual[i - d] : 0);
            DayMean[i] = (float)(day / Math.Min(d, i + 1));
            quick += fast * (Usual[i] - quick);
            sluggish += slow * (Usual[i] - sluggish);
            Fast[i] = (float)quick;
            Slow[i] = (float)sluggish;
        }
    }

    // The same sums in the same order as the scalar code, and so the same bits.
    private void SmoothVector(int i, int half)
    {
        var (lower, upper) = (Vector256<double>.Zero, Vector256<double>.Zero);
        for (var at = i - half; at <= i + half; at++)
        {
            var (low, high) = Vector256.Widen(Vector256.Create(Usual, at));
            (lower, upper) = (lower + low, upper + high);
        }

        Vector256.Narrow(lower / ((2 * half) + 1), upper / ((2 * half) + 1)).CopyTo(Smooth, i);
    }

    private static float Mean(float[] values, int i, int stride, int count)
    {
        double sum = 0;
        var n = 0;
        for (; n < count && i >= 0; n++, i -= stride)
        {
            sum += values[i];
        }

        return (float)(sum / n);
    }

    private static double AlphaOf(double halfLife, int day) => 1 - Math.Pow(0.5, 1 / Math.Max(0.7, halfLife * day / 288));
}
