using ShardConsole.Unit.NodeAgent.Redis.Clients;
using ShardConsole.Unit.NodeAgent.Redis.Commands.Transactions;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Scripts;

/// <summary>An import prices its reads and writes by the measured ones, so a node has to tell them apart in scripts too.</summary>
public sealed class JobLoadTests : OneNodeScript
{
    private const string Get = "return redis.call('get', 'a')";

    [Theory]
    [InlineData($"EVAL_RO \"{Get}\" 1 a", "read")]
    [InlineData($"EVAL_RO \"{Get}\" 0", "read")]
    [InlineData($"EVAL \"#!lua flags=no-writes\\n{Get}\" 1 a", "read")]
    [InlineData($"EVAL \"{Get}\" 1 a", "write")]
    [InlineData("MULTI|GET a|PING|EXEC", "read")]
    [InlineData("MULTI|GET a|SET a 1|EXEC", "write")]
    public async Task A_job_that_cannot_write_counts_as_a_read(string commands, string kind)
    {
        await using var client = Connect();

        await client.PipeAsync(commands);
        await client.PipeAsync("SET a 2");
        await client.RestAsync();

        Assert.Equal([kind, "write"], Load.Counted.Select(served => served.IsWrite ? "write" : "read"));
    }

    [Fact]
    public async Task A_long_script_is_charged_while_it_runs_and_is_one_slow_call()
    {
        Clock.AutoAdvanceAmount = TimeSpan.FromMilliseconds(1);
        await using var client = Connect();

        await client.PipeAsync("EVAL \"while true do end\" 1 a");
        await client.RestAsync();

        Assert.True(Load.WorkedTicks.Count > 10, $"It was charged {Load.WorkedTicks.Count} times.");
        Assert.Equal([("eval", 1)], Load.Work.Take().Slow.Select(slow => (slow.Command, slow.Calls)));
    }
}
