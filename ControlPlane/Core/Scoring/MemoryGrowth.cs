namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>The bytes that each segment held at a time; NaN where unknown.</summary>
internal sealed record SizeSample(DateTimeOffset At, float[] Bytes);

/// <summary>Extrapolates the stored bytes by the <see cref="Trend"/> of each shard, over intervals of several lengths.</summary>
internal sealed class MemoryGrowth
{
    /// <summary>The intervals at which sizes are sampled. The last reaches back a day.</summary>
    public static readonly IReadOnlyList<TimeSpan> Intervals =
        [TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(5), TimeSpan.FromMinutes(20), TimeSpan.FromHours(8)];

    public const int SamplesPerInterval = Trend.Intervals;

    private readonly SegmentTrends[] trends;

    /// <param name="history">For each of the <see cref="Intervals"/>, its samples, oldest first. May be empty.</param>
    public MemoryGrowth(IReadOnlyList<IReadOnlyList<SizeSample>> history, SizeSample now, OwnedSegments owned) =>
        trends = [.. history.Select(samples => TrendOf([.. samples, now], history[^1][0], owned))
            .Where(t => t.Rates.Any(rate => rate > 0))];

    public bool IsGrowing => trends.Length > 0;

    /// <summary>The bytes that a segment is expected to gain.</summary>
    public double Of(int segment, double minutes)
    {
        double growth = 0;
        foreach (var trend in trends)
        {
            growth = Math.Max(growth, trend.Rates[segment] * Math.Min(minutes, trend.ReachMinutes));
        }

        return growth;
    }

    // Judged per shard, because the sizes of small segments are too noisy to show a trend.
    private static SegmentTrends TrendOf(SizeSample[] samples, SizeSample dayAgo, OwnedSegments owned)
    {
        var (first, now) = (samples[0], samples[^1]);
        var (rates, reach) = (new double[owned.Map.SegmentCount], TimeSpan.Zero);
        foreach (var shard in owned.Map.Shards)
        {
            var segments = samples.Aggregate(owned.Of(shard.Id), (known, sample) => Array.FindAll(known, s => IsKnown(sample, s)));
            double Gain(SizeSample from, SizeSample to) => segments.Sum(s => (double)to.Bytes[s] - from.Bytes[s]);

            // A size that is no larger than a day ago is rising in a daily cycle.
            var isCycle = Array.TrueForAll(segments, s => IsKnown(dayAgo, s)) && Gain(dayAgo, now) < Gain(first, now) / 2;
            if (isCycle || Trend.Of([.. samples.Select(sample => (sample.At, Gain(first, sample)))]) is not { } trend)
            {
                continue;
            }

            (var slope, reach) = (60 * trend.PerSecond, trend.Reach);
            double Share(int segment) => Math.Max(0, (double)now.Bytes[segment] - first.Bytes[segment]);

            var total = segments.Sum(Share);
            Array.ForEach(segments, segment => rates[segment] = slope * Share(segment) / total);
        }

        return new SegmentTrends(rates, reach.TotalMinutes);
    }

    private static bool IsKnown(SizeSample sample, int segment) => segment < sample.Bytes.Length && float.IsFinite(sample.Bytes[segment]);

    /// <param name="Rates">Bytes per minute, per segment.</param>
    private sealed record SegmentTrends(double[] Rates, double ReachMinutes);
}
