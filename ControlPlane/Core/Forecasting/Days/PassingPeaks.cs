using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>
/// Keeps past hot keys out of a forecast, in a cluster whose peaks rarely return. Their load will come again, but on any segment, so each
/// segment keeps its average of the hours around that time. Unlike medians, such averages add up to the cluster's load.
/// </summary>
internal sealed class PassingPeaks(SeasonalBaseline days)
{
    private double[] sums = [];

    /// <param name="values">The history, with its bursts.</param>
    public void Flatten(ReadOnlySpan<float> values, ForecastPath path)
    {
        sums = sums.Length <= values.Length ? new double[values.Length + days.Day] : sums;
        var total = 0.0;
        for (var i = 0; i < values.Length; i++)
        {
            sums[i + 1] = total += Math.Abs(values[i]);
        }

        var (held, bursts) = (double.MaxValue, days.IsActive ? BurstLoad() : sums[values.Length] / values.Length);
        for (var step = 1; step <= path.Horizon; step++)
        {
            // Present load may last twice as long again as it has lasted.
            var end = Math.Max(3, values.Length - (step / 2));
            held = Math.Min(held, (sums[end] - sums[end - 3]) / 3);
            var target = values.Length - 1 + step;
            var most = Math.Max(held, double.MaxNumber(AverageAround(target), days.IsActive ? days.UsualAt(target) : 0));
            var mean = path.Mean[step - 1];
            if (step > days.Slack)
            {
                // The models are robust, so they leave out most of the bursts that they do not repeat.
                path.Multiply(step, mean > most ? most / mean : 1);
                path.Mean[step - 1] = Math.Min(most, mean + bursts);
            }
        }
    }

    // The mean excess over the baseline in the last week.
    private double BurstLoad()
    {
        var (sum, from) = (0.0, Math.Max(0, days.Length - (7 * days.Day)));
        for (var i = from; i < days.Length; i++)
        {
            sum += float.MaxNative(0, days.Relative[i] - days.Typical[i]) * days.Levels.At(i).Own;
        }

        return sum / (days.Length - from);
    }

    private double AverageAround(int target)
    {
        var (sum, count, half) = (0.0, 0, days.Day / 12);
        for (var j = days.Newest(target, days.Day); j >= Math.Max(0, days.Length - (7 * days.Day)); j -= days.Day)
        {
            if (days.Length < 7 * days.Day || days.IsWeekend(j) == days.IsWeekend(target))
            {
                var (from, to) = (Math.Max(0, j - half), Math.Min(days.Length, j + half + 1));
                (sum, count) = (sum + sums[to] - sums[from], count + to - from);
            }
        }

        return sum / count;
    }
}
