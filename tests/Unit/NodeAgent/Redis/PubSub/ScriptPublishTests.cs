using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Redis.PubSub;

/// <summary>SPUBLISH inside a script.</summary>
public sealed class ScriptPublishTests : PubSubScene
{
    private const string CountAndPublish = "EVAL \"return redis.call('spublish', KEYS[1], redis.call('incr', KEYS[1]))\" 1 a";

    [Fact]
    public async Task The_message_is_delivered_once_after_the_commit()
    {
        var (subscriber, publisher) = (await SubscribeAsync("ssubscribe", "a"), Connect());
        var proposed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        (Replica.Keeps, Replica.OnKept) = (true, _ => proposed.SetResult());
        await publisher.SendAsync(CountAndPublish + "\r\n");
        await proposed.Task.WaitAsync(Patience.Limit);
        await CheckAsync(subscriber, "PING", Items("pong", ""));

        Replica.Apply(Replica.Kept.Single());

        await publisher.ExpectAsync(":1\r\n");
        await CheckAsync(publisher, "SPUBLISH a last", ":1\r\n");
        await subscriber.ExpectAsync(Items("smessage", "a", "1") + Items("smessage", "a", "last"));
    }

    [Theory]
    [InlineData("redis.call('spublish', 'a', 'x') return redis.call('spublish', 'a', 'y')\" 1 a", ":1")]
    [InlineData("redis.call('spublish', 'a', 'x') return redis.call('spublish', 'a', 'y')\" 0", ":1")]
    [InlineData("redis.call('spublish', 'a', 'x') redis.call('spublish', 'a', 'y') return {err = 'ERR late'}\" 1 a", "-ERR late")]
    public async Task A_script_without_writes_delivers_its_messages_in_order(string script, string reply)
    {
        var subscriber = await SubscribeAsync("ssubscribe", "a");

        await CheckAsync(Connect(), $"EVAL \"{script}", reply + "\r\n");

        await subscriber.ExpectAsync(Items("smessage", "a", "x") + Items("smessage", "a", "y"));
    }

    [Fact]
    public async Task A_script_that_is_not_committed_delivers_nothing()
    {
        var subscriber = await SubscribeAsync("ssubscribe", "a");
        Replica.Refuses = ProposalOutcome.StorageFailed;

        await CheckAsync(Connect(), $"{CountAndPublish}\r\nSPUBLISH a last", $"-{Replies.StorageFailed}\r\n", ":1\r\n");

        await subscriber.ExpectAsync(Items("smessage", "a", "last"));
    }

    [Fact]
    public async Task A_read_only_script_and_a_channel_of_another_node_are_refused()
    {
        var other = View.Map.Shards.First(s => s.Id != Replica.Shard).Id;
        View.Map = View.Map with { Owners = View.Map.Owners.SetItem(SegmentOfA, other) };
        Replica.Segment(new SegmentId(SegmentOfA)).State = SegmentState.Absent;

        await CheckAsync(
            Connect(), "EVAL_RO \"return redis.pcall('spublish', 'b', 'x')\" 1 b\r\nEVAL \"return redis.pcall('spublish', 'a', 'x')\" 1 b",
            "-ERR Write commands are not allowed from read-only scripts.\r\n",
            "-ERR Script attempted to access a non local key in a cluster node\r\n");
    }
}
