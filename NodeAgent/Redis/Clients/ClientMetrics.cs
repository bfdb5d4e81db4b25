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
        yield return Metric.Counter("shardconsole_clients_refused_total", "Connections rejected because the client limit was reached.", clients.Stats.Rejected);
        yield return Metric.Counter("shardconsole_client_errors_total", "Commands rejected with an error before reaching a shard.", clients.Stats.Errors);
        yield return Metric.Gauge("shardconsole_reply_bytes", "Memory used by unsent replies, excluding each client's small fixed buffer.", clients.ReplyMemory.HeldBytes);
    }
}
