using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Redis.Routing;

namespace ShardConsole.Unit.NodeAgent.Redis.Clients;

/// <summary>What becomes of commands whose segment changes its owner meanwhile: held, proposed again, sent on, or told to try again.</summary>
public sealed class MovingSegmentTests : OneNodeScript
{
    [Fact]
    public async Task A_write_refused_when_applied_is_proposed_again_where_its_segment_is()
    {
        await using var client = Connect();
        var kept = Keep(2);
        await client.SendAsync("SET a 1\r\nAPPEND a 2\r\nGET a\r\n");
        await kept;
        Replica.Keeps = false;
        Replica.Segment(new SegmentId(SegmentOfA)).State = SegmentState.Frozen;
        Replica.Apply(Replica.Kept[0]);

        // The second is refused too before the first is proposed again: their order stays.
        Replica.Apply(Replica.Kept[1]);
        Replica.Segment(new SegmentId(SegmentOfA)).State = SegmentState.Owned;
        View.Change();

        await client.ExpectAsync("+OK\r\n:2\r\n$2\r\n12\r\n");
    }

    [Fact]
    public async Task A_refused_write_is_not_executed_after_a_later_one_of_its_segment()
    {
        await using var client = Connect();
        var kept = Keep(2);
        await client.SendAsync("SET a old\r\nSET a new\r\nGET a\r\n");
        await kept;
        var segment = Replica.Segment(new SegmentId(SegmentOfA));
        segment.State = SegmentState.Frozen;
        Replica.Apply(Replica.Kept[0]);
        segment.State = SegmentState.Owned;
        Replica.Apply(Replica.Kept[1]);

        await client.ExpectAsync($"-{Replies.TryAgain}\r\n+OK\r\n$3\r\nnew\r\n");
    }

    [Fact]
    public async Task A_write_whose_segment_went_away_while_it_was_under_way_is_moved()
    {
        var three = new FakeNodeView(nodes: 3, segmentCount: 64);
        var owner = three.Map.OwnerOf(new SegmentId(SegmentOfA));
        three.Self = three.Leaders[owner];
        var source = new FakeReplica(owner, 64, Clock) { Leader = three.Self }.Own(SegmentOfA);
        three.Add(source);
        await using var client = new TestClient(three, clock: Clock);
        var kept = new TaskCompletionSource();
        source.Keeps = true;
        source.OnKept = _ => kept.TrySetResult();
        await client.SendAsync("SET a 1\r\n");
        await kept.Task;
        var target = three.Map.Shards.First(s => s.Id != owner).Id;
        three.Map = three.Map.Apply(new SegmentMoved(new SegmentId(SegmentOfA), target, "test"));
        source.Segment(new SegmentId(SegmentOfA)).State = SegmentState.Retained;
        source.Apply(source.Kept[0]);

        var n = three.Leaders[target].Value;
        await client.ExpectAsync($"-MOVED 15495 10.0.0.{n}:{7000 + n}\r\n");
    }

    [Theory]
    [InlineData("GET a")]
    [InlineData("SET a 1")]
    [InlineData("DBSIZE")]
    public async Task While_a_segment_is_frozen_commands_are_held_and_then_told_to_try_again(string command)
    {
        await using var client = Connect();
        Replica.Segment(new SegmentId(SegmentOfA)).State = SegmentState.Frozen;
        var held = NextHold();
        await client.SendAsync(command + "\r\n");
        await held;
        var expected = client.ExpectAsync($"-{Replies.TryAgain}\r\n");
        while (!expected.IsCompleted)
        {
            Clock.Advance(TimeSpan.FromMilliseconds(client.Options.HoldMs));
            await Task.Yield();
        }

        await expected;
    }

    [Theory]
    [InlineData("GET a\r\n")]
    [InlineData("SET a 1\r\n")]
    public async Task Commands_that_came_together_are_held_once_for_all_of_them(string command)
    {
        await using var client = Connect();
        Replica.Segment(new SegmentId(SegmentOfA)).State = SegmentState.Frozen;
        var held = NextHold();
        await client.SendAsync(string.Concat(Enumerable.Repeat(command, 1000)));
        await held;
        Clock.Advance(TimeSpan.FromMilliseconds(View.CutOverLimitMs + HoldTimer.AbortMs));
        await client.ExpectAsync(string.Concat(Enumerable.Repeat($"-{Replies.TryAgain}\r\n", 1000)));

        // What comes later is held anew.
        held = NextHold();
        await client.SendAsync(command);
        await held;
        Replica.Segment(new SegmentId(SegmentOfA)).State = SegmentState.Owned;
        View.Change();
        await client.ExpectAsync(command.StartsWith('G') ? "$-1\r\n" : "+OK\r\n");
    }

    [Fact]
    public async Task Writes_that_are_refused_together_are_held_once_for_all_of_them()
    {
        await using var client = Connect();
        var kept = Keep(100);
        await client.SendAsync(string.Concat(Enumerable.Repeat("SET a 1\r\n", 100)));
        await kept;
        Replica.Segment(new SegmentId(SegmentOfA)).State = SegmentState.Frozen;
        Replica.Kept.Take(99).ToList().ForEach(Replica.Apply);
        var held = NextHold();
        Replica.Apply(Replica.Kept[99]);
        await held;
        Clock.Advance(TimeSpan.FromMilliseconds(View.CutOverLimitMs + HoldTimer.AbortMs));

        await client.ExpectAsync(string.Concat(Enumerable.Repeat($"-{Replies.TryAgain}\r\n", 100)));
    }

    [Theory]
    [InlineData("GET a", "$-1", 500)]
    [InlineData("SET a 1", "+OK", 500)]
    [InlineData("SET a 1", "+OK", 10_000)]
    [InlineData("DBSIZE", ":0", 500)]
    [InlineData("FLUSHALL", "+OK", 500)]
    public async Task A_command_outwaits_a_cut_over_that_runs_into_its_limit(string command, string reply, int limitMs)
    {
        await using var client = Connect();
        var segment = Replica.Segment(new SegmentId(SegmentOfA));
        (segment.State, View.CutOverLimitMs) = (SegmentState.Frozen, limitMs);
        var held = NextHold();
        await client.SendAsync(command + "\r\n");
        await held;
        var answered = client.ExpectAsync(reply + "\r\n");

        held = NextHold();
        Clock.Advance(TimeSpan.FromMilliseconds(limitMs + 1000));
        await Task.WhenAny(held, answered);
        segment.State = SegmentState.Owned;
        View.Change();

        await answered;
    }

    [Fact]
    public async Task A_held_command_goes_on_with_the_next_change()
    {
        await using var client = Connect();
        var segment = Replica.Segment(new SegmentId(SegmentOfA));
        segment.State = SegmentState.Frozen;
        var held = NextHold();
        await client.SendAsync("SET a 1\r\nGET a\r\n");
        await held;
        segment.State = SegmentState.Owned;
        View.Change();

        await client.ExpectAsync("+OK\r\n$1\r\n1\r\n");
    }

    [Fact]
    public async Task Flushall_clears_what_is_owned_and_is_held_while_a_segment_is_frozen()
    {
        await using var client = Connect();
        await client.CallAsync("SET a 1");
        var segment = Replica.Segment(new SegmentId(12));
        segment.State = SegmentState.Frozen;
        var held = NextHold();
        await client.SendAsync("FLUSHALL\r\nDBSIZE\r\n");
        await held;
        segment.State = SegmentState.Owned;
        View.Change();

        await client.ExpectAsync("+OK\r\n:0\r\n");
    }

    [Fact]
    public async Task A_segment_that_was_given_to_this_shard_is_served_before_that_entry_is_applied()
    {
        await using var client = Connect();
        await client.CallAsync("SET a 1");
        var segment = Replica.Segment(new SegmentId(SegmentOfA));
        (segment.State, segment.Ready, segment.DecidedOwner) = (SegmentState.Importing, true, Replica.Shard);
        await client.SendAsync("GET a\r\n");
        await client.ExpectAsync("$1\r\n1\r\n");

        var kept = Keep(1);
        await client.SendAsync("SET a 2\r\n");
        await kept;
        segment.State = SegmentState.Owned;
        Replica.Apply(Replica.Kept[0]);
        await client.ExpectAsync("+OK\r\n");
    }
}
