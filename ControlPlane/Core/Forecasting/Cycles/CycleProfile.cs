using System.Runtime.Intrinsics;

namespace ShardConsole.ControlPlane.Core.Forecasting.Cycles;

/// <summary>
/// Seasonal decomposition of a stretch of values for one cycle: a baseline, the deviations from it, and the deviation that the other
/// repetitions predict for each step. Its buffers are reused from series to series.
/// </summary>
internal sealed class CycleProfile
{
    /// <summary>Share of a day below which the moving average over one period follows the daily season by itself.</summary>
    private const double ShortPeriod = 1 / 8.0;

    /// <summary>Least factor of a multiplicative cycle: the load is divided by it.</summary>
    private const float MinFactor = 0.05f;

    private float[] scratch = [];
    private float[] daily = [];

    /// <summary>The load without the cycle and without noise: a moving average over one period, and the daily season.</summary>
    public float[] Baseline { get; private set; } = [];

    /// <summary>Load less the baseline; of a multiplicative cycle, as a share of baseline + <see cref="Offset"/>. NaN is a gap.</summary>
    public float[] Deviation { get; private set; } = [];

    /// <summary>The predicted <see cref="Deviation"/>.</summary>
    public float[] Effect { get; private set; } = [];

    /// <summary>Added to loads before they are divided, so that an idle series has finite ratios. Above 0.</summary>
    public float Offset { get; private set; }

    /// <summary>Computes the baseline.</summary>
    /// <param name="ahead">Steps beyond the values that <see cref="Predict"/> will be asked for.</param>
    public void Detrend(ReadOnlySpan<float> values, ReadOnlySpan<bool> known, int day, double period, int ahead)
    {
        var n = values.Length;
        Reserve(n + ahead + (int)period + RepetitionFilter.Padding, day);
        var season = daily.AsSpan(0, day);
        var hasSeason = period > ShortPeriod * day && n >= 2 * day;
        var rest = Deviation.AsSpan(0, n);
        values.CopyTo(rest);
        if (hasSeason)
        {
            DailyShape.Fill(values, known, period, season);
            AddDaily(rest, season, -1);
        }

        var lag = (int)Math.Round(period);
        for (var i = known.IndexOf(false); i >= 0 && i < n; i++)
        {
            rest[i] = known[i] || i < lag ? rest[i] : rest[i - lag];
        }

        // No single window cancels a period that is not a whole number of steps. The two nearest ones together nearly do.
        var (shorter, longer) = ((int)period, (int)Math.Ceiling(period));
        MovingAverage.Fill(rest, shorter, shorter == longer ? Baseline : scratch);
        if (shorter != longer)
        {
            MovingAverage.Fill(scratch.AsSpan(0, n), longer, Baseline);
        }

        var level = 0.0;
        for (var i = 0; i < n; i += lag)
        {
            level += Baseline[i];
        }

        Offset = (float)Math.Max(1e-20, 0.05 * level / ((n + lag - 1) / lag));
        if (hasSeason)
        {
            AddDaily(Baseline.AsSpan(0, n), season, 1);
        }
    }

    /// <summary>Computes deviations and effects for the values of the last <see cref="Detrend"/>, and effects beyond them.</summary>
    public void Predict(ReadOnlySpan<float> values, ReadOnlySpan<bool> known, Cycle cycle, int ahead)
    {
        var (baseline, deviation, effect) = (Baseline, Deviation, Effect);
        var isMultiplicative = cycle.IsMultiplicative;
        for (var i = 0; i < values.Length; i++)
        {
            var off = values[i] - baseline[i];
            deviation[i] = !known[i] ? float.NaN : isMultiplicative ? off / Unit(baseline[i]) : off;
        }

        var total = values.Length + ahead + (cycle.Smoothing / 2);
        RepetitionFilter.Fill(deviation, values.Length, cycle, cycle.Smoothing > 1 ? scratch : effect, total);
        if (cycle.Smoothing > 1)
        {
            MovingAverage.Fill(scratch.AsSpan(0, total), cycle.Smoothing, effect);
        }

        // The non-negative garrote: unlike a soft threshold, it leaves a large spike whole.
        var floor = Vector256.Create(cycle.NoiseFloor);
        var least = Vector256.Create(isMultiplicative ? MinFactor - 1 : float.MinValue);
        for (var i = 0; i < total; i += RepetitionFilter.Padding)
        {
            var raw = Vector256.Create(effect, i);
            var shrunk = Vector256.GreaterThan(Vector256.Abs(raw), floor) & (raw - (floor / raw * floor));
            Vector256.MaxNative(shrunk, least).CopyTo(effect, i);
        }
    }

    /// <summary>The load that a multiplicative deviation of 1 stands for at a level.</summary>
    public float Unit(float level) => level > 0 ? level + Offset : Offset;

    private static void AddDaily(Span<float> values, ReadOnlySpan<float> season, float sign)
    {
        for (var from = 0; from < values.Length; from += season.Length)
        {
            var today = values.Slice(from, Math.Min(season.Length, values.Length - from));
            for (var i = 0; i < today.Length; i++)
            {
                today[i] += sign * season[i];
            }
        }
    }

    private void Reserve(int size, int day)
    {
        if (Baseline.Length < size)
        {
            size += size / 4;
            (Baseline, Deviation, Effect, scratch) = (new float[size], new float[size], new float[size], new float[size]);
        }

        daily = daily.Length < day ? new float[day] : daily;
    }
}
