using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>
/// Replaces the predicted height of a peak that has begun by its measured one. A peak that has not begun keeps its forecast, because it
/// may be late, and so does one that is predicted to rise further.
/// </summary>
/// <param name="Lowered">The shards whose predicted peak was clearly too high.</param>
/// <param name="Measured">The measurement, with the demand on saturated nodes that the rest of their peak implies.</param>
/// <param name="Peaking">The segments that are predicted to be in a peak now, whether or not it has begun.</param>
internal sealed record PeakCorrection(IReadOnlyList<ShardId> Lowered, MeasuredLoad Measured, IReadOnlySet<int> Peaking)
{
    /// <summary>A rise or fall by this factor sets a peak apart from the course of a day.</summary>
    public const double Sharp = 1.5;

    /// <summary>A peak has begun when this share of its predicted rise is measured, or when its load has doubled.</summary>
    private const double Onset = 0.25;

    /// <summary>Heights within this factor of each other count as the same.</summary>
    private const double Same = 1.12;

    /// <summary>Lowers the peaks in <paramref name="field"/> that are measured to be lower.</summary>
    /// <param name="noise">The least rise that is no noise, in millicores.</param>
    public static PeakCorrection Apply(LoadField field, ScoreInput input, OwnedSegments owned, double noise)
    {
        var (measured, usual) = (input.Measured, new Dictionary<int, float>());
        for (var segment = 0; segment < field.SegmentCount; segment++)
        {
            var means = field.Means(LoadRole.Lead, segment);
            var level = float.MinNumber(measured.LastHour(segment).Median, LevelAfter(means));
            if (means[0] > Sharp * level && measured.Of(LoadRole.Lead, segment) is not null)
            {
                usual[segment] = level;
            }
        }

        List<Peak> begun =
        [
            .. input.Map.Shards.Select(shard => shard.Id)
                .Select(id => PeakOf(id, [.. owned.Of(id).Where(usual.ContainsKey)], usual, field, input, noise)).OfType<Peak>(),
        ];

        // A saturated node hides its demand. The part of the peak that other nodes serve shows how wrong the forecast is.
        var served = begun.FindAll(peak => !peak.IsSaturated);
        var ratio = served.Sum(peak => peak.Measured - peak.Usual) / served.Sum(peak => peak.Predicted - peak.Usual);
        var (lowered, factors) = (new List<ShardId>(), measured.DemandFactors?.ToDictionary() ?? []);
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

            if (demand < peak.Predicted)
            {
                Lower(field, measured, peak, demand);
            }

            if (Same * demand < peak.Predicted)
            {
                lowered.Add(peak.Shard);
            }
        }

        return new PeakCorrection(lowered, measured with { DemandFactors = factors }, usual.Keys.ToHashSet());
    }

    // The part of a shard whose predicted peak is at its height now and has begun; null if there is none.
    private static Peak? PeakOf(
        ShardId shard, List<int> segments, Dictionary<int, float> levels, LoadField field, ScoreInput input, double noise)
    {
        var measured = input.Measured;
        var (usual, before) = (segments.Sum(s => (double)levels[s]), segments.Sum(s => (double)measured.LastHour(s).Last));
        var mean = segments.Sum(segment => (double)measured.Of(LoadRole.Lead, segment)!);
        var height = Math.Max(mean, segments.Sum(measured.Latest));

        // The mean lags behind a jump, and would pass for a low peak until it has covered half of it.
        if (mean - usual < Math.Max(noise, Onset * usual) || 2 * (mean - usual) < height - usual)
        {
            return null;
        }

        // History that is priced a little too low must not pass for the onset either.
        var sum = LoadSum.Of(field, LoadRole.Lead, [.. segments]);
        if (mean - usual < Math.Min(usual, Onset * (sum.Mean(0) - usual)))
        {
            return null;
        }

        // A peak that began within this step fills only a part of it, and shows its height in the next.
        var first = before < Sharp * usual && field.StepCount > 1 ? 1 : 0;
        var predicted = Math.Max(sum.Mean(0), sum.Mean(first));
        double[] course =
        [
            .. Enumerable.Range(0, field.StepCount).TakeWhile(k => k <= first || sum.Mean(k) <= Sharp * sum.Mean(k - 1)).Select(sum.Mean),
        ];

        // A forecast that is several times too high now is no evidence of a further rise.
        var risesFurther = height > Onset * sum.Mean(0)
            && course.Take(field.StepsBefore(input.Now.AddHours(1))).Max() > Same * predicted;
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
