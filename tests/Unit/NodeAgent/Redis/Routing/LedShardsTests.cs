using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Redis.Clients;

namespace ShardConsole.Unit.NodeAgent.Redis.Routing;

/// <summary>Node 1 of two, each of which leads one shard and follows in the other.</summary>
public sealed class LedShardsTests
{
    private static readonly TimeSpan LongAgo = TimeSpan.FromMinutes(1);

    private readonly FakeNodeView view = new(nodes: 2, segmentCount: 64);
    private readonly TimerClock clock = TestClient.NewClock();
    private readonly FakeReplica led;
    private readonly FakeReplica followed;

    public LedShardsTests()
    {
        led = Replica(leader: 1);
        followed = Replica(leader: 2);
        followed.ServingTerm = 0;
        followed.Following = LongAgo;
    }

    [Theory]
    [InlineData("DBSIZE")]
    [InlineData("KEYS *")]
    [InlineData("SCAN 0")]
    [InlineData("RANDOMKEY")]
    [InlineData("FLUSHALL")]
    public async Task Nobody_answers_for_the_key_space_while_a_shard_here_has_no_known_leader(string command)
    {
        await using var client = new TestClient(view, clock: clock);
        followed.Following = null;

        await ExpectAfterHoldingAsync(client, command, Replies.NoLeader);
    }

    [Theory]
    [InlineData("DBSIZE")]
    [InlineData("FLUSHALL")]
    public async Task A_leader_that_may_not_serve_yet_does_not_leave_its_shard_out(string command)
    {
        await using var client = new TestClient(view, clock: clock);
        led.ServingTerm = 0;

        await ExpectAfterHoldingAsync(client, command, Replies.NoLeader);
    }

    [Fact]
    public async Task What_was_held_is_answered_when_the_leader_serves()
    {
        await using var client = new TestClient(view, clock: clock);
        var key = KeyOf(led);
        await client.CallAsync($"SET {key} v");
        led.ServingTerm = 0;
        var held = NextHold();
        await client.SendAsync("DBSIZE\r\n");
        await held;
        led.ServingTerm = 2;
        view.Change();

        await client.ExpectAsync(":1\r\n");
    }

    [Fact]
    public async Task Nothing_is_cleared_while_a_leader_is_so_new_that_another_node_may_have_been_asked_before_it_led()
    {
        await using var client = new TestClient(view, clock: clock);
        await client.CallAsync($"SET {KeyOf(led)} v");
        followed.Following = client.Options.FlushSettleTime - TimeSpan.FromMilliseconds(1);

        Assert.Equal($"-{Replies.LeaderChanged}\r\n", await client.CallAsync("FLUSHALL"));
        Assert.Equal(":1\r\n", await client.CallAsync("DBSIZE"));

        followed.Following = client.Options.FlushSettleTime;
        Assert.Equal("+OK\r\n", await client.CallAsync("FLUSHALL"));
        Assert.Equal(":0\r\n", await client.CallAsync("DBSIZE"));
    }

    [Fact]
    public async Task Nothing_is_cleared_just_after_a_segment_has_left_for_a_node_that_may_have_been_asked_before()
    {
        await using var client = new TestClient(view, clock: clock);
        await client.CallAsync($"SET {KeyOf(led)} v");
        SegmentOfOtherShard().LeftAt = clock.GetTimestamp();

        Assert.Equal($"-{Replies.SegmentMoved}\r\n:1\r\n", await client.CallAsync("FLUSHALL\r\nDBSIZE"));

        clock.Advance(client.Options.FlushSettleTime);
        Assert.Equal("+OK\r\n:0\r\n", await client.CallAsync("FLUSHALL\r\nDBSIZE"));
    }

    [Fact]
    public async Task A_flush_that_waited_for_a_cut_over_is_not_acknowledged_if_the_segment_has_left()
    {
        await using var client = new TestClient(view, clock: clock);
        var (segment, held) = (SegmentOfOtherShard(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        (segment.State, clock.OnTimer) = (SegmentState.Frozen, () => held.TrySetResult());
        await client.SendAsync("FLUSHALL\r\n");
        await held.Task;

        (segment.State, segment.LeftAt) = (SegmentState.Retained, clock.GetTimestamp());
        view.Change();

        await client.ExpectAsync($"-{Replies.MovedDuringFlush}\r\n");
    }

    [Fact]
    public async Task A_flush_waits_for_a_complete_copy_that_its_source_may_have_given_up()
    {
        await using var client = new TestClient(view, clock: clock);
        var segment = SegmentOfOtherShard();
        (segment.State, segment.Ready) = (SegmentState.Importing, true);

        await ExpectAfterHoldingAsync(client, "FLUSHALL", Replies.TryAgain);
    }

    [Fact]
    public async Task A_shard_of_other_nodes_is_their_business_and_one_that_cannot_be_opened_here_is_answered_for_by_its_leader()
    {
        var alone = new FakeNodeView(nodes: 2, segmentCount: 64);
        alone.Add(led);
        await using var client = new TestClient(alone, clock: clock);
        Assert.Equal(":0\r\n", await client.CallAsync("DBSIZE"));

        alone.Dead.Add(new NodeId(2));
        await ExpectAfterHoldingAsync(client, "DBSIZE", Replies.NoLeader);
    }

    [Fact]
    public async Task The_state_is_ok_only_while_every_slot_is_served()
    {
        await using var client = new TestClient(view, clock: clock);
        Assert.Contains("cluster_state:ok\r\ncluster_slots_assigned:16384\r\ncluster_slots_ok:16384\r\n", await client.CallAsync("CLUSTER INFO"), StringComparison.Ordinal);

        led.ServingTerm = 0;
        var slots = view.Map.Owners.Count(o => o == led.Shard) * view.Map.SlotsPerSegment;
        Assert.Contains(
            $"cluster_state:fail\r\ncluster_slots_assigned:16384\r\ncluster_slots_ok:{Slot.Count - slots}\r\ncluster_slots_pfail:0\r\ncluster_slots_fail:{slots}\r\n",
            await client.CallAsync("CLUSTER INFO"), StringComparison.Ordinal);

        followed.Following = null;
        Assert.Contains("cluster_slots_ok:0\r\n", await client.CallAsync("CLUSTER INFO"), StringComparison.Ordinal);
    }

    private FakeReplica Replica(int leader)
    {
        var shard = view.Map.Shards.Single(s => s.PreferredLeader == new NodeId((ulong)leader)).Id;
        var replica = new FakeReplica(shard, 64, clock) { Leader = new NodeId((ulong)leader) }.Own(Enumerable.Range(0, 64).Where(s => view.Map.Owners[s] == shard));
        view.Add(replica);
        return replica;
    }

    private SegmentReplica SegmentOfOtherShard() => led.Segment(new SegmentId((ushort)view.Map.Owners.IndexOf(followed.Shard)));

    private string KeyOf(FakeReplica replica) =>
        Enumerable.Range(0, 1000).Select(i => $"k{i}").First(k => view.Map.OwnerOf(view.Map.SegmentOf(Slot.Of(System.Text.Encoding.ASCII.GetBytes(k)))) == replica.Shard);

    private async Task ExpectAfterHoldingAsync(TestClient client, string command, string error)
    {
        await client.SendAsync(command + "\r\n");
        var expected = client.ExpectAsync($"-{error}\r\n");
        while (!expected.IsCompleted)
        {
            clock.Advance(TimeSpan.FromMilliseconds(client.Options.HoldMs));
            await Task.Yield();
        }

        await expected;
    }

    private Task NextHold()
    {
        var taken = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        view.OnNextChange = () => taken.TrySetResult();
        return taken.Task;
    }
}
