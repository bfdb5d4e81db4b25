using System.Globalization;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd;

[Trait("Tier", "Slow")]
public sealed class WrongClockTests
{
    private const int Day = 86_400;

    [Fact]
    public async Task One_wrong_clock_is_reported_and_expires_nothing_early_or_late()
    {
        Assert.SkipWhen(FakeSystemClock.Library is null, "Needs libfaketime.");
        await using var cluster = await TestCluster.StartAsync(3);
        using var client = new ShardedClient([.. cluster.Nodes.Select(n => n.ClientPort)]);
        await WriteAsync(client, "before", "EX", 3600);

        var node = cluster.Nodes[1];
        var clock = new FakeSystemClock(node);
        clock.Shift(Day);
        await node.KillAsync();
        node.Start();
        await cluster.WaitUntilSettledAsync();
        await WaitForOffsetAsync(cluster, node, Day);
        await WriteAsync(client, "ahead", "EXAT", TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 3600);

        clock.Shift(-Day);
        await WaitForOffsetAsync(cluster, node, -Day);
        await WriteAsync(client, "behind", "EX", 3600);
        await WriteAsync(client, "brief", "PX", 1);
        await Eventually.TrueAsync("the brief keys expire", async () => await CountAsync(client, "brief") == 0);

        clock.Shift(0);
        await WaitForOffsetAsync(cluster, node, 0);
        Assert.Equal(60, await CountAsync(client, "before"));
        Assert.Equal(60, await CountAsync(client, "ahead"));
        Assert.Equal(60, await CountAsync(client, "behind"));
        Assert.Contains("s ahead of cluster time and is ignored", node.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Shards_whose_time_ran_ahead_are_set_back_when_the_clock_is_corrected()
    {
        Assert.SkipWhen(FakeSystemClock.Library is null, "Needs libfaketime.");
        await using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        using var client = new ShardedClient([node.ClientPort]);
        var clock = new FakeSystemClock(node);
        clock.Shift(Day);
        await node.KillAsync();
        node.Start();
        await WriteAsync(client, "ahead", "EX", 3600);

        clock.Shift(0);
        await Eventually.TrueAsync(
            "a shard is set back", () => Task.FromResult(node.Output.Contains("is set back", StringComparison.Ordinal)));
        await WriteAsync(client, "after", "EXAT", TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 3600);

        Assert.Equal((60, 60), (await CountAsync(client, "ahead"), await CountAsync(client, "after")));
    }

    private static Task WaitForOffsetAsync(TestCluster cluster, NodeProcess node, int seconds) => Eventually.TrueAsync(
        $"the clock offset is {seconds} s",
        async () => Math.Abs(await cluster.Admin.MetricAsync(node, "shardconsole_clock_offset_seconds") - seconds) <= 1,
        () => cluster.Output);

    private static async Task WriteAsync(ShardedClient client, string prefix, string unit, long expiry)
    {
        foreach (var key in KeysOf(prefix))
        {
            Assert.False((await client.RepeatAsync("SET", key, "v", unit, expiry.ToString(CultureInfo.InvariantCulture))).IsError);
        }
    }

    private static async Task<int> CountAsync(ShardedClient client, string prefix)
    {
        var count = 0;
        foreach (var key in KeysOf(prefix))
        {
            count += (await client.RepeatAsync("GET", key)).Text == "v" ? 1 : 0;
        }

        return count;
    }

    private static IEnumerable<string> KeysOf(string prefix) => Enumerable.Range(0, 60).Select(i => $"{prefix}:{i}");
}
