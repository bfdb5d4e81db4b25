using ShardConsole.Unit.NodeAgent.Redis.Clients;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Streams;

/// <summary>What the differential test cannot compare: generated ids, approximate trimming and waiting.</summary>
public sealed class StreamTests : OneNodeScript
{
    private const string Highest = "18446744073709551615";

    [Fact]
    public async Task Generated_ids_follow_the_clock_and_never_go_back()
    {
        await using var client = Connect();

        Assert.EndsWith("\n1000000000000-0\r\n", await client.CallAsync("XADD a * f v"), StringComparison.Ordinal);
        Assert.EndsWith("\n1000000000000-1\r\n", await client.CallAsync("XADD a * f v"), StringComparison.Ordinal);
        await client.CallAsync($"XADD a MAXLEN 0 2000000000000-{Highest} f v");
        Assert.StartsWith("-ERR The ID specified", await client.CallAsync("XADD a 2000000000000-* f v"), StringComparison.Ordinal);
        Assert.EndsWith("\n2000000000001-0\r\n", await client.CallAsync("XADD a * f v"), StringComparison.Ordinal);
        await client.CallAsync($"XADD a {Highest}-{Highest} f v");
        Assert.StartsWith("-ERR The stream has exhausted", await client.CallAsync("XADD a * f v"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("MAXLEN ~ 151", 0)]
    [InlineData("MAXLEN ~ 150", 100)]
    [InlineData("MAXLEN ~ 1", 200)]
    [InlineData("MAXLEN ~ 0", 250)]
    [InlineData("MAXLEN ~ 0 LIMIT 199", 100)]
    [InlineData("MAXLEN ~ 0 LIMIT 0", 250)]
    [InlineData("MINID ~ 180", 100)]
    public async Task Approximate_trimming_removes_whole_blocks_within_the_limit(string options, int removed)
    {
        await using var client = Connect();
        await client.CallAsync(string.Join("\r\n", Enumerable.Range(1, 250).Select(id => $"XADD a {id} f v")));

        Assert.Equal($":{removed}\r\n:{250 - removed}\r\n", await client.CallAsync($"XTRIM a {options}\r\nXLEN a"));
    }

    [Fact]
    public async Task A_waiting_reader_outlasts_other_changes_and_gets_only_the_new_entry()
    {
        await using var writer = Connect();
        await using var reader = Connect();
        await writer.CallAsync("XADD a 5 old v");
        var blocked = NextHold();
        await reader.SendAsync("XREAD BLOCK 60000 STREAMS {a}other a $ $\r\n");
        await blocked;

        await writer.CallAsync("DEL a\r\nSET {a}other text\r\nXADD a 4 lower v");
        await writer.CallAsync("XADD a 6 f v");

        await reader.ExpectAsync("*1\r\n*2\r\n$1\r\na\r\n*1\r\n*2\r\n$3\r\n6-0\r\n*2\r\n$1\r\nf\r\n$1\r\nv\r\n");
    }

    [Fact]
    public async Task A_waiting_reader_gets_nil_after_its_timeout()
    {
        await using var reader = Connect();
        var blocked = NextHold();
        await reader.SendAsync("XREAD BLOCK 100 STREAMS a $\r\n");
        await blocked;

        Clock.Advance(TimeSpan.FromMilliseconds(100));

        await reader.ExpectAsync("*-1\r\n");
    }

    [Theory]
    [InlineData("XADD a 1 f v", "0", "*1\r\n*2\r\n$1\r\na\r\n")]
    [InlineData("SET a v", "$", "-WRONGTYPE")]
    [InlineData("PING", "x", "-ERR Invalid stream ID")]
    public async Task A_reader_that_has_a_result_does_not_wait(string before, string id, string reply)
    {
        await using var client = Connect();
        await client.CallAsync(before);

        Assert.StartsWith(reply, await client.CallAsync($"XREAD BLOCK 0 STREAMS a {id}"), StringComparison.Ordinal);
    }
}
