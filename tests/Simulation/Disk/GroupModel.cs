using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Simulation.Disk;

/// <summary>A segment's checkpoint as it was written.</summary>
internal sealed record CheckpointModel(ulong Applied, uint State, ImmutableArray<uint> Chunks);

/// <summary>What a store must hold of one group: known from what was written to it, by no code of the store's.</summary>
/// <param name="First">First index that can be read.</param>
/// <param name="TermBefore">Term of the entry before it.</param>
/// <param name="Entries">Term and content of the entries from <paramref name="First"/> on.</param>
/// <param name="Record">Checksum of the group record; 0: there is none.</param>
internal sealed record GroupModel(
    HardState Hard, SnapshotMark Mark, ulong First, ulong TermBefore, ImmutableList<(ulong Term, uint Data)> Entries, uint Record, ImmutableSortedDictionary<int, CheckpointModel> Checkpoints)
{
    public static readonly GroupModel Empty = new(default, SnapshotMark.None, 1, 0, [], 0, ImmutableSortedDictionary<int, CheckpointModel>.Empty);

    public ulong Last => First + (ulong)Entries.Count - 1;

    public ulong TermOf(ulong index) => index + 1 == First ? TermBefore : Entries[(int)(index - First)].Term;

    /// <summary>What a store holds of a group, read as the node reads it when it starts.</summary>
    public static GroupModel Read(NodeStore store, GroupId group)
    {
        var image = store.LoadGroup(group);
        if (image.Damages.Count > 0)
        {
            throw new SimulationFailedException(Invariant.StoreHoldsWhatWasAcknowledged, image.Damages[0].Message);
        }

        var log = image.Log;
        var entries = log.Read(log.FirstIndex, log.LastIndex + 1, long.MaxValue).Select(e => (e.Term, Crc32C.Of(e.Data.Span)));
        var checkpoints = image.Checkpoints.ToImmutableSortedDictionary(c => (int)c.Segment.Value, c => new CheckpointModel(c.AppliedIndex, Crc32C.Of(c.State.Span), Chunks(store, c)));
        return new GroupModel(
            log.InitialHardState, log.Snapshot, log.FirstIndex, log.TermOf(log.FirstIndex - 1) ?? 0, [.. entries], image.Record.IsEmpty ? 0 : Crc32C.Of(image.Record.Span), checkpoints);
    }

    /// <inheritdoc/>
    public override string ToString()
    {
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"{Hard} mark {Mark.Index}/{Mark.Term} ({string.Join(' ', Mark.Configuration.Voters)}) before {TermBefore} from {First}:");
        Entries.ForEach(e => text.Append(CultureInfo.InvariantCulture, $" {e.Term}/{e.Data:x}"));
        text.Append(CultureInfo.InvariantCulture, $" record {Record:x}");
        foreach (var (segment, c) in Checkpoints)
        {
            text.Append(CultureInfo.InvariantCulture, $" segment {segment} at {c.Applied} {c.State:x}: {string.Join(' ', c.Chunks)}");
        }

        return text.ToString();
    }

    private static ImmutableArray<uint> Chunks(NodeStore store, CheckpointHeader header)
    {
        using var reader = store.ReadCheckpoint(header.Group, header.Segment)
            ?? throw new SimulationFailedException(Invariant.StoreHoldsWhatWasAcknowledged, $"The checkpoint of segment {header.Segment} cannot be read.");
        var chunks = ImmutableArray.CreateBuilder<uint>();
        while (true)
        {
            var status = reader.ReadNext(out var chunk);
            if (status != ChunkReadStatus.Chunk)
            {
                return status == ChunkReadStatus.End ? chunks.ToImmutable()
                    : throw new SimulationFailedException(Invariant.StoreHoldsWhatWasAcknowledged, $"Chunk {chunks.Count} of segment {header.Segment}: {status}.");
            }

            chunks.Add(Crc32C.Of(chunk.Span));
        }
    }
}
