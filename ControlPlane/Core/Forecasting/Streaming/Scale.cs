namespace ShardConsole.ControlPlane.Core.Forecasting.Streaming;

/// <summary>Working arrays of one transform over the values that are kept, index 0 the oldest. Reused from series to series; holds nothing between two calls.</summary>
internal sealed class Scale
{
    /// <summary>The index of the logarithmic scale in <see cref="Workspace.Scales"/>.</summary>
    public const int Logarithmic = 0;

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

    /// <summary>Mean of <see cref="Smooth"/> at an index and in the same slot of the six days before.</summary>
    public float[] Days { get; private set; } = [];

    /// <summary>The same of <see cref="Usual"/> over five days.</summary>
    public float[] RawDays { get; private set; } = [];

    /// <summary>The same of <see cref="Smooth"/> over four weeks.</summary>
    public float[] Weeks { get; private set; } = [];

    /// <summary><see cref="Days"/>, or <paramref name="missing"/> where the index is below 0.</summary>
    public float DayProfile(int i, float missing) => i < 0 ? missing : Days[i];

    /// <summary>The same for <see cref="RawDays"/>.</summary>
    public float RawDayProfile(int i, float missing) => i < 0 ? missing : RawDays[i];

    /// <summary>The same for <see cref="Weeks"/>.</summary>
    public float WeekProfile(int i, float missing) => i < 0 ? missing : Weeks[i];

    /// <summary>Makes room for <paramref name="length"/> values.</summary>
    public void Reserve(int length)
    {
        if (Z.Length >= length)
        {
            return;
        }

        (Z, Usual, Smooth, DayMean, Fast, Slow) = (new float[length], new float[length], new float[length], new float[length], new float[length], new float[length]);
        (Days, RawDays, Weeks) = (new float[length], new float[length], new float[length]);
    }

    /// <summary>Fills the arrays from <see cref="Usual"/>.</summary>
    /// <param name="from">The index at which <see cref="DayMean"/>, <see cref="Fast"/> and <see cref="Slow"/> start.</param>
    public void Derive(Cadence cadence, int length, int from)
    {
        FillSmooth(cadence.SmoothHalf, length);
        FillProfile(Smooth, cadence.Day, 7, Days.AsSpan(0, length));
        FillProfile(Usual, cadence.Day, 5, RawDays.AsSpan(0, length));
        FillProfile(Smooth, cadence.Week, 4, Weeks.AsSpan(0, length));
        var d = cadence.Day;
        double day = 0;
        var (fast, slow) = (AlphaOf(6, d), AlphaOf(48, d));
        double quick = Usual[from], sluggish = Usual[from];
        var (usual, means, fasts, slows) = (Usual, DayMean, Fast, Slow);
        for (var i = from; i < length; i++)
        {
            double value = usual[i];
            day += value - (i - from >= d ? usual[i - d] : 0);
            means[i] = (float)(day / Math.Min(d, i - from + 1));
            fasts[i] = (float)(quick = ((1 - fast) * quick) + (fast * value));
            slows[i] = (float)(sluggish = ((1 - slow) * sluggish) + (slow * value));
        }
    }

    private static void FillProfile(float[] values, int season, int seasons, Span<float> profile)
    {
        for (var start = 0; start < profile.Length; start += season)
        {
            var means = profile.Slice(start, Math.Min(season, profile.Length - start));
            var count = Math.Min(seasons, (start / season) + 1);
            values.AsSpan(start, means.Length).CopyTo(means);
            for (var back = 1; back < count; back++)
            {
                VectorOps.Add(means, values.AsSpan(start - (back * season)));
            }

            VectorOps.Multiply(means, 1f / count);
        }
    }

    private void FillSmooth(int half, int length)
    {
        var smooth = Smooth.AsSpan(0, length);
        Usual.AsSpan(0, length).CopyTo(smooth);
        for (var by = 1; by <= Math.Min(half, length); by++)
        {
            VectorOps.Add(smooth[by..], Usual);
            VectorOps.Add(smooth[..^by], Usual.AsSpan(by));
        }

        // Windows are cut short at both ends.
        var (from, to) = (Math.Min(half, length), Math.Max(Math.Min(half, length), length - half));
        VectorOps.Multiply(smooth[from..to], 1f / ((2 * half) + 1));
        foreach (var i in Enumerable.Range(0, from).Concat(Enumerable.Range(to, length - to)))
        {
            smooth[i] /= Math.Min(length - 1, i + half) - Math.Max(0, i - half) + 1;
        }
    }

    private static double AlphaOf(double halfLife, int day) => 1 - Math.Pow(0.5, 1 / Math.Max(0.7, halfLife * day / 288));
}
