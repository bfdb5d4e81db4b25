using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>
/// Lowers a forecast to the measurement, for as long as the forecast stays at its present height. Only a peak that may still come keeps
/// its forecast: it has not begun, has not passed, and has not shown on other keys.
/// </summary>
/// <param name="hidesDemand">Whether a segment is on a saturated node.</param>
/// <param name="noise">The least rise that is no noise, in millicores.</param>
internal sealed class OverdueLoad(LoadField field, MeasuredLoad measured, Predicate<int> hidesDemand, double noise)
{
    /// <summary>A rise or fall by this factor sets a peak apart from the course of a day.</summary>
    public const double Sharp = 1.5;

    /// <summary>A peak has begun when this share of its predicted rise is measured, or when its load has doubled.</summary>
    private const double Onset = 0.25;

    /// <summary>Loads within this factor of each other count as the same.</summary>
    private const double Same = 1.12;

    private readonly (float Now, float Usual)[] levels = [.. Enumerable.Range(0, field.SegmentCount).Select(s =>
        (field.Means(LoadRole.Lead, s)[0], float.MinNumber(measured.LastHour(s).Median, LevelAfter(field.Means(LoadRole.Lead, s)))))];

    /// <summary>Whether a segment is predicted to be in a peak now.</summary>
    public bool IsPeaking(int segment) => levels[segment].Now > Sharp * levels[segment].Usual;

    /// <summary>Returns the shards whose peak has begun, and is clearly lower than predicted.</summary>
    public List<ShardId> Lower(ShardMap map)
    {
        int[] known = [.. Enumerable.Range(0, field.SegmentCount).Where(segment => measured.Of(LoadRole.Lead, segment) is not null)];
        var missing = known.Where(s => IsPeaking(s) && IsAbsent([s])).Sum(s => levels[s].Now - Usual(s));
        var risen = known.Where(s => measured.Present(s) > 2 * Usual(s)).Sum(s => measured.Present(s) - Usual(s));
        var (isElsewhere, lowered) = (risen > noise + (PlanLimits.Far * missing), new List<ShardId>());
        foreach (var part in known.GroupBy(segment => (Shard: map.Owners[segment], IsPeak: IsPeaking(segment))))
        {
            int[] segments = [.. part];
            var (forecast, level) = (LoadSum.Of(field, LoadRole.Lead, segments), segments.Sum(DemandOf(segments)));
            if (part.Key.IsPeak && HasBegun(segments, forecast.Mean(0)))
            {
                // A peak that began within this step fills only a part of it, and shows its height in the next.
                var isNew = field.StepCount > 1 && segments.Sum(s => measured.LastHour(s).Last) < Sharp * segments.Sum(Usual);
                var height = Math.Max(forecast.Mean(0), forecast.Mean(isNew ? 1 : 0));
                Replace(segments, forecast, height);
                lowered.AddRange(Same * level < height ? [part.Key.Shard] : []);
            }
            else if ((part.Key.IsPeak && isElsewhere && IsAbsent(segments)) || HasPassed(segments, forecast.Mean(0), level))
            {
                Replace(segments, forecast, forecast.Mean(0));
            }
        }

        return lowered;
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

    private double Usual(int segment) => levels[segment].Usual;

    private double Demand(int segment) => measured.Demand(LoadRole.Lead, segment) ?? 0;

    private Func<int, double> DemandOf(int[] segments) => segments.Sum(measured.Latest) > segments.Sum(Demand) ? measured.Latest : Demand;

    private bool IsAbsent(int[] segments) => segments.Sum(measured.Present) <= Sharp * segments.Sum(Usual);

    // The mean lags behind a jump, and would pass for a low peak until it has covered half of it.
    private bool HasBegun(int[] segments, double predicted)
    {
        var usual = segments.Sum(Usual);
        var rise = segments.Sum(Demand) - usual;
        return rise >= Math.Max(noise, Math.Clamp(Onset * (predicted - usual), Onset * usual, usual))
            && 2 * rise >= segments.Sum(measured.Latest) - usual && !Array.Exists(segments, hidesDemand);
    }

    // A forecast carries on the last half hour, with the demand that was assumed for a saturation. An outage is not the end of a load.
    private bool HasPassed(int[] segments, double predicted, double level)
    {
        var buckets = measured.RecentCpu.Select(all => segments.Sum(s => (double)all.ElementAtOrDefault(s)))
            .Where(double.IsFinite).ToList();
        var assumed = Array.Exists(segments, measured.RecentlySaturated.ElementAtOrDefault) ? Saturation.DemandFactor : 1;
        var highest = assumed * buckets.TakeLast(6).DefaultIfEmpty().Max();
        return Same * level < Math.Min(predicted, highest) && predicted <= Same * highest && (Sharp * level) + noise >= buckets.Min();
    }

    private void Replace(int[] segments, LoadSum forecast, double height)
    {
        var demand = DemandOf(segments);
        var level = segments.Sum(demand);

        // A forecast that is several times too high now is no evidence of a gradual further rise, until it has fallen.
        var isFarOff = level < Onset * height;
        double Ceiling(int step) => Math.Max(Same * height, isFarOff ? Sharp * forecast.Mean(step - 1) : 0);
        bool IsOverdue(int step) => step == 0 ? level < height : forecast.Mean(step) > level && forecast.Mean(step) <= Ceiling(step);
        for (var step = 0; step < field.StepCount && IsOverdue(step); step++)
        {
            isFarOff &= step == 0 || Sharp * forecast.Mean(step) > height;
            var share = (float)Math.Min(1, level / forecast.Mean(step));
            foreach (var s in segments)
            {
                field.SetMean(LoadRole.Lead, s, step, demand(s));
                var follow = measured.Demand(LoadRole.Follow, s) ?? share * field.Means(LoadRole.Follow, s)[step];
                field.SetMean(LoadRole.Follow, s, step, follow);
                field.ScaleSpread(s, step, share);
            }
        }
    }
}
