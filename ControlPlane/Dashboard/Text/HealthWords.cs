using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Text;

/// <summary>The cluster's status as the top bar and the overview show it.</summary>
internal static class HealthWords
{
    public static string Label(ClusterSummary summary) => summary.IsStarting ? "Starting" : Label(summary.Status);

    public static string Tone(ClusterSummary summary) => summary.IsStarting ? "" : Tone(summary.Status);

    public static string Label(ClusterStatus status) => status switch
    {
        ClusterStatus.Ok => "Healthy",
        ClusterStatus.Degraded => "Degraded",
        _ => "Down",
    };

    public static string Tone(ClusterStatus status) => status switch
    {
        ClusterStatus.Ok => "ok",
        ClusterStatus.Degraded => "warn",
        _ => "err",
    };

    /// <summary>"2 nodes down, 12 shards unavailable".</summary>
    public static string Counts(ClusterSummary summary)
    {
        if (summary.IsStarting)
        {
            return "waiting for nodes and leaders";
        }

        (int Count, string Noun, string State)[] counts =
        [
            (summary.NodesDown, "node", "down"),
            (summary.ShardsUnavailable, "shard", "unavailable"),
            (summary.ShardsUnderReplicated, "shard", "under-replicated"),
        ];
        var text = string.Join(", ", counts.Where(c => c.Count > 0).Select(c => $"{Show.Of(c.Count, c.Noun)} {c.State}"));
        return text.Length > 0 ? text : summary.Status == ClusterStatus.Ok ? "all nodes and shards up" : summary.StatusReason;
    }
}
