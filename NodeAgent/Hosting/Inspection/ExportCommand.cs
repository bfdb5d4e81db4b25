using System.Buffers;
using ShardConsole.NodeAgent.Coordination.Recovery;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Shared.Backup;

namespace ShardConsole.NodeAgent.Hosting.Inspection;

/// <summary>"export FOLDER": writes the keys of a stopped node as commands for "redis-cli --pipe". Changes nothing.</summary>
internal static class ExportCommand
{
    /// <summary>Exit code 0, or 1 if a replica cannot be read. Readable shards are exported either way.</summary>
    public static int Run(string data, ICommandExecutor executor, Stream output, TextWriter errors)
    {
        try
        {
            return ExportFolder(data, executor, output, errors);
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            errors.WriteLine($"The export is incomplete: {e.Message}");
            return 1;
        }
    }

    /// <summary>
    /// The latest owner's copy of a segment; null if the node has only a former or a future owner's. Unlike a recovery, an export must
    /// leave those out, because it may be loaded on top of other nodes' exports.
    /// </summary>
    public static SegmentCopy? OwnersCopy(IReadOnlyList<SegmentCopy> copies)
    {
        // Retained at the source proves that the migration was committed, so the target's complete copy counts before it is activated.
        bool IsCommitted(SegmentCopy target) => copies.Any(source => source.State == SegmentState.Retained && source.Fence == target.Fence);
        var owned = copies.Where(c => c.State is SegmentState.Owned or SegmentState.Frozen).ToList();
        return owned.Count > 0 ? SegmentCopy.Best(owned)
            : copies.FirstOrDefault(c => c is { State: SegmentState.Importing, IsReady: true } && IsCommitted(c));
    }

    private static int ExportFolder(string data, ICommandExecutor executor, Stream output, TextWriter errors)
    {
        using var folder = new SurvivorFolder(data, executor);
        var held = folder.Survey();
        foreach (var damage in folder.Damages)
        {
            errors.WriteLine(damage);
        }

        var chosen = held.Shards.SelectMany(shard => shard.Segments).GroupBy(copy => copy.Segment)
            .Select(copies => OwnersCopy([.. copies])).OfType<SegmentCopy>().ToList();
        var (keys, segments) = (0L, held.Genesis.SegmentCount);
        foreach (var shard in chosen.GroupBy(copy => copy.Shard))
        {
            folder.Read(shard.Key, machine => keys += shard.Sum(copy => Write(machine.Segment(copy.Segment).Table!, output)));
        }

        output.Flush();
        errors.WriteLine($"Exported {keys} keys from {chosen.Count} of {segments} segments."
            + (chosen.Count < segments ? " This node has no copy of the others: export other nodes' folders too." : ""));
        return folder.Damages.Count == 0 ? 0 : 1;
    }

    private static long Write(SegmentTable table, Stream output)
    {
        var record = new ArrayBufferWriter<byte>();
        var encoder = new BackupValues(table);
        var encode = encoder.WriterTo(record);
        table.ScanRange(0, ulong.MaxValue, (key, in value) =>
        {
            _ = encode(key, value);
            do
            {
                _ = RespExport.Write(output, KeyRecords.Read(record.WrittenMemory));
                record.ResetWrittenCount();
            }
            while (encoder.TryWriteLarge(record));

            return true;
        });
        return table.Count;
    }
}
