using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>Optional for an <see cref="IFleet"/>: consistency checks. Results appear in <see cref="FleetState.Integrity"/>.</summary>
internal interface IIntegrity
{
    /// <summary>Starts a consistency check of one shard, or of all shards if null.</summary>
    /// <returns>The shards whose check started. Empty if no leader could be reached.</returns>
    Task<IReadOnlyList<ShardId>> CompareAsync(ShardId? shard, string by, string reason, CancellationToken cancellation);

    /// <summary>Drops a segment from a shard that holds a copy but does not own it.</summary>
    Task<FleetAnswer> DropOrphanAsync(SegmentId segment, string by, string reason, CancellationToken cancellation);
}
