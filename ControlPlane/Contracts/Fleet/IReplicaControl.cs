using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>Optional for an <see cref="IFleet"/>: chooses the replicas and the leader of a shard.</summary>
internal interface IReplicaControl
{
    /// <summary>Starts a replica change and returns its id. Idempotent.</summary>
    Task<FleetAnswer> ReplaceReplicaAsync(GroupId group, ReplaceReplica request, CancellationToken cancellation);

    /// <summary>Sets the preferred leader of a shard. Leadership follows once that replica has caught up. Idempotent.</summary>
    Task<FleetAnswer> TransferLeaderAsync(ShardId shard, TransferLeader request, CancellationToken cancellation);

    /// <summary>Reverts a replica change that has not ended.</summary>
    Task<FleetAnswer> CancelReplicasAsync(ulong change, string by, string reason, CancellationToken cancellation);
}
