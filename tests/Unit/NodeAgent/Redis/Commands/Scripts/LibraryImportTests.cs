using ShardConsole.NodeAgent.Redis.Commands.Functions;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Redis.Commands.Transactions;
using static ShardConsole.Unit.NodeAgent.Redis.Commands.Scripts.LibraryCluster;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Scripts;

/// <summary>The upgrade from nodes that store libraries in their own folders.</summary>
public sealed class LibraryImportTests : IAsyncDisposable
{
    private readonly LibraryCluster cluster = new(level: LibraryCommand.FirstLevel - 1);

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    [Fact]
    public async Task Among_older_nodes_a_node_runs_its_own_libraries_and_refuses_changes()
    {
        WriteFile(cluster.Folder(2), result: 1, writtenMs: 5000);
        var two = cluster.Start(2);

        Assert.Equal(":1|$3|lib", await two.PipeAsync($"FCALL f 0|{LoadCommand(1)}"));
        Assert.Matches(@"^(-TRYAGAIN [^|]*\|){2}:1$", await two.PipeAsync($"{LoadCommand(2)}|FUNCTION FLUSH|FCALL f 0"));
    }

    [Theory]
    [InlineData(1, 2, 3)]
    [InlineData(3, 2, 1)]
    public async Task The_file_that_was_written_last_wins_in_any_order_and_all_files_are_kept(params int[] order)
    {
        WriteFile(cluster.Folder(1), result: 1, writtenMs: 5000);
        WriteFile(cluster.Folder(2), result: 2, writtenMs: 6000);
        var clients = Enumerable.Range(1, 3).Select(cluster.Start).ToList();

        Raise();
        await cluster.ImportAsync(order);

        Assert.Equal([":2", ":2", ":2"], await Task.WhenAll(clients.Select(client => client.PipeAsync("FCALL f 0"))));
        Assert.Equal(["functions.json.imported"], Directory.GetFiles(cluster.Folder(1)).Select(Path.GetFileName));
    }

    [Fact]
    public async Task Changes_wait_for_the_last_import_and_a_restart_brings_no_old_version_back()
    {
        WriteFile(cluster.Folder(3), result: 1, writtenMs: 5000);
        var one = cluster.Start(1);
        cluster.Start(2);
        cluster.Start(3);
        Raise();
        await cluster.ImportAsync(1, 2);

        Assert.StartsWith("-TRYAGAIN Node n3 has not", await one.PipeAsync(LoadCommand(2)), StringComparison.Ordinal);
        await cluster.ImportAsync(3);
        Assert.Equal("$3|lib", await one.PipeAsync(LoadCommand(2)));
        Assert.Equal(":2", await cluster.Start(3).PipeAsync("FCALL f 0"));
    }

    [Fact]
    public async Task A_node_that_crashed_during_its_import_refuses_calls_until_it_has_repeated_it()
    {
        WriteFile(cluster.Folder(1), result: 1, writtenMs: 5000);
        Raise();
        new LibraryFile(cluster.Folder(1)).Retire();
        var one = cluster.Start(1);

        Assert.StartsWith("-TRYAGAIN", await one.PipeAsync("FCALL f 0"), StringComparison.Ordinal);
        await cluster.ImportAsync(1);
        cluster.Clock.Advance(LibraryCache.Lease);
        Assert.Equal(":1", await one.PipeAsync("FCALL f 0"));
    }

    [Fact]
    public void A_member_that_has_left_is_not_awaited_and_cannot_import_over_a_later_change()
    {
        Raise();
        var state = cluster.Meta.State with { Members = [] };
        var loaded = LibraryRules.Apply(state, new LoadLibrary(new StoredLibrary("lib", [2], []), Replaces: false));
        var late = new ImportLibraries(new NodeId(3), [new StoredLibrary("lib", [1], []) { FileTimeMs = 5000 }]);

        Assert.True(loaded.Answer.Accepted);
        Assert.Same(loaded.Libraries, LibraryRules.Apply(state with { Libraries = loaded.Libraries }, late).Libraries);
    }

    [Theory]
    [InlineData("[{")]
    [InlineData("[null]")]
    [InlineData("[{}]")]
    [InlineData("""[{"Name":"other","Code":"#!lua name=lib\n","Functions":[]}]""")]
    [InlineData("""[{"Name":"lib","Code":"#!lua name=lib\n--\u0301","Functions":[]}]""")]
    [InlineData("""[{"Name":"lib","Code":"#!lua name=lib\n","Functions":[{"Name":"one","Flags":[null],"Description":null}]}]""")]
    public async Task A_damaged_file_is_named_and_kept_and_does_not_stop_the_upgrade(string text)
    {
        var file = new LibraryFile(cluster.Folder(1));
        await File.WriteAllTextAsync(Path.Combine(cluster.Folder(1), LibraryFile.Name), text);
        Assert.Empty(file.Read(out var damage));
        cluster.Start(1);

        Raise();
        await cluster.ImportAsync(1);

        Assert.Contains("functions.json is damaged", damage, StringComparison.Ordinal);
        Assert.Equal(text, await File.ReadAllTextAsync(file.ImportedPath));
    }

    private void Raise() => cluster.Meta.Apply(new RaiseLevel(0, LibraryCommand.FirstLevel));
}
