namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>The calls of clients' commands by their duration, as LATENCY HISTOGRAM counts them.</summary>
/// <param name="Calls">By each bucket's upper bound in microseconds. A bucket begins at half of its bound.</param>
internal sealed record LatencyCounts(IReadOnlyDictionary<long, long> Calls)
{
    /// <summary>The calls since an earlier reading; null if the counters were reset in between.</summary>
    public LatencyCounts? Since(LatencyCounts before)
    {
        if (before.Calls.Any(bucket => Calls.GetValueOrDefault(bucket.Key) < bucket.Value))
        {
            return null;
        }

        return new(Calls.ToDictionary(bucket => bucket.Key, bucket => bucket.Value - before.Calls.GetValueOrDefault(bucket.Key)));
    }

    /// <summary>Interpolated within its bucket; null without a call.</summary>
    /// <param name="ratio">Above 0, and at most 1.</param>
    public double? PercentileMs(double ratio)
    {
        var rank = ratio * Calls.Values.Sum();
        foreach (var (boundMicros, calls) in Calls.Where(bucket => bucket.Value > 0).OrderBy(bucket => bucket.Key))
        {
            if (rank <= calls)
            {
                return boundMicros / 2.0 * (1 + (rank / calls)) / 1000;
            }

            rank -= calls;
        }

        return null;
    }
}

/// <param name="Counts">Since the server's start; null if they could not be read.</param>
/// <param name="RefusedAt">When the server refused the command; null if it did not.</param>
internal sealed record LatencyReading(LatencyCounts? Counts, DateTimeOffset? RefusedAt = null);
