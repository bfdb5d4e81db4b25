using System.Runtime.Intrinsics.X86;
using System.Text;
using ShardConsole.NodeAgent.Redis.Clients;

namespace ShardConsole.Unit.NodeAgent.Redis.Clients;

public sealed class ReadPrefetcherTests : OneNodeScript
{
    private const string GetA = "*2\r\n$3\r\nGET\r\n$1\r\na\r\n";

    [Theory]
    [InlineData(2, "", 2)]
    [InlineData(40, "", 16)]
    [InlineData(1, "*1\r\n$4\r\nPING\r\n" + GetA, 3)]
    [InlineData(1, "*2\r\n$3\r\nGET\r\n$9\r\ncut", 1)]
    [InlineData(1, "GET a\r\n" + GetA, 1)]
    [InlineData(1, "*2\r\n?\r\n" + GetA, 1)]
    public async Task It_looks_at_whole_commands_only_and_begins_anew_each_time(int gets, string rest, int expected)
    {
        Assert.SkipUnless(Sse.IsSupported, "Only x64 has prefetching.");
        await using var client = Connect();
        var prefetcher = new ReadPrefetcher(client.Services);
        var input = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(GetA, gets)) + rest);

        Assert.Equal((expected, expected), (prefetcher.Prefetch(input), prefetcher.Prefetch(input)));
    }

    [Fact]
    public async Task It_does_not_wait_for_a_segment_that_is_locked()
    {
        await using var client = Connect();
        var thread = new Thread(() => new ReadPrefetcher(client.Services).Prefetch(Encoding.ASCII.GetBytes(GetA + GetA)));

        lock (Replica.Gate(new(SegmentOfA)))
        {
            thread.Start();
            Assert.True(thread.Join(Support.Patience.Limit));
        }
    }

    [Fact]
    public async Task Pipelined_reads_see_the_writes_between_them_and_a_protocol_error_comes_last()
    {
        await using var client = Connect();
        var values = Enumerable.Range(10, 30).ToList();
        var commands = string.Concat(values.Select(i => $"{GetA}*3\r\n$3\r\nSET\r\n$1\r\na\r\n$2\r\n{i}\r\n"));

        await client.SendAsync(commands + GetA + "*2\r\n?\r\n");

        Assert.Equal(
            "$-1\r\n" + string.Concat(values.Select(i => $"+OK\r\n$2\r\n{i}\r\n")) + "-ERR Protocol error: expected '$', got '?'\r\n",
            await client.ReadToEndAsync());
    }
}
