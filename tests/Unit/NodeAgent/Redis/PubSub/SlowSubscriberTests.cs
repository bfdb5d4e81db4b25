using System.Text;
using ShardConsole.NodeAgent.Redis.PubSub;
using ShardConsole.Unit.NodeAgent.Redis.Clients;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Redis.PubSub;

public sealed class SlowSubscriberTests : PubSubScene
{
    private const int SmallWindow = 1024;

    // Larger than what a connection buffers, so a client that does not read never takes one whole.
    private static readonly string Payload = new('x', 100_000);

    private readonly TaskCompletionSource<string> evicted = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public SlowSubscriberTests() => Services.Broker.Evicting += (_, reason) => evicted.TrySetResult(reason);

    [Fact]
    public async Task A_subscriber_over_the_hard_limit_is_disconnected_and_others_lose_nothing()
    {
        Services.Options.PubSub.HardBytes = 250_000;
        var (slow, fast) = (await SubscribeAsync("subscribe", "a", SmallWindow), await SubscribeAsync("subscribe", "a"));

        foreach (var receivers in new[] { 2, 2, 2, 1 })
        {
            Assert.Equal(receivers, Publish("a"));
            await fast.ExpectAsync(Items("message", "a", Payload));
        }

        Assert.Equal("300105 bytes were unsent, above the limit of 250000 (ClientProtocol:PubSub:HardBytes)", await EvictedAsync(slow));
        await CheckAsync(fast, "PING", Items("pong", ""));
        Assert.Equal(new BrokerCounts(1, 0, 0, Subscribers: 1, QueuedBytes: 0, Delivered: 7, Evictions: 1), Services.Broker.Counts);
    }

    [Fact]
    public async Task A_subscriber_is_disconnected_only_if_it_stays_over_the_soft_limit()
    {
        Services.Options.PubSub.SoftBytes = 50_000;
        var client = await SubscribeAsync("subscribe", "a", SmallWindow);
        Publish("a");
        await CheckAsync(client, "PING", Items("message", "a", Payload), Items("pong", ""));
        Clock.Advance(TimeSpan.FromSeconds(60));

        Publish("a");
        Clock.Advance(TimeSpan.FromSeconds(59));
        Publish("a");
        Assert.Equal(0, Services.Broker.Counts.Evictions);
        Clock.Advance(TimeSpan.FromSeconds(1));
        Publish("a");

        Assert.Equal("300105 bytes were unsent, above 50000 for 60 s (ClientProtocol:PubSub:SoftBytes)", await EvictedAsync(client));
    }

    [Fact]
    public async Task The_nodes_limit_counts_a_shared_message_once_and_disconnects_the_subscriber_furthest_behind()
    {
        Services.Options.PubSub.NodeBytes = 350_000;
        var furthest = await SubscribeAsync("subscribe", "b", SmallWindow);
        for (var i = 0; i < 5; i++)
        {
            await SubscribeAsync("subscribe", "a", SmallWindow);
        }

        await SubscribeAsync("subscribe", "c", SmallWindow);
        Assert.Equal([1, 1, 5], new[] { Publish("b"), Publish("b"), Publish("a") });
        Assert.Equal(0, Services.Broker.Counts.Evictions);
        Assert.Equal(1, Publish("c"));

        Assert.EndsWith("(ClientProtocol:PubSub:NodeBytes)", await EvictedAsync(furthest));
        Assert.Equal(6, Services.Broker.Counts.Subscribers);
    }

    [Fact]
    public async Task A_subscriber_that_does_not_read_cannot_keep_the_node_from_stopping()
    {
        var client = await SubscribeAsync("subscribe", "a", SmallWindow);
        Publish("a");
        Publish("a");
        await client.ExpectAsync("*3\r\n");

        await client.AskToEndAsync();
        Clock.Advance(TimeSpan.FromMilliseconds(Services.Options.LateMaxMs + Services.Options.LateQuietMs));

        await client.Running.WaitAsync(Patience.Limit, TestContext.Current.CancellationToken);
        Assert.Equal(0, Services.Broker.Counts.QueuedBytes);
    }

    /// <summary>Waits until the client is disconnected, and returns the reason.</summary>
    private async Task<string> EvictedAsync(TestClient client)
    {
        await Task.WhenAll(client.Running, evicted.Task).WaitAsync(Patience.Limit, TestContext.Current.CancellationToken);
        return await evicted.Task;
    }

    private int Publish(string channel) =>
        Services.Broker.Publish(TopicKind.Channel, Encoding.ASCII.GetBytes(channel), Encoding.ASCII.GetBytes(Payload));
}
