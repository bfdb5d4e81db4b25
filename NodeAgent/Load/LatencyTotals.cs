using ShardConsole.NodeAgent.Platform.Primitives;

namespace ShardConsole.NodeAgent.Load;

/// <summary>The service times of all commands since the start, as a Prometheus histogram. Safe for concurrent use.</summary>
internal sealed class LatencyTotals
{
    /// <summary>Powers of two from 16 µs to 8 s. Each is a bin edge of <see cref="LatencyHistogram"/>, so counts are exact.</summary>
    private static readonly long[] BoundsMicros = [.. Enumerable.Range(4, 20).Select(power => 1L << power)];

    private readonly Lock gate = new();
    private readonly long[] counts = new long[BoundsMicros.Length + 1];
    private double sumMicros;

    /// <param name="bins">One count per bin of <see cref="LatencyHistogram"/>.</param>
    public void Add(ReadOnlySpan<uint> bins)
    {
        lock (gate)
        {
            for (var (bin, bucket) = (0, 0); bin < bins.Length; bin++)
            {
                var (lower, upper) = (LatencyHistogram.LowerMicros(bin), LatencyHistogram.LowerMicros(bin + 1));
                bucket += bucket < BoundsMicros.Length && lower >= BoundsMicros[bucket] ? 1 : 0;
                counts[bucket] += bins[bin];

                // The request path keeps no sum. A bin's middle is within 12.5 % of each of its times.
                sumMicros += bins[bin] * (lower + upper) / 2.0;
            }
        }
    }

    public Metric ToMetric()
    {
        lock (gate)
        {
            return Metric.Histogram(
                "shardconsole_latency_seconds", "Service time of the commands that the node served.",
                [.. BoundsMicros.Select(micros => micros / 1e6)], counts, sumMicros / 1e6);
        }
    }
}
