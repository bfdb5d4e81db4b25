using ShardConsole.NodeAgent.Redis.PubSub;

namespace ShardConsole.Unit.NodeAgent.Redis.PubSub;

/// <summary>The replies are those of redis-server 7.0.15, except for the limits.</summary>
public sealed class PubSubCommandTests : PubSubScene
{
    [Fact]
    public async Task A_message_reaches_each_matching_subscription_once()
    {
        var (subscriber, publisher) = (Connect(), Connect());
        await CheckAsync(subscriber, "SUBSCRIBE news news", Items("subscribe", "news", 1), Items("subscribe", "news", 1));
        await CheckAsync(subscriber, "PSUBSCRIBE n* x?", Items("psubscribe", "n*", 2), Items("psubscribe", "x?", 3));
        await CheckAsync(subscriber, "SSUBSCRIBE news", Items("ssubscribe", "news", 1));

        await CheckAsync(publisher, "PUBLISH news 1\r\nPUBLISH other 2\r\nSPUBLISH news 3\r\nSPUBLISH nix 4", ":2\r\n:0\r\n:1\r\n:0\r\n");

        await subscriber.ExpectAsync(Items("message", "news", "1") + Items("pmessage", "n*", "news", "1") + Items("smessage", "news", "3"));
        await CheckAsync(subscriber, "PING", Items("pong", ""));
        Assert.Equal((1, 2, 1), subscriber.Session.Subscriptions);
    }

    [Fact]
    public async Task Unsubscribing_is_always_confirmed()
    {
        var client = await SubscribeAsync("subscribe", "a");
        await CheckAsync(client, "PUNSUBSCRIBE", Items("punsubscribe", null, 1));
        await CheckAsync(client, "SUNSUBSCRIBE", Items("sunsubscribe", null, 0));
        await CheckAsync(client, "UNSUBSCRIBE b", Items("unsubscribe", "b", 1));
        await CheckAsync(client, "UNSUBSCRIBE\r\nPUBLISH a 1", Items("unsubscribe", "a", 0), ":0\r\n");
    }

    [Fact]
    public async Task A_resp2_subscriber_may_send_only_a_few_commands_until_its_last_subscription_ends()
    {
        const string Allowed = "only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context\r\n";
        await CheckAsync(
            Connect(), "SET a 1\r\nSUBSCRIBE a\r\nSET a 2\r\nCLIENT ID\r\nPING x\r\nUNSUBSCRIBE a\r\nGET a\r\nPING",
            "+OK\r\n", Items("subscribe", "a", 1), "-ERR Can't execute 'set': " + Allowed, "-ERR Can't execute 'client|id': " + Allowed,
            Items("pong", "x"), Items("unsubscribe", "a", 0), "$1\r\n1\r\n+PONG\r\n");
    }

    [Fact]
    public async Task A_resp3_subscriber_may_send_any_command_and_gets_pushes_even_with_replies_off()
    {
        var client = Connect();
        await client.CallAsync("HELLO 3");
        await CheckAsync(client, "SUBSCRIBE a\r\nPING\r\nSET a 1", Pushed("subscribe", "a", 1), "+PONG\r\n+OK\r\n");
        await CheckAsync(client, "PUNSUBSCRIBE", ">3\r\n$12\r\npunsubscribe\r\n_\r\n:1\r\n");
        await CheckAsync(
            client, "CLIENT REPLY OFF\r\nPUBLISH a 1\r\nUNSUBSCRIBE", Pushed("message", "a", "1"), Pushed("unsubscribe", "a", 0));
    }

    [Fact]
    public async Task A_push_that_arrives_during_a_write_follows_its_reply()
    {
        var client = Connect();
        await client.CallAsync("HELLO 3");
        await CheckAsync(client, "SUBSCRIBE a", Pushed("subscribe", "a", 1));
        var proposed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        (Replica.Keeps, Replica.OnKept) = (true, _ => proposed.SetResult());
        await client.SendAsync("SET a 1\r\n");
        await proposed.Task;

        await CheckAsync(Connect(), "PUBLISH a 1", ":1\r\n");
        Replica.Apply(Replica.Kept[0]);

        await client.ExpectAsync("+OK\r\n" + Pushed("message", "a", "1"));
    }

    [Fact]
    public async Task A_counted_message_precedes_the_replies_to_later_commands()
    {
        var (subscriber, publisher) = (Connect(), Connect());
        for (var i = 0; i < 100; i++)
        {
            await CheckAsync(subscriber, "SUBSCRIBE a", Items("subscribe", "a", 1));
            await CheckAsync(publisher, $"PUBLISH a {i}", ":1\r\n");
            await CheckAsync(
                subscriber, "PING\r\nUNSUBSCRIBE a", Items("message", "a", $"{i}"), Items("pong", ""), Items("unsubscribe", "a", 0));
        }
    }

    [Fact]
    public async Task Pipelined_messages_of_any_size_arrive_whole_and_in_order()
    {
        var subscribers = new[] { await SubscribeAsync("subscribe", "a"), await SubscribeAsync("subscribe", "a", window: 1 << 18) };
        var payloads = Enumerable.Range(0, 1000).Select(i => i + new string('x', i % 400 == 1 ? 300_000 : i % 7)).ToList();

        await CheckAsync(Connect(), string.Concat(payloads.Select(p => Items("PUBLISH", "a", p))), [.. payloads.Select(_ => ":2\r\n")]);

        foreach (var subscriber in subscribers)
        {
            await subscriber.ExpectAsync(string.Concat(payloads.Select(p => Items("message", "a", p))));
        }
    }

    [Theory]
    [InlineData("RESET\r\nPING\r\nQUIT", "+RESET\r\n+PONG\r\n+OK\r\n")]
    [InlineData("QUIT", "+OK\r\n")]
    public async Task Nothing_is_left_of_a_subscriber_that_resets_or_leaves(string commands, string replies)
    {
        var client = await SubscribeAsync("subscribe", "a");
        await CheckAsync(client, "PSUBSCRIBE *\r\nSSUBSCRIBE a", Items("psubscribe", "*", 2), Items("ssubscribe", "a", 1));

        await CheckAsync(client, commands, replies);
        await client.Running;

        Assert.Equal(default, Services.Broker.Counts);
        Assert.Equal(0, Services.Broker.Cost(TopicKind.Channel, 1));
        Assert.Empty(Services.Broker.Slots());
    }

    [Fact]
    public async Task Pubsub_describes_the_subscriptions_of_the_node()
    {
        foreach (var subscription in new[] { "subscribe a", "subscribe a", "subscribe b", "psubscribe *", "psubscribe *", "ssubscribe c" })
        {
            await SubscribeAsync(subscription.Split(' ')[0], subscription.Split(' ')[1]);
        }

        var client = Connect();
        await CheckAsync(client, "PUBSUB CHANNELS\r\nPUBSUB CHANNELS [b-z]", Items("a", "b"), Items("b"));
        await CheckAsync(client, "PUBSUB NUMSUB a c\r\nPUBSUB NUMSUB\r\nPUBSUB NUMPAT", Items("a", 2, "c", 0), Items(), ":1\r\n");
        await CheckAsync(client, "PUBSUB SHARDCHANNELS\r\nPUBSUB SHARDNUMSUB a c", Items("c"), Items("a", 0, "c", 1));
        await CheckAsync(
            client, "PUBSUB channels a b", "-ERR unknown subcommand or wrong number of arguments for 'channels'. Try PUBSUB HELP.\r\n");
    }

    [Fact]
    public async Task A_command_over_a_limit_subscribes_to_nothing()
    {
        (Services.Options.MaxKeyBytes, Services.Options.PubSub.SubscriptionBytes) = (16, 1024);
        const string TooLong = "-ERR channel of 17 bytes is over the limit of 16 bytes (ClientProtocol:MaxKeyBytes)\r\n";
        var client = Connect();

        await CheckAsync(client, $"SUBSCRIBE a {new string('c', 17)}\r\nPUBLISH {new string('c', 17)} 1", TooLong, TooLong);
        await CheckAsync(client, $"PSUBSCRIBE a {new string('*', 4097)}", "-ERR pattern of 4097 bytes is over the limit of 4096 bytes\r\n");
        await CheckAsync(
            client, "SUBSCRIBE a b c",
            "-OOM subscriptions have reached the limit of 1024 bytes (ClientProtocol:PubSub:SubscriptionBytes); ",
            "unsubscribe from unused channels\r\n");
        Assert.Equal(default, Services.Broker.Counts);
    }

    [Fact]
    public async Task Costly_matching_leaves_the_socket_thread()
    {
        await SubscribeAsync("psubscribe", "*" + new string('a', 1000));
        var offloads = new List<bool>();
        var publisher = Connect();
        foreach (var length in new[] { 10, 1000 })
        {
            // A command is tried once on the socket thread, and once more if it asks for a worker.
            var tries = 0;
            View.OnNextChange = () => Interlocked.Increment(ref tries);
            await CheckAsync(publisher, $"PUBLISH {new string('b', length)} 1", ":0\r\n");
            offloads.Add(tries > 1);
        }

        Assert.Equal([false, true], offloads);
    }

    [Fact]
    public async Task Publish_is_refused_while_a_member_cannot_read_it()
    {
        var subscriber = await SubscribeAsync("subscribe", "a");
        (View.CommandLevel, Services.Options.HoldMs) = (PublishRelay.Level - 1, 0);
        var publisher = Connect();

        Assert.StartsWith("-TRYAGAIN Not all nodes have confirmed support for 'publish'", await publisher.CallAsync("PUBLISH a 1"));
        await CheckAsync(publisher, "SPUBLISH a 1", ":0\r\n");
        await CheckAsync(subscriber, "PING", Items("pong", ""));
    }
}
