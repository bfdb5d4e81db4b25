using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>
/// Replaces the predicted height of a peak that has begun by its measured one. A peak that has not begun keeps its forecast, because it
/// may be late, and so does one that is predicted to rise further.
/// </summary>
/// <param name="Lowered">The shards whose predicted peak was too high.</param>
/// <param name="Measured">The measurement, with the demand on saturated nodes that the rest of their peak implies.</param>
internal sealed record PeakCorrection(IReadOnlyList<ShardId> Lowered, MeasuredLoad Measured)
{
    /// <summary>A rise or fall by this factor sets a peak apart from the course of a day.</summary>
    private const double Sharp = 1.5;

    /// <summary>A peak has begun when its segments exceed their usual load by this factor.</summary>
    private const double Onset = 1.25;

    /// <summary>Heights within this factor of each other count as the same.</summary>
    private const double Same = 1.12;

    /// <summary>Lowers the peaks in <paramref name="field"/> that are measured to be lower.</summary>
    /// <param name="noise">The least rise that is no noise, in millicores.</param>
    public static PeakCorrection Apply(LoadField field, ScoreInput input, OwnedSegments owned, double noise)
    {
        var measured = input.Measured;
        List<Peak> begun =
        [
            .. input.Map.Shards.Select(shard => PeakOf(shard.Id, owned.Of(shard.Id), field, input, noise)).OfType<Peak>(),
        ];

        // A saturated node hides its demand. The part of the peak that other nodes serve shows how wrong the forecast is.
        var served = begun.FindAll(peak => !peak.IsSaturated);
        var ratio = served.Sum(peak => peak.Measured - peak.Usual) / served.Sum(peak => peak.Predicted - peak.Usual);
        var (lowered, factors) = (new List<ShardId>(), new Dictionary<int, float>());
        foreach (var peak in begun)
        {
            var demand = peak.IsSaturated ? peak.Usual + (ratio * (peak.Predicted - peak.Usual)) : peak.Measured;
            if (!(demand >= peak.Measured))
            {
                continue;
            }

            foreach (var segment in peak.IsSaturated ? owned.Of(peak.Shard) : [])
            {
                factors[segment] = (float)(demand / peak.Measured);
            }

            if (Same * demand < peak.Predicted)
            {
                Lower(field, measured, peak, demand);
                lowered.Add(peak.Shard);
            }
        }

        return new PeakCorrection(lowered, measured with { DemandFactors = factors });
    }

    // The part of a shard whose predicted peak is at its height now and has begun; null if there is none.
    private static Peak? PeakOf(ShardId shard, int[] owned, LoadField field, ScoreInput input, double noise)
    {
        var (measured, segments, usual, before) = (input.Measured, new List<int>(), 0.0, 0.0);
        foreach (var segment in owned)
        {
            var means = field.Means(LoadRole.Lead, segment);
            var (median, last) = measured.LastHour(segment);
            var level = float.MinNumber(median, LevelAfter(means));
            if (means[0] > Sharp * level && measured.Of(LoadRole.Lead, segment) is not null)
            {
                segments.Add(segment);
                (usual, before) = (usual + level, before + last);
            }
        }

        // The mean lags behind a jump, and would pass for a low peak until it has covered half of it.
        var mean = segments.Sum(segment => (double)measured.Of(LoadRole.Lead, segment)!);
        var height = Math.Max(mean, segments.Sum(measured.Latest));
        if (mean < Math.Max(Onset * usual, usual + noise) || 2 * (mean - usual) < height - usual)
        {
            return null;
        }

        // A peak that began within this step fills only a part of it, and shows its height in the next.
        var sum = LoadSum.Of(field, LoadRole.Lead, [.. segments]);
        var first = before < Onset * usual && field.StepCount > 1 ? 1 : 0;
        var predicted = Math.Max(sum.Mean(0), sum.Mean(first));
        double[] course =
        [
            .. Enumerable.Range(0, field.StepCount).TakeWhile(k => k <= first || sum.Mean(k) <= Sharp * sum.Mean(k - 1)).Select(sum.Mean),
        ];
        var risesFurther = course.Take(field.StepsBefore(input.Now.AddHours(1))).Max() > Same * predicted;
        return risesFurther ? null : new Peak(shard, segments, usual, predicted, height, course, segments.Exists(measured.IsSaturated));
    }

    // The forecast after its next sharp fall, which is the usual load of a peak that began long ago. NaN if it rises sharply first.
    private static float LevelAfter(ReadOnlySpan<float> means)
    {
        for (var k = 1; k < means.Length && means[k] <= Sharp * means[k - 1]; k++)
        {
            if (Sharp * means[k] < means[k - 1])
            {
                return Math.Min(means[k], means[Math.Min(k + 1, means.Length - 1)]);
            }
        }

        return float.NaN;
    }

    // The peak keeps its predicted course and end, and its segments take their measured shares.
    private static void Lower(LoadField field, MeasuredLoad measured, Peak peak, double demand)
    {
        var total = peak.Segments.Sum(segment => (double)measured.Of(LoadRole.Lead, segment)!);
        foreach (var (step, predicted) in peak.Course.Index().TakeWhile(step => step.Index == 0 || step.Item > demand))
        {
            var load = Math.Max(demand, predicted * demand / peak.Predicted);
            foreach (var segment in peak.Segments)
            {
                var (lead, follow) = (measured.Of(LoadRole.Lead, segment)!.Value, measured.Of(LoadRole.Follow, segment));
                var share = Math.Min(1, load / predicted);
                field.SetMean(LoadRole.Lead, segment, step, lead * load / total);
                field.SetMean(LoadRole.Follow, segment, step, follow * load / total ?? share * field.Means(LoadRole.Follow, segment)[step]);
                field.ScaleSpread(segment, step, (float)share);
            }
        }
    }

    /// <summary>Loads are sums over the segments, in millicores.</summary>
    /// <param name="Course">The forecast of each step, up to the next sharp rise.</param>
    private sealed record Peak(
        ShardId Shard, List<int> Segments, double Usual, double Predicted, double Measured, double[] Course, bool IsSaturated);
}
