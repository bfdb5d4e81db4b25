using System.Globalization;
using System.Text.RegularExpressions;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd;

[Trait("Tier", "Slow")]
public sealed partial class MemoryLimitTests
{
    [Fact]
    public async Task A_pipeline_of_small_commands_with_large_results_stops_at_the_limit()
    {
        await using var cluster = await TestCluster.StartAsync(1, null, 2, "--max-memory-bytes", "20000000");
        using var writer = new ShardedClient([cluster.Nodes[0].ClientPort]);
        await writer.RepeatAsync("SETBIT", "first", "0", "1");
        using var client = await RespConnection.OpenAsync(cluster.Nodes[0].ClientPort, Eventually.Guard);

        await client.SendAsync(string.Concat(Enumerable.Range(0, 30).Select(i => $"SETBIT k{i} 100000000 1\r\n")));
        var replies = new List<string>();
        while (replies.Count < 30)
        {
            replies.Add((await client.ReceiveAsync()).ToString().Split(' ')[0]);
        }

        Assert.Equal((2, 28), (replies.Count(r => r == ":0"), replies.Count(r => r == "-OOM")));
        var info = (await client.ExecuteAsync("INFO", "memory")).Text!;
        Assert.InRange(long.Parse(UsedMemory().Match(info).Groups[1].Value, CultureInfo.InvariantCulture), 25_000_000, 27_000_000);

        Assert.Equal("+OK", (await client.ExecuteAsync("FLUSHALL")).ToString());
        Assert.Equal("+OK", (await client.ExecuteAsync("SET", "k", "v")).ToString());
    }

    [GeneratedRegex(@"used_memory:(\d+)")]
    private static partial Regex UsedMemory();
}
