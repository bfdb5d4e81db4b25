using System.Buffers;
using ShardConsole.NodeAgent.Coordination.Recovery;
using ShardConsole.NodeAgent.Redis.Commands.Functions;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Shared.Backup;

namespace ShardConsole.NodeAgent.Hosting.Inspection;

/// <summary>"export FOLDER…": writes the keys of stopped nodes as commands for "redis-cli --pipe". Changes nothing.</summary>
internal static class ExportCommand
{
    /// <summary>Exit code 0, or 1 if a replica cannot be read. Readable shards are exported either way.</summary>
    public static int Run(IReadOnlyList<string> paths, ICommandExecutor executor, Stream output, TextWriter errors)
    {
        var folders = new List<SurvivorFolder>();
        try
        {
            foreach (var path in paths)
            {
                folders.Add(new SurvivorFolder(path, executor));
            }

            return Export(folders, output, errors);
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            errors.WriteLine($"The export is incomplete: {e.Message}");
            return 1;
        }
        finally
        {
            folders.ForEach(folder => folder.Dispose());
        }
    }

    /// <summary>
    /// The latest owner's copy of a segment; null if there is only a former or a future owner's. Unlike a recovery, an export leaves
    /// those out, because they may have deleted keys, or lack some.
    /// </summary>
    public static SegmentCopy? OwnersCopy(IReadOnlyList<SegmentCopy> copies)
    {
        // Retained at the source proves that the migration was committed, so the target's complete copy counts before it is activated.
        bool IsCommitted(SegmentCopy target) => copies.Any(source => source.State == SegmentState.Retained && source.Fence == target.Fence);
        var owned = copies.Where(c => c.State is SegmentState.Owned or SegmentState.Frozen).ToList();
        return owned.Count > 0 ? SegmentCopy.Best(owned)
            : copies.FirstOrDefault(c => c is { State: SegmentState.Importing, IsReady: true } && IsCommitted(c));
    }

    private static int Export(List<SurvivorFolder> folders, Stream output, TextWriter errors)
    {
        var nodes = SurvivorFolder.SurveyAll(folders);
        var damages = folders.SelectMany(folder => folder.Damages).ToList();
        foreach (var library in Libraries(folders, nodes, damages))
        {
            RespExport.WriteLibrary(output, library.Code);
        }

        damages.ForEach(errors.WriteLine);

        // As in a Raft election, the most up-to-date log holds every committed entry that any of the replicas holds.
        var replicas = folders.Zip(nodes).SelectMany(node => node.Second.Shards.Select(copy => new Replica(node.First, copy)))
            .ToLookup(replica => replica.Copy.Shard);
        var newest = replicas.ToDictionary(shard => shard.Key, shard => shard.MaxBy(r => (r.Copy.LastTerm, r.Copy.LastIndex))!);
        var chosen = newest.Values.SelectMany(replica => replica.Copy.Segments).GroupBy(copy => copy.Segment)
            .Select(copies => OwnersCopy([.. copies])).OfType<SegmentCopy>().ToList();
        var keys = 0L;
        foreach (var shard in chosen.GroupBy(copy => copy.Shard))
        {
            newest[shard.Key].Folder.Read(
                shard.Key, machine => keys += shard.Sum(copy => Write(machine.Segment(copy.Segment).Table!, output)));
        }

        output.Flush();
        var genesis = nodes[0].Genesis;
        errors.WriteLine($"Exported {keys} keys from {chosen.Count} of {genesis.SegmentCount} segments.");

        // This many replicas include one of every majority.
        var enough = (genesis.ReplicationFactor + 1) / 2;
        if (chosen.Count < genesis.SegmentCount || chosen.Exists(copy => replicas[copy.Shard].Count() < enough))
        {
            errors.WriteLine("Other nodes may hold further keys or newer writes. Name the folders of all nodes in one command.");
        }

        return damages.Count == 0 ? 0 : 1;
    }

    /// <summary>The libraries of the newest meta replica, after the imports that these nodes still owe.</summary>
    private static IEnumerable<StoredLibrary> Libraries(List<SurvivorFolder> folders, List<Survivor> nodes, List<string> damages)
    {
        var state = nodes.Select(node => node.Meta).OfType<MetaState>().MaxBy(meta => meta.AppliedIndex) ?? MetaState.Empty;
        if (state.Level < LibraryCommand.FirstLevel)
        {
            state = state with { Libraries = state.Libraries with { AwaitedImports = [.. nodes.Select(node => node.Id)] } };
        }

        foreach (var (folder, node) in folders.Zip(nodes))
        {
            var import = new ImportLibraries(node.Id, new LibraryFile(folder.Path).Read(out var damage));
            state = state with { Libraries = LibraryRules.Apply(state, import).Libraries };
            if (damage is not null)
            {
                damages.Add(damage);
            }
        }

        return state.Libraries.All;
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

    private sealed record Replica(SurvivorFolder Folder, ShardCopy Copy);
}
