namespace ShardConsole.ControlPlane.Load.Prometheus.Core;

/// <summary>Which series are which of today's servers. A server is followed into the past by its pod, or else by its instance.</summary>
internal sealed class ServerMatch
{
    private const int MostNamed = 3;

    private static readonly string[] OwnLabels = ["instance", "pod", "run_id", "process_id", "tcp_port", "role", "master_replid"];

    private readonly bool byPod;

    /// <exception cref="PrometheusException">The series are not exactly those of this cluster.</exception>
    public ServerMatch(IReadOnlyList<ExporterSeries> current, WatchedCluster cluster, string selector)
    {
        if (current.Count == 0)
        {
            throw new PrometheusException(
                $"No current series redis_instance_info matches {selector}. Check the selector, and that redis_exporter is scraped.");
        }

        // One exporter pod can scrape many servers. Backfilled data has a restarted server twice, but on one port.
        byPod = current.GroupBy(s => (s["namespace"], s["pod"]))
            .All(pod => pod.DistinctBy(s => (s["instance"], s["tcp_port"])).Count() == 1);
        var found = current.Select(series => (Series: series, Server: Find(series, cluster))).ToList();
        var own = found.FindAll(f => f.Server is not null);
        Shards = own.DistinctBy(f => NameOf(f.Series)).ToDictionary(f => NameOf(f.Series), f => f.Server!.Shard);
        var foreign = current.Where(series => !Shards.ContainsKey(NameOf(series))).ToList();
        if (own.Count == 0)
        {
            throw new PrometheusException(
                $"{selector} matches only servers of another cluster ({Named(foreign.Select(NameOf))}). "
                + $"Select the series of {cluster.Primaries[0]} and its peers.");
        }

        if (foreign.Count > 0)
        {
            throw new PrometheusException(
                $"{selector} also matches servers outside this cluster ({Named(foreign.Select(NameOf))}). "
                + $"Add {Distinction([.. own.Select(f => f.Series)], foreign)} to the selector.");
        }

        if (cluster.Primaries.Where((_, shard) => !Shards.ContainsValue(shard)).ToList() is [_, ..] missing)
        {
            throw new PrometheusException(
                $"{selector} matches no server of the shard of {Named(missing)}. Widen the selector, or scrape every server.");
        }
    }

    /// <summary>The shard of each server, by <see cref="NameOf"/>.</summary>
    public Dictionary<string, int> Shards { get; }

    public string NameOf(ExporterSeries series) => !byPod || series["pod"] == "" ? series["instance"]
        : series["namespace"] == "" ? series["pod"] : $"{series["namespace"]}/{series["pod"]}";

    // The address serves when a server has restarted since it was last polled or scraped.
    private static WatchedServer? Find(ExporterSeries series, WatchedCluster cluster)
    {
        var instance = series["instance"].Split("://")[^1];
        var address = $"{instance[..Math.Max(0, instance.LastIndexOf(':'))]}:{series["tcp_port"]}";
        return cluster.Servers.FirstOrDefault(server => server.RunId != "" && server.RunId == series["run_id"])
            ?? cluster.Servers.FirstOrDefault(server => server.Address == instance || server.Address == address);
    }

    // The labels that redis_instance_info adds are on no other series, so a selector cannot use them.
    private static string Distinction(List<ExporterSeries> own, List<ExporterSeries> foreign) =>
        own[0].Labels.Where(label => !OwnLabels.Contains(label.Key) && !label.Key.StartsWith("redis_", StringComparison.Ordinal)
                && label.Key is not ("os" or "maxmemory_policy" or "valkey_version")
                && own.TrueForAll(s => s[label.Key] == label.Value) && foreign.TrueForAll(s => s[label.Key] != label.Value))
            .Select(label => $"{label.Key}=\"{label.Value}\"").FirstOrDefault() ?? "a label that only this cluster has";

    private static string Named(IEnumerable<string> names) => names.Distinct().Order(StringComparer.Ordinal).ToList() is var all
        && all.Count > MostNamed ? $"{string.Join(", ", all.Take(MostNamed))} and {all.Count - MostNamed} more" : string.Join(", ", all);
}
