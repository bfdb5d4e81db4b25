using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Cycles;

/// <summary>
/// Seasonal adjustment for all cycles of the series in a <see cref="Workspace"/>. The experts learn and forecast the remainder, so each
/// of them gains the cycles. A lone cycle expert would not do: weights are learnt at horizons that are multiples of common periods,
/// where even the last value looks right.
/// </summary>
internal sealed class CycleAdjustment
{
    /// <summary>Assumed standard deviation of the load over a day that has not been seen, relative to its level.</summary>
    private const double DailySwing = 0.2;

    /// <summary>Length of a history whose errors are taken to understate the spread by half.</summary>
    private const double FewErrors = 8;

    private readonly CycleLayer[] layers = [.. Enumerable.Range(0, Cycle.MaxPerSeries).Select(_ => new CycleLayer())];
    private float[] load = [];
    private double[] sums = [];
    private int count;
    private int window;

    /// <summary>Whether the series has any cycle. <see cref="Load"/> and <see cref="Level"/> need one.</summary>
    public bool IsActive => count > 0;

    /// <summary>Replaces the values by their remainder.</summary>
    /// <param name="ahead">Steps beyond the values that will be restored.</param>
    public void Remove(SeriesState state, Span<float> values, ReadOnlySpan<bool> known, int ahead)
    {
        count = state.Cycles.Count;
        if (count == 0)
        {
            return;
        }

        if (load.Length < values.Length)
        {
            (load, sums) = (new float[state.Values.Length], new double[state.Values.Length + 1]);
        }

        values.CopyTo(load);
        window = state.Cadence.Day / 24;
        for (var k = 0; k < count; k++)
        {
            var cycle = state.Cycles[k];
            layers[k].Remove(values, known, state.Cadence.Day, cycle, (int)Math.Max(0, cycle.Since - state.First), ahead);
            window = Math.Max(window, (int)Math.Round(cycle.Period));
        }

        var sum = 0.0;
        for (var i = 0; i < values.Length; i++)
        {
            sums[i + 1] = sum += values[i];
        }
    }

    /// <summary>The measured load at an index, cycles included.</summary>
    public double Load(int index) => load[index];

    /// <summary>Mean remainder up to an index, over the longest period or an hour if that is longer.</summary>
    public double Level(int index) => (sums[index + 1] - sums[Math.Max(0, index + 1 - window)]) / Math.Min(window, index + 1);

    /// <summary>The load at an index whose remainder is given.</summary>
    public double Restore(int index, double rest)
    {
        for (var k = count - 1; k >= 0; k--)
        {
            rest = layers[k].Restore(index, rest);
        }

        return rest;
    }

    /// <summary>Turns a forecast of the remainder into a forecast of the load. Does nothing for a series without cycles.</summary>
    public void Restore(SeriesState state, ForecastPath path)
    {
        if (IsActive && state.Length < state.Cadence.Day)
        {
            WidenFirstDay(state, path);
        }

        for (var k = count - 1; k >= 0; k--)
        {
            for (var step = 1; step <= path.Horizon; step++)
            {
                layers[k].Restore(state.Length - 1 + step, path, step);
            }
        }
    }

    // A short cycle is known after an hour or two, when the errors of far horizons are too few to give an interval. So no interval is
    // narrower than that of the next step, plus an allowance for the part of the day that has not been seen.
    private static void WidenFirstDay(SeriesState state, ForecastPath path)
    {
        var (n, day) = ((double)state.Length, state.Cadence.Day);
        var nextStep = path.Sd[0] * (1 + (FewErrors / n));
        for (var step = 1; step <= path.Horizon; step++)
        {
            var median = path.Quantile(step, ForecastPath.Median);
            var unseen = DailySwing * median * Math.Sqrt(1 - (n / day)) * Math.Min(1, 4.0 * step / day);
            var least = Math.Sqrt((nextStep * nextStep) + (unseen * unseen));
            path.Sd[step - 1] = Math.Max(path.Sd[step - 1], least);
            for (var q = 0; q < ForecastPath.Levels.Length; q++)
            {
                var (own, bound) = (path.Quantile(step, q), Math.Max(0, median + (ForecastPath.NormalScores[q] * least)));
                path.Set(step, q, q < ForecastPath.Median ? Math.Min(own, bound) : Math.Max(own, bound));
            }
        }
    }
}
