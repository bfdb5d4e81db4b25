using ShardConsole.NodeAgent.Hosting.Admin;
using ShardConsole.NodeAgent.Load;

namespace ShardConsole.Unit.NodeAgent.Load;

public sealed class LatencyTotalsTests
{
    [Fact]
    public void Buckets_are_cumulative_over_all_seconds_and_the_sum_is_close()
    {
        long[] micros = [3, 15, 17, 1000, 1030, 9_000_000];
        var totals = new LatencyTotals();
        foreach (var time in micros)
        {
            var bins = new uint[LatencyHistogram.Bins];
            bins[LatencyHistogram.BinOf(time)] = 2;
            totals.Add(bins);
        }

        var metric = totals.ToMetric();

        string[] expected =
        [
            "# TYPE shardconsole_latency_seconds histogram",
            "shardconsole_latency_seconds_bucket{le=\"0.000016\"} 4",
            "shardconsole_latency_seconds_bucket{le=\"0.000032\"} 6",
            "shardconsole_latency_seconds_bucket{le=\"0.001024\"} 8",
            "shardconsole_latency_seconds_bucket{le=\"8.388608\"} 10",
            "shardconsole_latency_seconds_bucket{le=\"+Inf\"} 12",
            "shardconsole_latency_seconds_count 12",
        ];
        Assert.Empty(expected.Except(PrometheusWriter.Write([metric]).Split('\n')));
        Assert.InRange(metric.Samples.Single(s => s.Suffix == "_sum").Value / (2 * micros.Sum() / 1e6), 0.875, 1.125);
    }
}
