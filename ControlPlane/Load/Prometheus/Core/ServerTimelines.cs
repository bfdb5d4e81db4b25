using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Load.Prometheus.Core;

/// <summary>The series by server. Where a server has several at once, as after a restart, the highest value counts.</summary>
internal sealed class ServerTimelines
{
    private static readonly (LoadMetric Metric, Signal Signal)[] Metrics =
    [
        (LoadMetric.Cpu, Signal.Cpu), (LoadMetric.BytesIn, Signal.BytesIn), (LoadMetric.BytesOut, Signal.BytesOut),
        (LoadMetric.DataBytes, Signal.Memory), (LoadMetric.Keys, Signal.Keys),
    ];

    private readonly Dictionary<Signal, Dictionary<string, float[]>> signals;
    private readonly Dictionary<string, float[]> asPrimary;

    public ServerTimelines(ExporterHistory history, ServerMatch match, WatchedCluster cluster)
    {
        signals = history.Series.ToDictionary(signal => signal.Key, signal => Merged(signal.Value, match));
        asPrimary = Merged(history.Series[Signal.Info].Where(s => s["role"] is "master" or "primary"), match);
        var audit = new ServerAudit(signals, cluster);
        (signals[Signal.Cpu], Doubts) = (audit.Load, audit.Doubts);
    }

    public IReadOnlyList<HistoryDoubt> Doubts { get; }

    /// <summary>The primaries whose CPU is known.</summary>
    public List<string> Primaries(int step) =>
        [.. asPrimary.Keys.Where(name => IsPrimary(name, step) && Value(Signal.Cpu, name, step) >= 0)];

    public int? ClusterSize(int step) => Value(Signal.ClusterSize, "", step) is >= 1 and var size ? (int)size : null;

    /// <summary>NaN if it is unknown.</summary>
    public double Value(Signal signal, string name, int step) => signals[signal].GetValueOrDefault(name)?[step] ?? double.NaN;

    /// <summary>For each metric, the highest value within each group of servers.</summary>
    public Dictionary<LoadMetric, double[]> Values(List<List<string>> groups, int step) => Metrics.ToDictionary(
        metric => metric.Metric, metric => groups.Select(group => group.Max(name => Value(metric.Signal, name, step))).ToArray());

    /// <summary>The mean of a shard's replicas; 0 without one.</summary>
    public double ReplicaCpu(Dictionary<string, int> shards, int shard, int step) => shards
        .Where(server => server.Value == shard && !IsPrimary(server.Key, step)).Select(server => Value(Signal.Cpu, server.Key, step))
        .Where(double.IsFinite).DefaultIfEmpty().Average();

    private bool IsPrimary(string name, int step) => asPrimary.GetValueOrDefault(name)?[step] > 0;

    private static Dictionary<string, float[]> Merged(IEnumerable<ExporterSeries> series, ServerMatch match) =>
        series.GroupBy(match.NameOf, s => s.Values).ToDictionary(
            server => server.Key, server => server.Aggregate((one, other) => [.. one.Zip(other, float.MaxNumber)]));
}
