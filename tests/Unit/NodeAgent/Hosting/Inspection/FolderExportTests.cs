using System.Text;
using ShardConsole.NodeAgent.Hosting.Inspection;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Coordination.Replicas;
using ShardConsole.Unit.NodeAgent.Redis.Commands.Scripts;

namespace ShardConsole.Unit.NodeAgent.Hosting.Inspection;

public sealed class FolderExportTests : IDisposable
{
    private static readonly Genesis Founded = MetaScript.Found(3).State.Genesis!;

    private readonly string root = Directory.CreateTempSubdirectory("shardconsole-export-").FullName;

    public void Dispose() => Directory.Delete(root, recursive: true);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Each_shard_is_read_from_its_newest_log_in_any_order_of_the_folders(bool isReversed)
    {
        // Node 1 has missed a deletion in shard 1. In shard 2, node 2 has a longer log of an earlier term.
        string[] folders =
        [
            Folder(node: 1, new Log(1, Term: 2, "SET deleted 1", "SET a old"), new Log(2, Term: 3, "SET b new")),
            Folder(
                node: 2, new Log(1, Term: 2, "SET deleted 1", "SET a old", "DEL deleted", "SET a new"),
                new Log(2, Term: 2, "SET b old", "SET uncommitted 1")),
        ];

        var (commands, _) = Export(isReversed ? [folders[1], folders[0]] : folders);

        Assert.Equal(["SET a new", "SET b new"], commands.Order());
    }

    [Fact]
    public void One_replica_of_three_is_reported_as_possibly_outdated()
    {
        Log[] all = [.. Founded.Map.Shards.Select(shard => new Log(shard.Id.Value, Term: 2, "SET a 1"))];
        var (one, two) = (Folder(node: 1, all), Folder(node: 2, all));

        Assert.Contains("newer writes", Export(one).Messages, StringComparison.Ordinal);
        Assert.DoesNotContain("newer writes", Export(one, two).Messages, StringComparison.Ordinal);
    }

    [Fact]
    public void The_newest_version_of_a_function_library_is_exported()
    {
        string[] folders = [Folder(node: 1), Folder(node: 2)];
        LibraryCluster.WriteFile(folders[0], result: 2, writtenMs: 6000);
        LibraryCluster.WriteFile(folders[1], result: 1, writtenMs: 5000);

        Assert.Equal(["FUNCTION LOAD REPLACE", LibraryCluster.Code(2)], Export(folders).Commands);
    }

    private static (IEnumerable<string> Commands, string Messages) Export(params string[] folders)
    {
        using var output = new MemoryStream();
        using var errors = new StringWriter();
        Assert.Equal(0, ExportCommand.Run(folders, new CommandExecutor(CommandTable.Default), output, errors));
        var words = Encoding.ASCII.GetString(output.ToArray()).Split("\r\n").Where(line => line is [not ('*' or '$'), ..]);
        return (words.Chunk(3).Select(command => string.Join(' ', command)), errors.ToString());
    }

    private static byte[] Encode(string command)
    {
        var encoder = new CommandEncoder();
        Array.ForEach(command.Split(' '), word => encoder.Add(Encoding.ASCII.GetBytes(word)));
        return encoder.ToArray();
    }

    private string Folder(ulong node, params Log[] logs)
    {
        var (path, batch) = (Path.Combine(root, $"n{node}"), new StoreBatch());
        batch.SetClusterId(Founded.ClusterId);
        batch.SetRecord(GenesisStore.Place, GenesisStore.Encode(Founded));
        foreach (var log in logs)
        {
            var group = new GroupId(log.Shard);
            var segment = new SegmentId((ushort)Founded.Map.Owners.IndexOf(group.Shard));
            batch.SetHardState(group, new HardState(log.Term, 0, 1));
            batch.InstallSnapshot(group, new SnapshotMark(1, 1, ConfigurationState.OfVoters([1, 2, 3])));
            var commands = log.Commands.Select(command => ShardEntryCodec.Command(segment, Encode(command)));
            batch.Append(group, [.. commands.Select((data, i) => new Entry(log.Term, (ulong)i + 2, EntryKind.Normal, data))]);
        }

        using var store = NodeStore.Open(new StoreOptions { Folder = path }, () => node).Store!;
        Assert.True(store.Commit(batch).Succeeded);
        return path;
    }

    private sealed record Log(ushort Shard, ulong Term, params string[] Commands);
}
