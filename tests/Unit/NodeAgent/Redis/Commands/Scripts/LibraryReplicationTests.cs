using System.Text;
using ShardConsole.NodeAgent.Redis.Commands.Functions;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Unit.NodeAgent.Redis.Commands.Transactions;
using static ShardConsole.Unit.NodeAgent.Redis.Commands.Scripts.LibraryCluster;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Scripts;

/// <summary>Function libraries across nodes. In commands and replies, | stands for the end of a line.</summary>
public sealed class LibraryReplicationTests : IAsyncDisposable
{
    private const string Loaded = "$3|lib";
    private const string Unavailable = $"-{LibraryCache.NoLeader}";

    private readonly LibraryCluster cluster = new();

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    [Fact]
    public async Task Every_node_follows_an_acknowledged_change()
    {
        var (one, two) = (cluster.Start(1), cluster.Start(2));
        Assert.Equal("-ERR Function not found", await one.PipeAsync("FCALL f 0"));

        Assert.Equal(Loaded, await two.PipeAsync(LoadCommand(1)));
        Assert.Equal(":1|:1", await one.PipeAsync("FCALL f 0|FCALL f 1 a"));
        Assert.Equal(Loaded, await one.PipeAsync(LoadCommand(2)));
        Assert.Equal(":2", await two.PipeAsync("FCALL f 1 a"));
        Assert.Equal(":2", await cluster.Start(3).PipeAsync("FCALL f 0"));
        Assert.Equal("+OK", await one.PipeAsync("FUNCTION FLUSH"));
        Assert.Equal("*0", await two.PipeAsync("FUNCTION LIST"));
    }

    [Fact]
    public async Task A_node_that_is_cut_off_refuses_instead_of_running_a_replaced_version()
    {
        var (one, two) = (cluster.Start(1), cluster.Start(2));
        await one.PipeAsync(LoadCommand(1));
        Assert.Equal(":1", await two.PipeAsync("FCALL f 0"));
        cluster.Loses = from => from == 2;

        Assert.Equal(":1", await two.PipeAsync("FCALL f 0"));
        Assert.Equal(Loaded, await one.PipeAsync(LoadCommand(2)));
        Assert.Equal($"{Unavailable}|{Unavailable}", await two.PipeAsync($"FCALL f 1 a|{LoadCommand(3)}"));
        Assert.Equal(":2", await one.PipeAsync("FCALL f 0"));
    }

    [Fact]
    public async Task A_repeated_load_is_acknowledged_only_when_every_node_follows_the_first()
    {
        var (one, two) = (cluster.Start(1), cluster.Start(2));
        await two.PipeAsync("FCALL f 0");
        var library = Library.Parse(Encoding.ASCII.GetBytes(Code(1)), out _)! with { Functions = [new("f", [], null)] };
        cluster.Meta.Apply(new LoadLibrary(library.ToStored(), Replaces: false));

        Assert.Equal(Loaded, await one.PipeAsync(LoadCommand(1)));
        Assert.Equal(":1", await two.PipeAsync("FCALL f 0"));
    }

    [Fact]
    public async Task A_transaction_runs_the_version_of_its_exec()
    {
        var (one, two) = (cluster.Start(1), cluster.Start(2));
        await one.PipeAsync(LoadCommand(1));
        await two.SendAsync("MULTI\r\nFCALL f 1 a\r\n");
        await two.ExpectAsync("+OK\r\n+QUEUED\r\n");

        await one.PipeAsync(LoadCommand(2));

        Assert.Equal("*1|:2", await two.PipeAsync("EXEC"));
    }

    [Fact]
    public async Task A_change_that_a_client_sends_to_every_node_succeeds_on_each_and_is_logged_once()
    {
        var (one, two) = (cluster.Start(1), cluster.Start(2));
        var (before, load) = (cluster.Meta.State.AppliedIndex, LoadCommand(1, option: ""));

        Assert.Equal((Loaded, Loaded), (await one.PipeAsync(load), await two.PipeAsync(load)));
        Assert.Equal(("+OK", "+OK"), (await one.PipeAsync("FUNCTION DELETE lib"), await two.PipeAsync("FUNCTION DELETE lib")));
        Assert.Equal(before + 2, cluster.Meta.State.AppliedIndex);
    }

    [Fact]
    public async Task A_change_whose_response_is_lost_has_an_unknown_outcome()
    {
        var (one, two) = (cluster.Start(1), cluster.Start(2));
        cluster.Loses = from => from == 1 && cluster.Meta.State.Libraries.Version > 0;

        Assert.Equal($"-{LibraryCache.OutcomeUnknown}", await two.PipeAsync(LoadCommand(1)));
        Assert.Equal(":1", await one.PipeAsync("FCALL f 0"));
    }

    [Fact]
    public void Libraries_survive_a_snapshot_and_are_limited_in_total()
    {
        static LoadLibrary Large(string name) => new(new StoredLibrary(name, new byte[LibraryRules.MaxBytes / 2], []), Replaces: true);
        cluster.Meta.Apply(new LoadLibrary(new StoredLibrary("lib", [0, 255], [new("f", ["no-writes"], "\u00e9")]), Replaces: false));

        var restored = MetaState.Decode(cluster.Meta.State.Encode())!.Libraries;

        Assert.Equivalent(cluster.Meta.State.Libraries, restored, strict: true);
        Assert.True(cluster.Meta.Apply(Large("a")).Accepted);
        Assert.Contains("exceed the limit", cluster.Meta.Apply(Large("b")).Detail, StringComparison.Ordinal);
    }
}
