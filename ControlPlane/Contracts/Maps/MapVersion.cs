using System.Collections.Immutable;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts.Maps;

/// <summary>The difference between two observations of the shard map. Persisted as JSON: only add properties.</summary>
/// <param name="At">The later observation, in whole milliseconds of model time.</param>
internal sealed record MapVersion(DateTimeOffset At, ImmutableArray<OwnerDelta> Owners, ImmutableArray<ShardDelta> Shards)
{
    /// <summary>The earlier observation, if the cluster was not watched between the two.</summary>
    public DateTimeOffset? UnobservedSince { get; init; }

    /// <summary>
    /// What happened, for users. It does not follow from <see cref="Owners"/>: a slot that another tool moves alone joins a segment of
    /// its new owner, and no segment changes hands.
    /// </summary>
    public ImmutableArray<MapChange> Changes { get; init; } = [];
}

internal readonly record struct OwnerDelta(SegmentId Segment, ShardId From, ShardId To);

/// <summary>Before is null for a new shard, and After for a removed one.</summary>
internal readonly record struct ShardDelta(ShardId Shard, ShardPlacement? Before, ShardPlacement? After);

/// <summary>Persisted, append-only, never renumber.</summary>
internal enum MapChangeKind
{
    Move = 0,
    Leader = 1,
}

/// <summary>Slots that moved between two shards, or a new leader of one shard.</summary>
/// <param name="FromNode">The leader of the source, or the former leader.</param>
/// <param name="Segments">The segments that hold the moved slots afterwards.</param>
/// <param name="Plan">The id of the plan that asked for it; null for failovers, leader balancing and other tools' own moves.</param>
internal sealed record MapChange(
    MapChangeKind Kind, ShardId From, ShardId To, string FromNode, string ToNode, ImmutableArray<SegmentId> Segments, SlotSet Slots,
    string? Plan)
{
    /// <summary>The former leader had not failed. Valkey and Redis do not tell, nor do the records of older releases.</summary>
    public bool IsHandover { get; init; }
}
