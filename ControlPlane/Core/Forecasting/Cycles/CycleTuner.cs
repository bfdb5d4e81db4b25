namespace ShardConsole.ControlPlane.Core.Forecasting.Cycles;

/// <summary>Chooses a cycle's exact period and settings by their out-of-sample error on a stretch of values.</summary>
internal sealed class CycleTuner
{
    /// <summary>Share of the error that a setting must save to replace the default.</summary>
    private const double MinSaving = 0.01;

    /// <summary>The same for a shallow filter, which one outlier can spoil.</summary>
    private const double MinShallowSaving = 0.15;

    /// <summary>Number of values whose errors a setting may save by luck, which matters in a short history.</summary>
    private const double LuckyValues = 3;

    /// <summary>Share of the error, times the repetitions, that a fractional period saves merely by averaging two noisy steps.</summary>
    private const double InterpolationGain = 0.4;

    private readonly CycleProfile profile;
    private readonly float[] values;
    private readonly bool[] known;
    private readonly float[] errors;
    private readonly double errorWithout;
    private double bestError;

    /// <summary>Starts from the default settings.</summary>
    /// <param name="profile">Working memory; in use until the tuner is dropped.</param>
    public CycleTuner(CycleProfile profile, float[] values, bool[] known, int day, Cycle cycle)
    {
        (this.profile, this.values, this.known, errors, Best) = (profile, values, known, new float[values.Length], cycle);
        profile.Detrend(values, known, day, cycle.Period, 0);
        Deviations = new float[values.Length];
        for (var i = 0; i < values.Length; i++)
        {
            Deviations[i] = known[i] ? values[i] - profile.Baseline[i] : 0;
        }

        (errorWithout, bestError) = (Size(Deviations), Error(cycle));
    }

    /// <summary>The best settings so far.</summary>
    public Cycle Best { get; private set; }

    /// <summary>Whether <see cref="Best"/> removes more error than the noise in its profile adds.</summary>
    public bool IsBetterThanNone => bestError < errorWithout * (1 - MinSaving);

    /// <summary>The load less its baseline: the errors without the cycle. Gaps are 0.</summary>
    public float[] Deviations { get; }

    /// <summary>The errors of <see cref="Best"/>, valid until the next call. Gaps are 0.</summary>
    public float[] Errors()
    {
        Error(Best);
        return errors;
    }

    /// <summary>Chooses how the profile is cleared of noise, which decides whether a cycle shows at all.</summary>
    public void Denoise()
    {
        for (var width = 3; width <= Best.Period / 4 && Try(Best with { Smoothing = width }, 0); width = (3 * width) - 2)
        {
        }

        Threshold();
    }

    /// <summary>Chooses everything else.</summary>
    /// <param name="scale">Time scale at which the period was seen, in steps.</param>
    public void Refine(int scale, int day)
    {
        var repetitions = Math.Min(RepetitionFilter.MaxDepth, values.Length / Best.Period);
        for (var (step, tries) = (0.5 * scale / repetitions, 0); tries < 4; step /= 2, tries++)
        {
            _ = Try(Best with { Period = Best.Period + step }, 0) || Try(Best with { Period = Best.Period - step }, 0);
        }

        // Jobs are mostly scheduled in whole hours or minutes, so these win a near tie.
        var luck = LuckyValues / values.Length;
        var tie = luck + ((Best.Smoothing == 1 ? InterpolationGain : InterpolationGain / 3) / repetitions);
        var isWhole = TryRounded(Math.Max(1, day / 24), tie) || TryRounded(1, tie);
        if (!isWhole)
        {
            TryRounded(Math.Min(1, day / 1440.0), luck);
            Try(Best with { IsAligned = true }, MinSaving);
        }

        Try(Best with { IsMultiplicative = true, NoiseFloor = 0 }, MinSaving + luck);
        Try(Best with { Depth = 5 }, MinSaving + luck);
        Try(Best with { Depth = 3 }, MinSaving + luck);
        Try(Best with { Depth = 1 }, MinShallowSaving + (2 * luck));
        if (Best.Smoothing > 1)
        {
            Try(Best with { Smoothing = 1 }, 0);
        }

        Threshold();
    }

    private bool TryRounded(double steps, double tie)
    {
        var period = Math.Round(Best.Period / steps) * steps;
        return period == Best.Period || (Cycle.IsSame(period, Best.Period) && Try(Best with { Period = period }, -tie));
    }

    // Most of a spiky profile is noise, so the median of its size is the size of that noise.
    private void Threshold()
    {
        Try(Best with { NoiseFloor = 0 }, 0);
        var sizes = new float[Math.Min(values.Length, 256)];
        for (var k = 0; k < sizes.Length; k++)
        {
            sizes[k] = Math.Abs(profile.Effect[(int)(k * 7919L % values.Length)]);
        }

        Array.Sort(sizes);
        Try(Best with { NoiseFloor = 4 * sizes[sizes.Length / 2] }, MinSaving);
    }

    private bool Try(Cycle cycle, double saving)
    {
        var error = cycle.Period >= Math.Max(2, cycle.Smoothing) ? Error(cycle) : double.NaN;
        var isBetter = error < bestError * (1 - saving);
        (Best, bestError) = isBetter ? (cycle, error) : (Best, bestError);
        return isBetter;
    }

    private double Error(Cycle cycle)
    {
        profile.Predict(values, known, cycle, 0);
        var (effect, baseline, deviations, isMultiplicative) = (profile.Effect, profile.Baseline, Deviations, cycle.IsMultiplicative);
        for (var i = 0; i < errors.Length; i++)
        {
            errors[i] = !known[i] ? 0 : deviations[i] - (effect[i] * (isMultiplicative ? profile.Unit(baseline[i]) : 1));
        }

        return Size(errors);
    }

    // The geometric mean of the error in level, which far horizons see, and in change, which the next step sees.
    private static double Size(float[] errors)
    {
        double level = 0, change = 0, previous = 0;
        foreach (var error in errors)
        {
            level += Math.Abs(error);
            change += Math.Abs(error - previous);
            previous = error;
        }

        return Math.Sqrt(level * change);
    }
}
