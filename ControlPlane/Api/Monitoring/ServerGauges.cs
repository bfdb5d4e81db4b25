using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Monitoring;

/// <summary>The servers of a Valkey or Redis Cluster as gauges, with the cluster's name and the server's address.</summary>
internal static class ServerGauges
{
    public static void Add(Gauges gauges, ClusterSummary cluster, IReadOnlyList<NodeRow> nodes, IReadOnlyList<ServerClients> clients)
    {
        gauges.Add(
            "shardconsole_cluster_info", "Always 1. Join it to give other series the cluster's name.", "cluster", [(cluster.Name, 1)]);
        var (servers, seen) =
            (cluster.Capabilities.HasPrimaries ? nodes : [], clients.ToLookup(server => server.Node, server => server.Now));
        void PerServer(string name, string help, Func<NodeRow, double?> value) => gauges.Add(
            name, help, ["cluster", "server", "role"],
            servers.Select(node => (new[] { cluster.Name, node.Name, node.Role ?? "" }, value(node) ?? double.NaN)));
        void OfClients(string name, string help, Func<ClientFigures, double?> value) =>
            PerServer(name, help, node => seen[node.Name].FirstOrDefault() is { } figures ? value(figures) : null);
        static DimensionUse? Use(NodeRow node, string resource) =>
            node.State == NodeHealth.Alive ? node.Dimensions.FirstOrDefault(use => use.Name == resource) : null;

        PerServer(
            "shardconsole_server_up", "1 if the server responds to the control plane.", node => node.State == NodeHealth.Alive ? 1 : 0);
        PerServer("shardconsole_server_slots", "Slots that a primary serves.", node => node.IsPrimary ? node.SlotCount : null);
        PerServer("shardconsole_server_cpu_ratio", "CPU in use, as a ratio of the server's capacity.", node => Use(node, "cpu")?.Now);
        PerServer("shardconsole_server_predicted_cpu_ratio", "Its predicted peak within the horizon.", node => Use(node, "cpu")?.Peak);
        PerServer("shardconsole_server_memory_ratio", "Memory in use, as a ratio of its limit.", node => Use(node, "memory")?.Now);
        PerServer(
            "shardconsole_server_time_to_memory_full_seconds", "Time until its memory is predicted to be full.",
            node => Use(node, "memory")?.FullAt - cluster.Now is { } left ? Math.Max(0, left.TotalSeconds / cluster.ClockFactor) : null);
        OfClients("shardconsole_server_commands_per_second", "Commands of clients.", f => f.CommandsPerSecond);
        OfClients("shardconsole_server_latency_p99_seconds", "The 99th percentile of the time inside the server.", f => f.P99Ms / 1000);
        OfClients("shardconsole_server_round_trip_seconds", "The mean round trip of the control plane's PING.", f => f.RoundTripMs / 1000);
        OfClients("shardconsole_server_errors_per_second", "Error replies, without MOVED and ASK.", f => f.ErrorsPerSecond);
        OfClients("shardconsole_server_evictions_per_second", "Evicted keys.", f => f.EvictionsPerSecond);
        OfClients("shardconsole_server_rejected_connections_per_second", "Rejected connections.", f => f.RejectedPerSecond);
        OfClients(
            "shardconsole_server_replication_lag_bytes", "How far a primary's slowest replica is behind.", f => f.ReplicationLagBytes);
    }
}
