using ShardConsole.NodeAgent.Redis.PubSub;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Redis.Routing;

namespace ShardConsole.Unit.NodeAgent.Redis.PubSub;

public sealed class ShardChannelTests : PubSubScene
{
    private const string Moved = "-MOVED 15495 10.0.0.2:7002\r\n";

    private ShardId Other => View.Map.Shards.First(s => s.Id != Replica.Shard).Id;

    [Fact]
    public async Task Shard_channels_are_routed_like_keys()
    {
        MapSegmentOfA(Other);
        Replica.Segment(new SegmentId(SegmentOfA)).State = SegmentState.Retained;

        await CheckAsync(
            Connect(), "SSUBSCRIBE a\r\nSPUBLISH a 1\r\nSUNSUBSCRIBE a\r\nSSUBSCRIBE a b",
            Moved, Moved, Moved, "-CROSSSLOT Keys in request don't hash to the same slot\r\n");
    }

    [Fact]
    public async Task A_sharded_message_is_load_of_its_segment()
    {
        await SubscribeAsync("ssubscribe", "a");
        await SubscribeAsync("ssubscribe", "a");

        await CheckAsync(Connect(), "SPUBLISH a 1234567\r\nPUBLISH a 1", ":2\r\n:0\r\n");

        Assert.Equal([(new SegmentId(SegmentOfA), false, 40, 80)], Load.Counted);
    }

    [Fact]
    public async Task A_subscription_ends_once_the_map_names_the_node_that_its_segment_moved_to()
    {
        var client = await SubscribeAsync("ssubscribe", "a");
        await CheckAsync(client, "SSUBSCRIBE b", Items("ssubscribe", "b", 2));
        var segment = Replica.Segment(new SegmentId(SegmentOfA));
        (segment.State, segment.DecidedOwner) = (SegmentState.Frozen, Other);
        Sweep();
        await CheckAsync(client, "PING", Items("pong", ""));

        MapSegmentOfA(Other);
        Sweep();

        await client.ExpectAsync(Items("sunsubscribe", "a", 1));
        await CheckAsync(Connect(), "SPUBLISH b 1", ":1\r\n");
        await client.ExpectAsync(Items("smessage", "b", "1"));
    }

    [Fact]
    public async Task A_subscription_outlives_a_move_between_two_shards_of_its_node()
    {
        var client = await SubscribeAsync("ssubscribe", "a");
        View.Add(new FakeReplica(Other, 64, Clock) { Leader = View.Self }.Own(SegmentOfA));
        Replica.Segment(new SegmentId(SegmentOfA)).State = SegmentState.Retained;
        MapSegmentOfA(Other);

        Sweep();

        await CheckAsync(Connect(), "SPUBLISH a 1", ":1\r\n");
        await client.ExpectAsync(Items("smessage", "a", "1"));
    }

    [Fact]
    public async Task A_subscription_outlives_an_election_and_ends_when_another_node_has_won_it()
    {
        var client = await SubscribeAsync("ssubscribe", "a");
        (Replica.ServingTerm, Replica.Leader, View.Leaders[Replica.Shard]) = (0, default, default);
        using var watch = new ShardChannelWatch(Services.Broker, View, Clock);
        var swept = NextHold();
        await watch.StartAsync(TestContext.Current.CancellationToken);
        await swept;
        await CheckAsync(client, "PING", Items("pong", ""));

        // Gossip names the winner, without a signal.
        View.Leaders[Replica.Shard] = new NodeId(2);
        Clock.Advance(ShardChannelWatch.PollInterval);

        await client.ExpectAsync(Items("sunsubscribe", "a", 0));
        await CheckAsync(client, "PING\r\nSSUBSCRIBE a", "+PONG\r\n", Moved);
        await watch.StopAsync(TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task A_subscriber_that_arrives_before_its_segment_is_held_and_not_sent_back()
    {
        MapSegmentOfA(Other);
        var segment = Replica.Segment(new SegmentId(SegmentOfA));
        (segment.State, segment.Ready) = (SegmentState.Importing, true);
        var (client, held) = (Connect(), NextHold());
        await client.SendAsync("SSUBSCRIBE a\r\n");
        await held;

        segment.DecidedOwner = Replica.Shard;
        View.Change();

        await client.ExpectAsync(Items("ssubscribe", "a", 1));
    }

    private void MapSegmentOfA(ShardId owner) => View.Map = View.Map with { Owners = View.Map.Owners.SetItem(SegmentOfA, owner) };

    private void Sweep()
    {
        using var watch = new ShardChannelWatch(Services.Broker, View, Clock);
        watch.Sweep();
    }
}
