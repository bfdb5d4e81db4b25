using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Members;

/// <summary>
/// Decides where replica migration has to be off. With it, each server of a shard that loses its last slot becomes a replica of the
/// receiver and copies all its data. A member that hears of that before it hears of the slots' new owner also answers CLUSTERDOWN.
/// </summary>
internal static class ReplicaMigration
{
    public const string Setting = "cluster-allow-replica-migration";

    /// <summary>The primaries and replicas of the draining shards that still own slots.</summary>
    public static IEnumerable<Server> ToDisable(ClusterView view, ClusterRecord record) => view.Shards
        .Where(shard => record.Draining.Contains(shard.Id) && view.Topology.Owners.Contains(shard.Primary.Id))
        .SelectMany(shard => shard.Servers).Where(server => !server.IsManaged);

    /// <summary>The servers on which a drain turned it off, and whose shard is no longer draining.</summary>
    public static IEnumerable<Server> ToRestore(ClusterView view, ClusterRecord record) => view.Shards
        .Where(shard => !record.Draining.Contains(shard.Id)).SelectMany(shard => shard.Servers)
        .Where(server => server.Now is not null && record.ReplicaMigrationDisabled.Contains(server.Id));

    /// <summary>Notes the servers that were changed, and forgets those that have left.</summary>
    public static ClusterRecord WithDisabled(ClusterRecord record, IReadOnlyList<string> changed) => changed.Count == 0 ? record
        : record with
        {
            ReplicaMigrationDisabled = [.. record.ReplicaMigrationDisabled.Intersect(record.Nodes.Select(node => node.Id)).Union(changed)],
        };

    public static string Refusal(Server server, string cause) =>
        $"{server.Name} needs {Setting} no before its shard is drained, or it joins another shard and copies all its data. "
        + $"ShardConsole cannot set that ({cause.TrimEnd('.')}). Allow CONFIG GET, and run this on the primary and on each replica: "
        + server.Run($"CONFIG SET {Setting} no");
}
