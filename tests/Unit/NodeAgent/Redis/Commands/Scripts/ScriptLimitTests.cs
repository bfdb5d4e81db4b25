using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.Unit.NodeAgent.Redis.Clients;
using ShardConsole.Unit.NodeAgent.Redis.Commands.Transactions;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Scripts;

/// <summary>Scripts that write a key and then exceed a limit. Each must end, change nothing, and leave its worker usable.</summary>
public sealed class ScriptLimitTests : OneNodeScript
{
    private const string Forever = "function() while true do end end";

    [Theory]
    [InlineData("while true do end")]
    [InlineData($"while true do pcall({Forever}) end")]
    [InlineData($"xpcall({Forever}, {Forever})")]
    [InlineData($"local function f() for i = 1, 1000 do end xpcall(f, {Forever}) end f() while true do end")]
    [InlineData($"while true do coroutine.resume(coroutine.create({Forever})) end")]
    [InlineData($"coroutine.wrap(function() local x <close> = setmetatable({{}}, {{__close = {Forever}}}) while true do end end)()")]
    [InlineData($"table.sort({{1, 2}}, {Forever})")]
    [InlineData("string.find(string.rep('a', 60), string.rep('a*', 30) .. 'b')")]
    [InlineData("string.find(string.rep('a', 2e6), string.rep('a', 1e6) .. 'b', 1, true)")]
    [InlineData("table.insert({}, -1e15, 0)")]
    [InlineData("local t = {} for i = 1, 60 do t = {t, t} end return t")]
    public async Task The_time_limit_stops(string script)
    {
        Clock.AutoAdvanceAmount = TimeSpan.FromMilliseconds(1);

        Assert.StartsWith("-ERR Script exceeded the time limit of 300 ms", await RunAsync(script, new() { ScriptTimeMs = 300 }));
    }

    [Theory]
    [InlineData("string.rep('x', 1e10)")]
    [InlineData("pcall(string.rep, 'x', 1e8) return 1")]
    [InlineData("local s = 'x' while true do s = s .. s end")]
    [InlineData("local t = {} while true do pcall(function() t[#t + 1] = {} end) end")]
    [InlineData("redis.call('setrange', 'a', 1e6, 'x') local t = {} while true do t[#t + 1] = redis.call('get', 'a') end")]
    public async Task The_memory_limit_stops(string script) =>
        Assert.StartsWith("-ERR Script exceeded the memory limit", await RunAsync(script, new() { ScriptMemoryBytes = 4 << 20 }));

    [Fact]
    public async Task Writes_that_would_stall_the_raft_loop_are_refused()
    {
        Clock.AutoAdvanceAmount = TimeSpan.FromMilliseconds(0.5);

        Assert.StartsWith("-ERR The writes of one", await RunAsync("while true do redis.call('incr', 'a') end", new()));
    }

    [Fact]
    public async Task A_value_over_the_limit_is_refused() => Assert.StartsWith(
        "-ERR Script passed an argument of more than 1024 bytes",
        await RunAsync("redis.call('set', 'a', string.rep('x', 1025))", new() { Limits = new RespLimits { MaxBulkBytes = 1024 } }));

    [Theory]
    [InlineData($"setmetatable({{}}, {{__gc = {Forever}}}) collectgarbage() return 1")]
    [InlineData("return 1 + #string.rep('', 1e18)")]
    public async Task What_could_not_be_interrupted_does_not_run(string script)
    {
        await using var client = Connect();

        Assert.Equal(":1", await client.PipeAsync($"EVAL \"{script}\" 0"));
    }

    [Fact]
    public async Task A_limit_discards_the_whole_transaction()
    {
        await using var client = Connect();

        var replies = await client.PipeAsync("MULTI|SET a 1|EVAL \"string.rep('x', 1e10)\" 0|EXEC|EXISTS a");

        Assert.Matches(@"\|-EXECABORT Transaction discarded because of: Script exceeded the memory limit.*\|:0$", replies);
    }

    [Fact]
    public async Task SCRIPT_KILL_stops_a_script_that_has_written_while_reads_go_on()
    {
        await using var client = Connect(new ClientProtocolOptions { ScriptTimeMs = int.MaxValue });
        await using var other = new TestClient(client.Services, clientWindow: 1 << 20);
        await client.SendAsync("EVAL \"redis.call('set', 'a', 1) while true do end\" 1 a\r\n");

        string replies;
        do
        {
            Clock.Advance(TimeSpan.FromMilliseconds(100));
            replies = await other.PipeAsync("EXISTS a|SCRIPT KILL");
        }
        while (replies.StartsWith(":0|-NOTBUSY", StringComparison.Ordinal));

        Assert.Equal(":0|+OK", replies);
        await client.ExpectAsync("-ERR Script killed by user with SCRIPT KILL...\r\n");
        Assert.Equal(":0", await other.PipeAsync("EXISTS a"));
    }

    private async Task<string> RunAsync(string script, ClientProtocolOptions options)
    {
        await using var client = Connect(options);
        var reply = await client.PipeAsync($"EVAL \"redis.call('set', 'a', 1) {script}\" 1 a");
        Assert.Equal(":0", await client.PipeAsync("EVAL \"return redis.call('exists', 'a')\" 1 a"));
        return reply;
    }
}
