using System.Globalization;

namespace ShardConsole.NodeAgent.Platform.Primitives;

/// <summary>Kind of a metric in the Prometheus text format.</summary>
internal enum MetricKind
{
    Counter,
    Gauge,
    Histogram,
}

/// <summary>One metric with its samples.</summary>
/// <param name="Name">[a-zA-Z_:][a-zA-Z0-9_:]*, unit last; a counter ends in "_total".</param>
/// <param name="Help">One sentence.</param>
internal sealed record Metric(string Name, string Help, MetricKind Kind, IReadOnlyList<MetricSample> Samples)
{
    /// <summary>A metric of one sample without labels.</summary>
    public static Metric Gauge(string name, string help, double value) => new(name, help, MetricKind.Gauge, [new MetricSample([], value)]);

    /// <summary>A counter of one sample without labels. The name ends in "_total".</summary>
    public static Metric Counter(string name, string help, double value) => new(name, help, MetricKind.Counter, [new MetricSample([], value)]);

    /// <summary>A histogram without labels.</summary>
    /// <param name="bounds">Upper bounds of the buckets, ascending.</param>
    /// <param name="counts">Observations in each bucket alone, and last those above all bounds.</param>
    public static Metric Histogram(string name, string help, IReadOnlyList<double> bounds, IReadOnlyList<long> counts, double sum)
    {
        var (samples, total) = (new List<MetricSample>(), 0L);
        for (var i = 0; i < counts.Count; i++)
        {
            total += counts[i];
            var bound = i < bounds.Count ? bounds[i].ToString("0.#########", CultureInfo.InvariantCulture) : "+Inf";
            samples.Add(new MetricSample([("le", bound)], total, "_bucket"));
        }

        return new(name, help, MetricKind.Histogram, [.. samples, new([], sum, "_sum"), new([], total, "_count")]);
    }
}

/// <summary>One value with its labels. The series of a histogram have a suffix after its name.</summary>
internal readonly record struct MetricSample(IReadOnlyList<(string Name, string Value)> Labels, double Value, string Suffix = "");

/// <summary>Supplies metrics to <c>/metrics</c>. Registered as a service by each part that has some; asked at every scrape, concurrently.</summary>
internal interface IMetricsSource
{
    IEnumerable<Metric> Metrics();
}
