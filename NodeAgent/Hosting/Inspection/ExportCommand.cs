using System.Buffers;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Backup;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Hosting.Inspection;

/// <summary>"export FOLDER": writes the keys of a stopped node as commands for "redis-cli --pipe". Changes nothing.</summary>
internal static class ExportCommand
{
    /// <summary>Exit code 0, or 1 if something in the folder cannot be read. Readable shards are exported either way.</summary>
    public static int Run(string data, ICommandExecutor executor, Stream output, TextWriter errors)
    {
        try
        {
            return ExportFolder(data, executor, output, errors);
        }
        catch (IOException e)
        {
            errors.WriteLine($"The export is incomplete: {e.Message}");
            return 1;
        }
    }

    private static int ExportFolder(string data, ICommandExecutor executor, Stream output, TextWriter errors)
    {
        using var copy = StoreCopy.Open(data);
        var store = copy.Opening.Store;
        var problem = store is null ? copy.Opening.Message : store.LoadGroup(GenesisStore.Place).Damages.FirstOrDefault()?.Message;
        if (problem is not null || GenesisStore.Read(store!) is not { } genesis)
        {
            errors.WriteLine($"{data}: {problem ?? "the node belongs to no cluster yet, so it has no keys."}");
            return 1;
        }

        // Each shard is replayed twice, so that only one is in memory at a time: to choose each segment's copy, then to export it.
        var (copies, readable) = (new List<SegmentCopy>(), true);
        foreach (var group in store!.Groups.Where(g => g != GenesisStore.Place && g != HostedStore.Place && g != GroupId.Meta))
        {
            if (Replay(store, genesis, group, executor, machine => copies.AddRange(SegmentCopy.In(machine))) is { } damage)
            {
                errors.WriteLine($"Shard {group} is left out: {damage}");
                readable = false;
            }
        }

        var (chosen, keys) = (SegmentCopy.Newest(copies), 0L);
        foreach (var shard in chosen.GroupBy(c => c.Shard))
        {
            void Export(ShardMachine machine) => keys += shard.Sum(c => Write(machine.Segment(c.Segment).Table!, output));
            if (Replay(store, genesis, GroupId.Of(shard.Key), executor, Export) is { } damage)
            {
                errors.WriteLine($"Shard {shard.Key} is left out: {damage}");
                readable = false;
            }
        }

        output.Flush();
        errors.WriteLine($"Exported {keys} keys from {chosen.Count} of {genesis.SegmentCount} segments."
            + (chosen.Count < genesis.SegmentCount ? " This node has no copy of the others: export other nodes' folders too." : ""));
        return readable ? 0 : 1;
    }

    /// <summary>Null, or why the shard cannot be read.</summary>
    private static string? Replay(NodeStore store, Genesis genesis, GroupId group, ICommandExecutor executor, Action<ShardMachine> use)
    {
        var image = store.LoadGroup(group);
        var problem = image.Damages.FirstOrDefault()?.Message;
        if (problem is not null || GroupOpener.Restore(store, genesis, image, executor, out problem) is not { } machine)
        {
            return problem;
        }

        try
        {
            // To the end of the log: the stored commit index lags behind the writes that were acknowledged.
            while (machine.AppliedIndex < image.Log.LastIndex)
            {
                foreach (var entry in image.Log.Read(machine.AppliedIndex + 1, image.Log.LastIndex + 1, 1 << 20))
                {
                    _ = machine.Apply(entry, 2, null);
                }
            }

            use(machine);
            return null;
        }
        catch (InvalidDataException e)
        {
            return e.Message;
        }
        finally
        {
            foreach (var segment in machine.Segments)
            {
                segment.Table?.Dispose();
            }
        }
    }

    private static long Write(SegmentTable table, Stream output)
    {
        var record = new ArrayBufferWriter<byte>();
        var encode = BackupValues.WriterTo(record);
        table.VisitBucket(0, 1, (key, in value) =>
        {
            record.ResetWrittenCount();
            return encode(key, value) && RespExport.Write(output, KeyRecords.Read(record.WrittenMemory)) > 0;
        });
        return table.Count;
    }
}
