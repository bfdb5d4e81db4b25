using MathNet.Numerics.Statistics;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Balancing;

/// <summary>
/// Divides each shard's measured CPU among its segments with less noise. The search prefers the segments that look hottest, and among
/// alike ones those are the lucky ones, so their moves would bring less than was planned.
/// </summary>
internal static class SteadyLoad
{
    // The standard deviation of a normal variable per median absolute deviation.
    private const double DeviationPerMad = 1.4826;

    // No load is corrected by more standard deviations of the noise, so a segment that is really hot stays so.
    private const double MaxCorrection = 3;

    /// <summary>The leader's millicores per segment.</summary>
    public static float[] Of(ScoreBoard board)
    {
        float[] loads = [.. board.Map.Owners.Select((_, segment) => board.Measured.Of(LoadRole.Lead, segment) ?? 0)];
        if (board.Measured.Window?.Last(TimeSpan.MaxValue) is not { Count: >= 2 } samples)
        {
            return loads;
        }

        var owned = OwnedSegments.Of(board.Map);
        foreach (var segments in board.Map.Shards.Select(shard => owned.Of(shard.Id)).Where(segments => segments.Length > 0))
        {
            double[] Means(List<LoadSample> half) => Array.ConvertAll(segments, segment =>
                (double)half.Select(sample => sample.Cpu[segment]).Where(float.IsFinite).DefaultIfEmpty(loads[segment]).Average());

            var weights = Shrunk(Means(samples[..(samples.Count / 2)]), Means(samples[(samples.Count / 2)..]));
            var perWeight = segments.Sum(segment => loads[segment]) / weights.Sum();
            foreach (var (segment, weight) in double.IsFinite(perWeight) ? segments.Zip(weights) : [])
            {
                loads[segment] = (float)(perWeight * weight);
            }
        }

        return loads;
    }

    // Empirical Bayes with limited translation. The difference between two measurements of a segment shows the noise.
    private static double[] Shrunk(double[] first, double[] second)
    {
        double[] means = [.. first.Zip(second, (one, other) => (one + other) / 2)];
        var typical = means.Median();
        var noise = Deviation(first.Zip(second, (one, other) => (one - other) / 2));
        var spread = Deviation(means);
        var shareOfNoise = spread > noise ? Math.Pow(noise / spread, 2) : 1;
        var limit = MaxCorrection * noise;
        return Array.ConvertAll(means, mean => mean - Math.Clamp(shareOfNoise * (mean - typical), -limit, limit));
    }

    private static double Deviation(IEnumerable<double> values)
    {
        var median = values.Median();
        return DeviationPerMad * values.Select(value => Math.Abs(value - median)).Median();
    }
}
