using System.Text;
using ShardConsole.NodeAgent.Hosting.Inspection;
using ShardConsole.NodeAgent.Hosting.Recovery;
using ShardConsole.NodeAgent.Membership;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Commands.Functions;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Startup;
using ShardConsole.Unit.NodeAgent.Coordination.Replicas;
using ShardConsole.Unit.NodeAgent.Redis.Commands.Scripts;

namespace ShardConsole.Unit.NodeAgent.Hosting.Recovery;

public sealed class RecoverCommandTests : IDisposable
{
    private static readonly Genesis Founded = MetaScript.Found(3).State.Genesis!;

    private readonly string root = Directory.CreateTempSubdirectory("shardconsole-recover-").FullName;

    private string Target => Path.Combine(root, "new");

    public void Dispose() => Directory.Delete(root, recursive: true);

    [Fact]
    public void Two_survivors_keep_their_shards_with_the_entries_above_the_stored_commit_index_and_are_fenced()
    {
        var (one, two) = (Folder("one", node: 1, shard: 1, "a", "b"), Folder("two", node: 2, shard: 2, "c"));
        File.WriteAllText(Path.Combine(one, "cluster.key"), "the key of the cluster");

        var (exitCode, output) = Run(one, two, "--to", Target, "--accept-data-loss");

        Assert.True(exitCode == 0, output);
        Assert.Equal(["\"a\"", "\"b\""], KeysIn("n1"));
        Assert.Equal(["\"c\""], KeysIn("n2"));
        Assert.Equal(0, InspectionCommands.TryRun(["verify", Path.Combine(Target, "n1")], TextWriter.Null, TextWriter.Null));
        Assert.Equal("the key of the cluster", File.ReadAllText(Path.Combine(Target, "n1", "cluster.key")));
        Assert.Throws<StartupException>(() => RecoveryFence.ThrowIfSet(two));
        AssertRefused("was recovered already", one, "--to", Target + "2", "--accept-data-loss");
    }

    [Fact]
    public void Function_libraries_that_were_not_imported_yet_reach_the_new_folder()
    {
        var folder = Folder("one", node: 1, shard: 1);
        LibraryCluster.WriteFile(folder, result: 1, writtenMs: 5000);

        Assert.Equal(0, Run(folder, "--to", Target, "--accept-data-loss").Item1);

        var library = Assert.Single(new LibraryFile(Path.Combine(Target, "n1")).Read(out _));
        Assert.Equal(("lib", 5000), (library.Name, library.FileTimeMs));
    }

    [Fact]
    public void Without_a_target_it_names_the_lost_slots_and_changes_nothing()
    {
        var folder = Folder("one", node: 1, shard: 1, "a");
        var before = Directory.GetFiles(folder).Order().Select(File.ReadAllBytes).ToList();

        var (exitCode, output) = Run(folder);

        var lost = Founded.Map.Owners.Count(o => o.Value != 1) * Founded.Map.SlotsPerSegment;
        Assert.Equal(0, exitCode);
        Assert.Contains($"ALL KEYS, because no copy survives, in {lost} slots", output, StringComparison.Ordinal);
        Assert.Equal(before, Directory.GetFiles(folder).Order().Select(File.ReadAllBytes));
    }

    [Fact]
    public void Bad_input_is_refused_before_anything_is_written()
    {
        var folder = Folder("one", node: 1, shard: 1);
        var foreign = Folder("foreign", node: 2, shard: 1);
        using (var store = NodeStore.Open(new StoreOptions { Folder = foreign }, () => 2).Store!)
        {
            var batch = new StoreBatch();
            batch.SetRecord(GenesisStore.Place, GenesisStore.Encode(Founded with { ClusterId = "other" }));
            Assert.True(store.Commit(batch).Succeeded);
            AssertRefused("Stop the node that uses it", foreign, "--to", Target, "--accept-data-loss");
        }

        AssertRefused("--help");
        AssertRefused("needs --accept-data-loss", folder, "--to", Target);
        AssertRefused("needs --to", folder, "--accept-data-loss");
        AssertRefused("is not an empty directory", folder, "--to", folder, "--accept-data-loss");
        AssertRefused("There is no node.db", root, "--to", Target, "--accept-data-loss");
        AssertRefused("are both of node", folder, folder, "--to", Target, "--accept-data-loss");
        AssertRefused("folders of one cluster", folder, foreign, "--to", Target, "--accept-data-loss");
        Assert.False(Directory.Exists(Target) || RecoveryFence.IsSet(folder));
    }

    private static (int? ExitCode, string Output) Run(params string[] arguments)
    {
        using var output = new StringWriter { NewLine = "\n" };
        return (RecoverCommand.TryRun(["recover", .. arguments], output, output), output.ToString());
    }

    private static void AssertRefused(string reason, params string[] arguments)
    {
        var (exitCode, output) = Run(arguments);
        Assert.Equal(2, exitCode);
        Assert.Contains(reason, output, StringComparison.Ordinal);
    }

    private List<string> KeysIn(string name)
    {
        using var dump = new StringWriter { NewLine = "\n" };
        Assert.Equal(0, InspectionCommands.TryRun(["dump", Path.Combine(Target, name)], dump, dump));
        return [.. dump.ToString().Split('\n').Select(line => line.Split(' ')).Where(words => words[0] == "key").Select(words => words[2])];
    }

    /// <summary>A node's folder with one shard, whose log sets the keys without being marked as committed.</summary>
    private string Folder(string name, ulong node, ushort shard, params string[] keys)
    {
        var (path, group, batch) = (Path.Combine(root, name), new GroupId(shard), new StoreBatch());
        var segment = new SegmentId((ushort)Founded.Map.Owners.IndexOf(group.Shard));
        byte[] Set(string key) => new CommandEncoder().Add("SET"u8).Add(Encoding.ASCII.GetBytes(key)).Add("v"u8).ToArray();
        batch.SetClusterId(Founded.ClusterId);
        batch.SetRecord(GenesisStore.Place, GenesisStore.Encode(Founded));
        batch.SetHardState(group, new HardState(2, 0, 1));
        batch.InstallSnapshot(group, new SnapshotMark(1, 1, ConfigurationState.OfVoters([1, 2, 3])));
        var commands = keys.Select(key => ShardEntryCodec.Command(segment, Set(key)));
        batch.Append(group, [.. commands.Select((data, i) => new Entry(2, (ulong)i + 2, EntryKind.Normal, data))]);
        using var store = NodeStore.Open(new StoreOptions { Folder = path }, () => node).Store!;
        Assert.True(store.Commit(batch).Succeeded);
        return path;
    }
}
