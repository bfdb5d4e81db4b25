using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Commands.Functions;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.Unit.NodeAgent.Redis.Clients;
using ShardConsole.Unit.NodeAgent.Redis.Commands.Transactions;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Scripts;

/// <summary>FUNCTION and FCALL. In commands and replies, | stands for the end of a line.</summary>
public sealed class FunctionTests : OneNodeScript, IDisposable
{
    private const string Source = "\"#!lua name=lib\\n"
        + "redis.register_function('add', function(keys, args) return redis.call('incrby', keys[1], args[1]) end) "
        + "redis.register_function{function_name='one', callback=function() return 1 end, flags={'no-writes'}, description='a b'}\"";

    private const string Other = "FUNCTION LOAD \"#!lua name=other\\n";

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("functions-");

    public void Dispose() => folder.Delete(recursive: true);

    [Theory]
    [InlineData("FCALL add 1 a 5|MULTI|FCALL ADD 1 a 2|EXEC|FCALL_RO one 0", ":5|+OK|+QUEUED|*1|:7|:1")]
    [InlineData("FCALL_RO add 1 a 5", "-ERR Can not execute a script with write flag using *_ro command.")]
    [InlineData("FCALL add 1 a x", "-ERR value is not an integer or out of range script: add, on @user_function:2.")]
    [InlineData($"FUNCTION LOAD {Source}|FUNCTION LOAD REPLACE {Source}", "-ERR Library 'lib' already exists|$3|lib")]
    [InlineData("FUNCTION DELETE lib|FUNCTION DELETE lib|FCALL one 0", "+OK|-ERR Library not found|-ERR Function not found")]
    [InlineData("FUNCTION FLUSH|FUNCTION LIST", "+OK|*0")]
    [InlineData("FUNCTION LIST LIBRARYNAME l*",
        "*1|*6|$12|library_name|$3|lib|$6|engine|$3|LUA|$9|functions|*2|*6|$4|name|$3|add|$11|description|$-1|$5|flags|*0"
        + "|*6|$4|name|$3|one|$11|description|$3|a b|$5|flags|*1|+no-writes")]
    [InlineData("FUNCTION LOAD \"return 1\"", "-ERR Missing library metadata")]
    [InlineData($"{Other}return 1\"", "-ERR No functions registered")]
    [InlineData($"{Other}redis.register_function('one', function() end)\"", "-ERR Function one already exists")]
    [InlineData($"{Other}redis.call('set', 'a', 1)\"|EXISTS a",
        "-ERR Error registering functions: ERR user_function:2: attempt to call a nil value (field 'call')|:0")]
    public async Task With_a_library_a_pipeline_gets_these_replies(string commands, string replies)
    {
        await using var client = Start();

        Assert.Equal($"$3|lib|{replies}", await client.PipeAsync($"FUNCTION LOAD {Source}|{commands}"));
    }

    [Fact]
    public async Task A_library_survives_a_restart()
    {
        await using var before = Start();
        await before.PipeAsync($"FUNCTION LOAD {Source}");
        await using var after = Start();

        Assert.Equal(":5|:1", await after.PipeAsync("FCALL add 1 a 5|FCALL_RO one 0"));
    }

    [Fact]
    public async Task A_file_that_an_editor_saved_with_a_byte_order_mark_is_read()
    {
        await using var before = Start();
        await before.PipeAsync($"FUNCTION LOAD {Source}");
        var path = Path.Combine(folder.FullName, LibraryStore.FileName);
        await File.WriteAllBytesAsync(path, [0xEF, 0xBB, 0xBF, .. await File.ReadAllBytesAsync(path)]);
        await using var after = Start();

        Assert.Equal(":1", await after.PipeAsync("FCALL_RO one 0"));
    }

    [Theory]
    [InlineData("[{")]
    [InlineData("[null]")]
    [InlineData("[{}]")]
    [InlineData("""[{"Name":"other","Code":"#!lua name=lib\n","Functions":[]}]""")]
    [InlineData("""[{"Name":"lib","Code":"#!lua name=lib\n--\u0301","Functions":[]}]""")]
    [InlineData("""[{"Name":"lib","Code":"#!lua name=lib\n","Functions":[{"Name":"one","Flags":[null],"Description":null}]}]""")]
    public async Task A_damaged_file_is_named_until_it_is_flushed(string text)
    {
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, LibraryStore.FileName), text);
        await using var client = Start();

        Assert.Matches(@"^(-ERR [^|]*functions.json is damaged.*\|){2}\+OK\|\*0$",
            await client.PipeAsync("FCALL one 0|FUNCTION LIST|FUNCTION FLUSH|FUNCTION LIST"));
    }

    private TestClient Start()
    {
        var facts = new NodeFacts("127.0.0.1", 7001, folder.FullName, 0, new string('a', 40));
        return new TestClient(new ClientServices(View, Load, CommandTable.Default, new(), facts, Clock, new Random(1)), 1 << 20);
    }
}
