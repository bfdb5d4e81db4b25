using System.Runtime.Intrinsics;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Cycles;

/// <summary>
/// Removes one cycle from a series and adds it back to a forecast. A phase at which the cycle itself varies, as a job's size or start
/// does, is damped in the remainder and gets a wider interval instead. Its buffers are reused from series to series.
/// </summary>
internal sealed class CycleLayer
{
    /// <summary>Mean of √|x| for a standard normal x. Spreads are averaged as roots, which are nearly normal.</summary>
    private const float MeanRoot = 0.822f;

    /// <summary>Twice the coefficient of variation of √|x|: one repetition's root exceeds the mean by this share by chance.</summary>
    private const float RootMargin = 0.85f;

    /// <summary>Standard deviations up to which a surprise is attributed to the cycle. More is a change of level.</summary>
    private const float MaxDamping = 3;

    /// <summary>Least standard deviation, relative to the load: it covers the rounding of a series without noise.</summary>
    private const double MinSpread = 1e-4;

    private readonly CycleProfile profile = new();
    private float[] roots = [];
    private float[] typical = [];
    private bool isMultiplicative;
    private int start;
    private int repetitions;
    private float margin;

    /// <summary>Replaces the values from index <paramref name="from"/> on by what remains without the cycle; never below 0.</summary>
    /// <param name="ahead">Steps beyond the values that will be restored.</param>
    public void Remove(Span<float> values, ReadOnlySpan<bool> known, int day, Cycle cycle, int from, int ahead)
    {
        (isMultiplicative, start) = (cycle.IsMultiplicative, from);
        var own = values[from..];
        profile.Detrend(own, known[from..], day, cycle.Period, ahead);
        profile.Predict(own, known[from..], cycle, ahead);
        MeasureSpread(cycle, own.Length, ahead);

        var (effect, offset, gap) = (profile.Effect, profile.Offset, 0);
        for (var i = 0; i < own.Length; i++)
        {
            var at = from + i;
            gap = known[at] ? 0 : gap + 1;
            if (gap > 0 && at > 0)
            {
                own[i] = values[gap <= Math.Max(1, day / 24) || at < day ? at - 1 : at - day];
                continue;
            }

            var rest = isMultiplicative ? ((own[i] + offset) / (1 + effect[i])) - offset : own[i] - effect[i];
            if (roots[i] > margin * typical[i] && at > 0)
            {
                var (spread, usual) = Spreads(i, values[at - 1]);
                rest -= Math.Clamp((rest - values[at - 1]) * (1 - (usual / spread)), -MaxDamping * spread, MaxDamping * spread);
            }

            own[i] = rest > 0 ? rest : 0;
        }
    }

    /// <summary>The load at an index whose remainder is given.</summary>
    public double Restore(int index, double rest) => index < start ? rest
        : Math.Max(0, rest + (profile.Effect[index - start] * (isMultiplicative ? rest + profile.Offset : 1)));

    /// <summary>Turns one step of a forecast of the remainder into a forecast of the load.</summary>
    public void Restore(int index, ForecastPath path, int step)
    {
        var (i, median) = (index - start, path.Quantile(step, ForecastPath.Median));
        var extra = Math.Pow(MinSpread * (median + Math.Abs(Restore(index, median) - median)), 2);
        if (roots[i] > margin * typical[i])
        {
            // A spread from few repetitions is itself uncertain.
            var (spread, usual) = Spreads(i, (float)median);
            extra += (((double)spread * spread) - ((double)usual * usual)) * (1 + (3.0 / repetitions));
        }

        for (var q = 0; q < ForecastPath.Levels.Length; q++)
        {
            var (off, z) = (path.Quantile(step, q) - median, ForecastPath.NormalScores[q]);
            path.Set(step, q, Restore(index, median + Math.CopySign(Math.Sqrt((off * off) + (z * z * extra)), z)));
        }

        path.Point[step - 1] = Restore(index, path.Point[step - 1]);
        path.Mean[step - 1] = Restore(index, path.Mean[step - 1]);
        path.Sd[step - 1] = Math.Sqrt((path.Sd[step - 1] * path.Sd[step - 1]) + extra) * (isMultiplicative ? 1 + profile.Effect[i] : 1);
    }

    // Standard deviation of the remainder at this phase, and over a whole period.
    private (float Spread, float Usual) Spreads(int i, float level)
    {
        var unit = (isMultiplicative ? profile.Unit(level) : 1) / (MeanRoot * MeanRoot);
        return (Math.Max(float.Epsilon, roots[i] * roots[i] * unit), typical[i] * typical[i] * unit);
    }

    private void MeasureSpread(Cycle cycle, int length, int ahead)
    {
        var (errors, effect) = (profile.Deviation, profile.Effect);
        if (roots.Length < errors.Length)
        {
            (roots, typical) = (new float[errors.Length], new float[errors.Length]);
        }

        for (var i = 0; i < length; i += RepetitionFilter.Padding)
        {
            var predicted = Vector256.Create(effect, i);
            var error = Vector256.Abs(Vector256.Create(errors, i) - predicted);
            Vector256.Sqrt(isMultiplicative ? error / (predicted + Vector256<float>.One) : error).CopyTo(errors, i);
        }

        RepetitionFilter.Fill(errors, length, cycle with { Depth = RepetitionFilter.MaxDepth }, roots, length + ahead);
        MovingAverage.Fill(roots.AsSpan(0, length + ahead), (int)Math.Round(cycle.Period), typical);
        repetitions = Math.Clamp((int)(length / cycle.Period) - 1, 1, RepetitionFilter.MaxDepth);
        margin = 1 + (RootMargin / MathF.Sqrt(repetitions));
    }
}
