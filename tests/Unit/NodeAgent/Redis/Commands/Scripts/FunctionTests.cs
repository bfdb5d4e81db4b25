using ShardConsole.Unit.NodeAgent.Redis.Commands.Transactions;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Scripts;

/// <summary>FUNCTION and FCALL. In commands and replies, | stands for the end of a line.</summary>
public sealed class FunctionTests
{
    private const string Source = "\"#!lua name=lib\\n"
        + "redis.register_function('add', function(keys, args) return redis.call('incrby', keys[1], args[1]) end) "
        + "redis.register_function{function_name='one', callback=function() return 1 end, flags={'no-writes'}, description='a b'}\"";

    private const string Changed = "\"#!lua name=lib\\nredis.register_function('one', function() return 2 end)\"";
    private const string Other = "FUNCTION LOAD \"#!lua name=other\\n";

    [Theory]
    [InlineData("FCALL add 1 a 5|MULTI|FCALL ADD 1 a 2|EXEC|FCALL_RO one 0", ":5|+OK|+QUEUED|*1|:7|:1")]
    [InlineData("FCALL_RO add 1 a 5", "-ERR Can not execute a script with write flag using *_ro command.")]
    [InlineData("FCALL add 1 a x", "-ERR value is not an integer or out of range script: add, on @user_function:2.")]
    [InlineData($"FUNCTION LOAD {Changed}|FUNCTION LOAD REPLACE {Changed}|FCALL one 0", "-ERR Library 'lib' already exists|$3|lib|:2")]
    [InlineData("FUNCTION DELETE lib|FUNCTION DELETE other|FCALL one 0", "+OK|-ERR Library not found|-ERR Function not found")]
    [InlineData("MULTI|FUNCTION DELETE lib|FUNCTION LIST|EXEC", "+OK|+QUEUED|+QUEUED|*2|+OK|*0")]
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
        await using var cluster = new LibraryCluster();
        var client = cluster.Start(1);

        Assert.Equal($"$3|lib|{replies}", await client.PipeAsync($"FUNCTION LOAD {Source}|{commands}"));
    }
}
