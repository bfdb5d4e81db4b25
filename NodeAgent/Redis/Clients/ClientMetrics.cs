using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Redis.Commands;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>Metrics of the client port.</summary>
internal sealed class ClientMetrics(ClientServices clients) : IMetricsSource
{
    /// <inheritdoc/>
    public IEnumerable<Metric> Metrics()
    {
        yield return Metric.Gauge("shardconsole_clients", "Connected clients.", clients.Clients.Count);
        yield return Metric.Counter("shardconsole_clients_refused_total", "Clients that were refused because as many were connected as may be.", clients.Stats.Rejected);
        yield return Metric.Counter("shardconsole_client_errors_total", "Commands that were answered with an error before they reached a shard.", clients.Stats.Errors);
        yield return Metric.Gauge("shardconsole_reply_bytes", "Memory of replies that clients have not taken yet, beside a small buffer for each.", clients.ReplyMemory.HeldBytes);
    }
}
