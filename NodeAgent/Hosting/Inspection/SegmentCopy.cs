using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Hosting.Inspection;

/// <summary>A segment in one of a node's replicas. Around a migration, two of them hold the same segment.</summary>
internal sealed record SegmentCopy(ShardId Shard, SegmentId Segment, SegmentState State, ulong Epoch, ulong Migration, bool Ready)
{
    public static IEnumerable<SegmentCopy> In(ShardMachine machine) => machine.Segments.Where(s => s.State != SegmentState.Absent)
        .Select(s => new SegmentCopy(machine.Shard, s.Id, s.State, s.Epoch, s.Migration, s.Ready));

    /// <summary>The latest owner's copy of each segment. A segment is left out if the node has only a former or a future owner's.</summary>
    public static List<SegmentCopy> Newest(IEnumerable<SegmentCopy> copies) =>
        [.. copies.GroupBy(c => c.Segment).Select(Choose).OfType<SegmentCopy>()];

    // One replica may lag and still own what another has taken over; the epoch decides. Retained at the source proves that the
    // migration was committed, so the target's complete copy is the owner's even before it is activated.
    private static SegmentCopy? Choose(IEnumerable<SegmentCopy> copies) =>
        copies.Where(c => c.State is SegmentState.Owned or SegmentState.Frozen).MaxBy(c => c.Epoch)
        ?? copies.FirstOrDefault(target => target is { State: SegmentState.Importing, Ready: true }
            && copies.Any(source => source.State == SegmentState.Retained && source.Migration == target.Migration));
}
