using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Plans;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Hosting.Node.Health;

/// <summary>Metrics of the node's health: elections, replica lag, migrations, disk and certificates.</summary>
internal sealed class HealthMetrics(
    NodeHealthMonitor health, RaftSampler raft, NodeHost host, ClusterKnowledge knowledge, IMigrationView migrations,
    TlsCertificates certificates) : IMetricsSource
{
    public IEnumerable<Metric> Metrics()
    {
        var (sample, disk, writer) = (raft.Latest, health.Disk, host.Writer);
        var phases = migrations.Migrations.ToLookup(migration => migration.Phase);
        return
        [
            Metric.Gauge("shardconsole_node_healthy", "1 while /health returns 200.", health.NotServing is null ? 1 : 0),
            Metric.Counter("shardconsole_raft_elections_total", "Elections in the node's Raft groups.", sample?.Elections ?? 0),
            Metric.Gauge("shardconsole_raft_leaderless_groups", "Groups of the node that have lost their quorum.", sample?.Leaderless ?? 0),
            Gauge(
                "shardconsole_replica_lag_entries", "Committed log entries that a replica lacks, for the groups that the node leads.",
                (sample?.Lags ?? []).Select(lag =>
                    new MetricSample([("group", lag.Group.ToString()), ("replica", knowledge.NameOf(lag.Replica))], lag.Entries))),
            Gauge(
                "shardconsole_migrations", "Migrations under way, as the node's replica of the meta group knows them.",
                Enum.GetValues<MigrationPhase>().Where(phase => !phase.IsEnded())
                    .Select(phase => new MetricSample([("phase", phase.ToString().ToLowerInvariant())], phases[phase].Count()))),
            Gauge("shardconsole_disk_free_bytes", "Free space on the data folder's disk.", disk is null ? [] : [new([], disk.FreeBytes)]),
            Gauge("shardconsole_disk_size_bytes", "Size of the data folder's disk.", disk is null ? [] : [new([], disk.SizeBytes)]),
            Metric.Histogram(
                "shardconsole_store_commit_duration_seconds", "Duration of the store's transactions, including fsync.",
                [.. StoreWriter.DurationBoundsMs.Select(ms => ms / 1000.0)], writer.CommitsByDuration, writer.CommitSeconds),
            Gauge(
                "shardconsole_certificate_expiry_seconds", "Time until a loaded TLS certificate expires.",
                certificates.Expiries.Select(e => new MetricSample([("file", e.File)], Math.Floor(e.Remaining.TotalSeconds)))),
        ];
    }

    private static Metric Gauge(string name, string help, IEnumerable<MetricSample> samples) =>
        new(name, help, MetricKind.Gauge, [.. samples]);
}
