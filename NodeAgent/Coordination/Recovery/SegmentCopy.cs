using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Coordination.Recovery;

/// <summary>How much of a segment a recovery brings back.</summary>
internal enum SegmentOutcome
{
    /// <summary>The owner's copy, as of the end of the surviving replica's log.</summary>
    Recovered,

    /// <summary>The former owner's copy. Writes since the segment's last migration may be missing.</summary>
    Outdated,

    /// <summary>The target's copy of a migration that was still copying. Keys may be missing.</summary>
    Partial,

    /// <summary>No survivor holds a copy.</summary>
    Lost,
}

/// <summary>One shard's copy of a segment. Around a migration several shards hold one, each as of a different moment.</summary>
/// <param name="Fence">The last migration that the shard has entered or ended for this segment.</param>
/// <param name="IsReady">An import that equals its frozen source.</param>
internal sealed record SegmentCopy(ShardId Shard, SegmentId Segment, SegmentState State, ulong Fence, bool IsReady, long Keys)
{
    public SegmentOutcome Outcome => State switch
    {
        SegmentState.Importing when !IsReady => SegmentOutcome.Partial,
        SegmentState.Retained => SegmentOutcome.Outdated,
        _ => SegmentOutcome.Recovered,
    };

    public static SegmentCopy Of(ShardId shard, SegmentReplica segment) =>
        new(shard, segment.Id, segment.State, segment.Fence, segment.Ready, segment.Table?.Count ?? 0);

    /// <summary>
    /// The newest complete copy, else the newest partial one. The shard map cannot decide this, since the surviving replicas of the
    /// meta group and of each shard lag independently. Migration ids rise, and within one migration the segment is first closed
    /// (Frozen, or Importing and ready), then Retained by its source, then Owned by the shard that serves it afterwards.
    /// </summary>
    public static SegmentCopy Best(IEnumerable<SegmentCopy> copies) => copies.MaxBy(c => (
        c.Outcome != SegmentOutcome.Partial,
        c.Fence,
        c.State switch { SegmentState.Owned => 3, SegmentState.Retained => 2, SegmentState.Frozen => 1, _ => 0 }))!;
}
