using System.Collections.Immutable;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Coordination.Recovery;

/// <summary>What the data folder of a surviving node holds, without the keys.</summary>
/// <param name="Meta">Its replica of the meta group, or null if it has none.</param>
internal sealed record Survivor(NodeId Id, Genesis Genesis, MetaState? Meta, ImmutableArray<ShardCopy> Shards);

/// <summary>A replica of a shard after its whole log was applied.</summary>
/// <param name="LastTerm">With <paramref name="LastIndex"/> the end of its log.</param>
/// <param name="LastEntryMs">The time in its newest entry, Unix milliseconds; 0 if it has none.</param>
/// <param name="Segments">The segments of which it holds data.</param>
internal sealed record ShardCopy(ShardId Shard, ulong LastTerm, ulong LastIndex, long LastEntryMs, ImmutableArray<SegmentCopy> Segments)
{
    public static ShardCopy Of(ShardMachine machine, ulong lastTerm, ulong lastIndex) => new(
        machine.Shard, lastTerm, lastIndex, machine.GroupTimeMs,
        [.. machine.Segments.Where(s => s.State != SegmentState.Absent).Select(s => SegmentCopy.Of(machine.Shard, s))]);
}
