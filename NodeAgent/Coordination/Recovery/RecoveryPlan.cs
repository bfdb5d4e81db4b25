using System.Collections.Immutable;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Coordination.Recovery;

/// <summary>The cluster that is built from the survivors.</summary>
/// <param name="Genesis">Its members are the survivors in the order given, under new ids.</param>
/// <param name="Meta">The first state of its meta group, as of <see cref="MetaState.AppliedIndex"/>.</param>
/// <param name="LostMembers">Names of the former members that are not among the survivors.</param>
internal sealed record RecoveryPlan(
    string FormerClusterId, Genesis Genesis, MetaState Meta, ImmutableArray<RecoveredShard> Shards, ImmutableArray<string> LostMembers)
{
    /// <summary>The slots of all segments with an outcome.</summary>
    public SlotSet Slots(SegmentOutcome outcome)
    {
        var width = Genesis.Map.SlotsPerSegment;
        return SlotSet.Of(Shards.SelectMany(s => s.Segments).Where(s => s.Outcome == outcome)
            .Select(s => new SlotRange(s.Segment.Value * width, ((s.Segment.Value + 1) * width) - 1)));
    }
}

/// <summary>A shard of the recovered cluster.</summary>
/// <param name="Host">Index of the survivor that holds its only replica.</param>
/// <param name="Source">That survivor's copy, or null if no replica survives.</param>
/// <param name="Surviving">How many replicas survive.</param>
internal sealed record RecoveredShard(ShardId Shard, int Host, ShardCopy? Source, int Surviving, ImmutableArray<RecoveredSegment> Segments);

/// <summary>A segment that a recovered shard owns.</summary>
internal sealed record RecoveredSegment(SegmentId Segment, SegmentOutcome Outcome, long Keys);
