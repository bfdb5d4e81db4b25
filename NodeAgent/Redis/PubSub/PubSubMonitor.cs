using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.PubSub;

/// <summary>The metrics and log lines of pub/sub.</summary>
internal sealed partial class PubSubMonitor(Broker broker, PublishRelay relay, ILogger<PubSubMonitor> log) : IMetricsSource
{
    /// <summary>Begins to log evictions. Call before the ports open.</summary>
    public void Listen() => broker.Evicting += OnEvicting;

    /// <inheritdoc/>
    public IEnumerable<Metric> Metrics()
    {
        var counts = broker.Counts;
        return
        [
            Metric.Gauge("shardconsole_pubsub_subscribers", "Clients with at least one subscription.", counts.Subscribers),
            Metric.Gauge("shardconsole_pubsub_queued_bytes", "Memory of messages that subscribers have not taken yet.", counts.QueuedBytes),
            Metric.Counter("shardconsole_pubsub_deliveries_total", "Messages queued for a subscriber.", counts.Delivered),
            Metric.Counter("shardconsole_pubsub_slow_subscribers_total", "Subscribers disconnected for falling behind.", counts.Evictions),
            Metric.Counter("shardconsole_pubsub_peer_dropped_total", "Messages dropped for an unreachable or slow node.", relay.Dropped),
        ];
    }

    private void OnEvicting(ClientSession session, string reason) => Disconnected(log, session.Id, session.Address, session.Name, reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Disconnected the slow subscriber id={Id} addr={Address} name={Name}: {Reason}")]
    private static partial void Disconnected(ILogger logger, long id, string address, string name, string reason);
}
