using MathNet.Numerics.Distributions;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>
/// The forecast of what some segments bring together, per step: means add, the shared parts of their errors add, and what is each segment's own adds as variance. So the band
/// of a sum is narrower than the sum of bands.
/// </summary>
/// <param name="Mean">Metric's unit.</param>
/// <param name="Sd">Standard deviation of the sum's error.</param>
internal sealed record ForecastSum(double[] Mean, double[] Sd)
{
    /// <summary>The sum over <paramref name="segments"/>; those without a forecast bring nothing.</summary>
    public static ForecastSum Of(ForecastResult forecast, IReadOnlyCollection<int> segments)
    {
        var (means, risk) = (forecast.Frame.Mean, forecast.Risk);
        var sum = new ForecastSum(new double[means.Count], new double[means.Count]);
        var shared = new double[risk.Loadings.Count];
        for (var k = 0; k < means.Count; k++)
        {
            Array.Clear(shared);
            double variance = 0;
            foreach (var s in segments.Where(s => float.IsFinite(means[k][s])))
            {
                sum.Mean[k] += means[k][s];
                double own = (double)risk.Sd[k][s] * risk.Sd[k][s];
                for (var f = 0; f < shared.Length; f++)
                {
                    double loading = risk.Loadings[f][k][s];
                    shared[f] += loading;
                    own -= loading * loading;
                }

                variance += Math.Max(0, own);
            }

            sum.Sd[k] = Math.Sqrt(variance + shared.Sum(l => l * l));
        }

        return sum;
    }

    /// <summary>A quantile per step, never below 0.</summary>
    public double[] Quantile(double share)
    {
        var deviations = Normal.InvCDF(0, 1, share);
        return [.. Mean.Select((m, k) => Math.Max(0, m + (deviations * Sd[k])))];
    }
}
