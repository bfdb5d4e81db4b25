namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>
/// How far above its mean the 90 % quantile of what some segments bring together lies, measured by the standard deviation of the sum. Load has rare high peaks: they widen the deviation and lie
/// beyond that quantile, so that a normal distribution of the same spread is too careful. What past errors of real sums say decides (conformal), not the distribution.
/// </summary>
internal static class UpperSpread
{
    /// <summary>Standard normal quantile of 0.9.</summary>
    private const double Normal90 = 1.2815515655446004;

    /// <summary>Sums that are looked at: as many as a small cluster has shards. Each has <see cref="FewTogether"/> segments at least.</summary>
    private const int MostSums = 16;

    private const int FewTogether = 4;

    /// <summary>Errors of sums from which on they say something.</summary>
    private const int FewErrors = 100;

    /// <summary>How much they may change: beyond it chance speaks.</summary>
    private const double MostChange = 2;

    /// <summary>The ratio to that of a normal distribution: 1 where sums err like one, less where they have rare peaks.</summary>
    /// <param name="errors">[segment][moment], NaN = none; null for a segment without errors.</param>
    /// <param name="correlations">Of each segment's error with the factor that all share, see <see cref="SharedError"/>.</param>
    public static double Of(IReadOnlyList<float[]?> errors, float[] correlations)
    {
        var moments = errors.FirstOrDefault(e => e is not null)?.Length ?? 0;
        var count = Math.Clamp(errors.Count / FewTogether, 1, MostSums);
        var (sums, known) = (new double[count, moments], new int[count, moments]);
        var (own, shared, members) = (new double[count], new double[count], new int[count]);
        for (var s = 0; s < errors.Count; s++)
        {
            var one = errors[s] ?? [];
            var found = Moments(one);
            if (!(found.Variance > 0))
            {
                continue;
            }

            var (sum, correlation) = (s % count, correlations[s]);
            own[sum] += found.Variance * (1 - (correlation * correlation));
            shared[sum] += Math.Sqrt(found.Variance) * correlation;
            members[sum]++;
            for (var k = 0; k < moments; k++)
            {
                if (!float.IsNaN(one[k]))
                {
                    sums[sum, k] += one[k] - found.Mean;
                    known[sum, k]++;
                }
            }
        }

        var deviations = new List<double>();
        for (var sum = 0; sum < count; sum++)
        {
            var spread = Math.Sqrt(own[sum] + (shared[sum] * shared[sum]));
            for (var k = 0; k < moments && spread > 0; k++)
            {
                if (2 * known[sum, k] > members[sum])
                {
                    deviations.Add(sums[sum, k] / spread);
                }
            }
        }

        deviations.Sort();
        return deviations.Count < FewErrors ? 1 : Math.Clamp(deviations[(int)(0.9 * deviations.Count)] / Normal90, 1 / MostChange, MostChange);
    }

    private static (double Mean, double Variance) Moments(float[] errors)
    {
        double sum = 0, squares = 0;
        var count = 0;
        foreach (var error in errors)
        {
            if (!float.IsNaN(error))
            {
                sum += error;
                squares += (double)error * error;
                count++;
            }
        }

        // Of a few of the moments nothing is said.
        return 2 * count < errors.Length ? default : (sum / count, Math.Max(0, (squares / count) - (sum / count * (sum / count))));
    }
}
