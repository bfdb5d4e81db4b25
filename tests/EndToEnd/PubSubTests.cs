using System.Threading.Channels;
using ShardConsole.EndToEnd.Harness;
using StackExchange.Redis;

namespace ShardConsole.EndToEnd;

/// <summary>Pub/sub between real processes. The scenarios share a cluster, because starting it costs more than they do.</summary>
[Trait("Tier", "Slow")]
public sealed class PubSubTests
{
    [Fact]
    public async Task Messages_cross_nodes_in_order_follow_a_migration_and_do_not_wait_for_a_slow_subscriber()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        await cluster.WaitUntilSettledAsync();
        await ReachEveryNodeInOrderAsync(cluster);
        await FollowAMigrationAsync(cluster);
        await DisconnectASlowSubscriberAsync(cluster);
    }

    private static async Task ReachEveryNodeInOrderAsync(TestCluster cluster)
    {
        const int Messages = 2000;
        foreach (var node in cluster.Nodes)
        {
            await Eventually.TrueAsync("all members know PUBLISH", async () => (await cluster.Admin.ClusterAsync(node)).CommandLevel >= 7);
        }

        using var local = await SubscribeAsync(cluster.Nodes[0], "SUBSCRIBE", "news");
        using var remote = await SubscribeAsync(cluster.Nodes[1], "SUBSCRIBE", "news");
        using var matching = await SubscribeAsync(cluster.Nodes[1], "PSUBSCRIBE", "n*");
        using var publisher = await RespConnection.OpenAsync(cluster.Nodes[0].ClientPort);

        var commands = Enumerable.Range(0, Messages).Select(i => RespConnection.Encode("PUBLISH", "news", $"{i}"));
        await publisher.SendAsync(string.Concat(commands));

        for (var i = 0; i < Messages; i++)
        {
            Assert.Equal(":1", (await publisher.ReceiveAsync()).ToString());
            Assert.Equal($"[$message, $news, ${i}]", (await local.ReceiveAsync()).ToString());
            Assert.Equal($"[$message, $news, ${i}]", (await remote.ReceiveAsync()).ToString());
            Assert.Equal($"[$pmessage, $n*, $news, ${i}]", (await matching.ReceiveAsync()).ToString());
        }
    }

    private static async Task FollowAMigrationAsync(TestCluster cluster)
    {
        await cluster.Admin.LimitAsync(TestCluster.Patient);
        var move = await SegmentMove.PickAsync(cluster, otherLeader: true);
        var channel = move.Keys(1, "room").Single();
        var (source, plain) = await cluster.ExecuteAtLeaderAsync(move.From, "SSUBSCRIBE", channel);
        using var closing = plain;
        var patience = (int)Eventually.Guard.TotalMilliseconds;
        var options = new ConfigurationOptions { ConnectTimeout = 30_000, AsyncTimeout = patience };
        options.EndPoints.Add("127.0.0.1", source.ClientPort);
        await using var library = await ConnectionMultiplexer.ConnectAsync(options);
        var received = Channel.CreateUnbounded<string>();
        await library.GetSubscriber().SubscribeAsync(RedisChannel.Sharded(channel), (_, text) => received.Writer.TryWrite(text.ToString()));

        await move.StartAsync();

        Assert.Equal($"[$sunsubscribe, ${channel}, :0]", (await plain.ReceiveAsync()).ToString());
        Assert.StartsWith("-MOVED ", (await plain.ExecuteAsync("SSUBSCRIBE", channel)).ToString());
        await Eventually.TrueAsync(
            "the library has subscribed at the new owner",
            async () =>
            {
                using var publisher = await RespConnection.OpenAsync((await cluster.LeaderOfAsync(move.To)).ClientPort);
                await publisher.ExecuteAsync("SPUBLISH", channel, "moved");
                return received.Reader.Count > 0;
            },
            () => cluster.Output);
        Assert.Equal("moved", await received.Reader.ReadAsync());
    }

    private static async Task DisconnectASlowSubscriberAsync(TestCluster cluster)
    {
        var node = cluster.Nodes[1];
        using var slow = await SubscribeAsync(node, "SUBSCRIBE", "bulk");
        using var other = await SubscribeAsync(node, "SUBSCRIBE", "small");
        using var publisher = await RespConnection.OpenAsync(cluster.Nodes[0].ClientPort);
        var publish = RespConnection.Encode("PUBLISH", "bulk", new string('x', 1 << 20));

        // The limit is 32 MiB, beside what the kernel buffers.
        for (var sentMebibytes = 0; await cluster.Admin.MetricAsync(node, "shardconsole_pubsub_slow_subscribers_total") == 0;)
        {
            Assert.InRange(sentMebibytes, 0, 256);
            for (var i = 0; i < 8; i++, sentMebibytes++)
            {
                await publisher.SendAsync(publish);
                Assert.Equal(":0", (await publisher.ReceiveAsync()).ToString());
            }

            await publisher.ExecuteAsync("PUBLISH", "small", $"{sentMebibytes}");
            Assert.Equal($"[$message, $small, ${sentMebibytes}]", (await other.ReceiveAsync()).ToString());
        }

        using var observer = await RespConnection.OpenAsync(node.ClientPort);
        await Eventually.TrueAsync(
            "the slow subscriber is gone and logged",
            async () => (await observer.ExecuteAsync("PUBSUB", "NUMSUB", "bulk")).ToString() == "[$bulk, :0]"
                && node.Output.Contains("Disconnected the slow subscriber", StringComparison.Ordinal),
            () => cluster.Output);
    }

    private static async Task<RespConnection> SubscribeAsync(NodeProcess node, string command, string name)
    {
        var connection = await RespConnection.OpenAsync(node.ClientPort);
        Assert.Equal($"[${command.ToLowerInvariant()}, ${name}, :1]", (await connection.ExecuteAsync(command, name)).ToString());
        return connection;
    }
}
