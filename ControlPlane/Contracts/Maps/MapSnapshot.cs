using System.Collections.Immutable;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts.Maps;

/// <summary>Who owned each segment and who led each shard at one time. Persisted as JSON: only add properties.</summary>
/// <param name="Shards">Ascending by id.</param>
internal sealed record MapSnapshot(ImmutableArray<ShardId> Owners, ImmutableArray<ShardPlacement> Shards)
{
    /// <summary>The snapshot in which the preferred leaders lead.</summary>
    public static MapSnapshot Of(ShardMap map, Func<NodeId, string> nameOf) =>
        new(map.Owners, [.. map.Shards.Select(s => new ShardPlacement(s.Id, s.PreferredLeader, nameOf(s.PreferredLeader), s.Replicas))]);

    /// <summary>A map without an epoch, whose preferred leaders are the leaders of that time.</summary>
    public ShardMap ToMap() => new() { Owners = Owners, Shards = [.. Shards.Select(s => new ShardInfo(s.Id, s.Replicas, s.Leader))] };
}

/// <summary>The nodes of a shard.</summary>
/// <param name="Leader">The leader or primary. While a shard has none, this is the last one.</param>
/// <param name="LeaderName">Its name at that time. The node may have left since.</param>
internal sealed record ShardPlacement(ShardId Id, NodeId Leader, string LeaderName, ImmutableArray<NodeId> Replicas)
{
    public bool Equals(ShardPlacement? other) =>
        other is not null && (Id, Leader, LeaderName) == (other.Id, other.Leader, other.LeaderName)
        && Replicas.SequenceEqual(other.Replicas);

    public override int GetHashCode() => HashCode.Combine(Id, Leader);
}
