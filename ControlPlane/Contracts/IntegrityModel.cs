using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The known consistency of all replicas. Times are real time.</summary>
/// <param name="Shards">All shards, ascending.</param>
/// <param name="Checks">Consistency checks finished since the nodes started.</param>
/// <param name="Differences">Buckets in which replicas differed since then.</param>
/// <param name="Repaired">Buckets that were repaired since then.</param>
internal sealed record IntegrityView(
    IReadOnlyList<ShardIntegrityRow> Shards, IReadOnlyList<OrphanRow> Orphans, IReadOnlyList<MapDifferenceRow> Maps, long Checks, long Differences, long Repaired);

/// <summary>A shard's consistency checks.</summary>
/// <param name="Leader">The leader, which runs the checks; empty without one.</param>
/// <param name="Step">The current step; empty if no check is running.</param>
/// <param name="NextAt">When the next check is due; null if checks run only on demand or the time is unknown.</param>
/// <param name="Last">The latest check; null if none has run since the nodes started.</param>
internal sealed record ShardIntegrityRow(ShardId Shard, string Leader, string Step, DateTimeOffset? NextAt, ComparisonRow? Last);

/// <summary>A finished consistency check.</summary>
/// <param name="Index">The log index at which the replicas were compared; 0 if they were not.</param>
/// <param name="Compared">Names of nodes whose replicas were compared.</param>
/// <param name="Silent">Names of nodes that did not respond.</param>
/// <param name="Differences">Buckets that differed.</param>
/// <param name="Repaired">Buckets that were repaired.</param>
/// <param name="Listed">The first few differences.</param>
internal sealed record ComparisonRow(
    ShardId Shard, CheckOutcome Outcome, string Detail, string By, ulong Index, DateTimeOffset BeganAt, DateTimeOffset EndedAt, IReadOnlyList<string> Compared, IReadOnlyList<string> Silent,
    int Segments, long Buckets, long Keys, long ExchangedBytes, int Differences, int Repaired, IReadOnlyList<DifferenceRow> Listed);

/// <summary>A bucket in which replicas differed.</summary>
/// <param name="Bucket">-1: they differed in the segment's state, not in its data.</param>
/// <param name="Wrong">Names of nodes that differed from the majority.</param>
/// <param name="Bytes">Size of the repair.</param>
/// <param name="Result">"repaired", or why the repair failed.</param>
internal sealed record DifferenceRow(SegmentId Segment, int Bucket, int BucketCount, IReadOnlyList<string> Wrong, long Bytes, string Result);

/// <summary>A copy of a segment on a shard that does not own it and has no migration for it.</summary>
/// <param name="CanDrop">Whether the copy can be deleted. Copies in state Owned or Frozen never can.</param>
internal sealed record OrphanRow(SegmentId Segment, ShardId Holder, ShardId Owner, string State, ulong Migration, long Keys, long Bytes, DateTimeOffset Since, bool CanDrop);

/// <summary>A member whose map differs from the meta group's at the same epoch.</summary>
internal sealed record MapDifferenceRow(string Node, ulong Epoch, string Digest, string Expected);

/// <summary>The read side of integrity.</summary>
internal interface IIntegrityQueries
{
    /// <summary>How things stand.</summary>
    IntegrityView Integrity();

    /// <summary>Comparisons that ended while this control plane looked, newest first; the oldest are forgotten.</summary>
    IReadOnlyList<ComparisonRow> Comparisons();
}

/// <summary>What a person may do about integrity. Audited.</summary>
internal interface IIntegrityDesk
{
    /// <summary>Begins comparisons of one shard, or of all. Id of the outcome names the shards.</summary>
    Task<Outcome> CompareAsync(ShardId? shard, string by, string reason, CancellationToken cancellation);

    /// <summary>Drops an orphan. Nothing undoes it.</summary>
    Task<Outcome> DropOrphanAsync(SegmentId segment, string by, string reason, CancellationToken cancellation);
}
