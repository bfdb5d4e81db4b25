using System.Threading.Channels;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Redis.Clients;
using ShardConsole.Unit.NodeAgent.Redis.Routing;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Transactions;

/// <summary>WATCH. In commands and replies, | stands for the end of a line.</summary>
public sealed class WatchTests : OneNodeScript
{
    private const string Guarded = "MULTI|INCR {a}count|EXEC";
    private const string Succeeded = "+OK|+QUEUED|*1|:1";
    private const string Failed = "+OK|+QUEUED|*-1";

    private SegmentReplica Segment => Replica.Segment(new SegmentId(SegmentOfA));

    [Theory]
    [InlineData("SET a 1", "SET a 1", Failed)]
    [InlineData("SET a 1", "DEL a", Failed)]
    [InlineData("SET a 1", "EXPIRE a 100", Failed)]
    [InlineData("SET a 1", "RENAME a {a}2", Failed)]
    [InlineData("SET a 1", "FLUSHALL", Failed)]
    [InlineData("SET a 1", "FLUSHALL|SET a 1", Failed)]
    [InlineData("PING", "SET a 1|DEL a", Failed)]
    [InlineData("PING", "MULTI|SET a 1|DEL a|EXEC", Failed)]
    [InlineData("HSET a f 1", "HSET a g 2", Failed)]
    [InlineData("SETRANGE a 100000 x", "SETBIT a 0 1", Failed)]
    [InlineData("SET a 1", "SET a 2 NX|GET a|SET {a}2 1|MULTI|SETNX a 3|EXEC", Succeeded)]
    [InlineData("SADD a x", "SADD a x|SREM a y", Succeeded)]
    [InlineData("PING", "DEL a|FLUSHALL", Succeeded)]
    public async Task EXEC_fails_exactly_if_the_key_has_changed(string before, string between, string replies)
    {
        await using var client = Connect();
        await using var other = Connect();
        await other.PipeAsync(before);
        await client.PipeAsync("WATCH a");
        await other.PipeAsync(between);

        Assert.Equal(replies, await client.PipeAsync(Guarded));
        Assert.Equal(0, Segment.Table!.Watched!.Count);
    }

    [Theory]
    [InlineData("UNWATCH")]
    [InlineData("RESET")]
    [InlineData("MULTI|DISCARD")]
    [InlineData("MULTI|EXEC")]
    public async Task A_watch_ends_with(string commands)
    {
        await using var client = Connect();
        await client.PipeAsync($"WATCH a|SET a 1|{commands}");

        Assert.Equal(Succeeded, await client.PipeAsync(Guarded));
    }

    [Fact]
    public async Task A_watch_ends_with_its_connection()
    {
        await using (var client = Connect())
        {
            await client.PipeAsync("WATCH a {a}2 a");
            Assert.Equal(2, Segment.Table!.Watched!.Count);
        }

        Assert.Equal(0, Segment.Table.Watched.Count);
    }

    [Theory]
    [InlineData(0, Failed)]
    [InlineData(200, Succeeded)]
    public async Task An_expiry_is_a_change_only_after_the_WATCH(int ageMs, string replies)
    {
        await using var client = Connect();
        await client.PipeAsync("SET a 1 PX 100");
        Clock.Advance(TimeSpan.FromMilliseconds(ageMs));
        await client.PipeAsync("WATCH a");
        Clock.Advance(TimeSpan.FromMilliseconds(200));

        Assert.Equal(replies, await client.PipeAsync(Guarded));
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(0, 1)]
    public async Task EXEC_fails_after_the_leadership_or_the_segment_was_away(ulong terms, ulong epochs)
    {
        await using var client = Connect();
        await client.PipeAsync("WATCH a");
        Replica.ServingTerm += terms;
        Segment.Epoch += epochs;

        Assert.Equal(Failed, await client.PipeAsync(Guarded));
    }

    [Theory]
    [InlineData("", "MULTI|INCR a|EXEC", Failed)]
    [InlineData("MULTI\r\nINCR a\r\n", "EXEC", "*-1")]
    public async Task A_watched_transaction_is_never_redirected(string before, string after, string replies)
    {
        var view = Elsewhere.View(SegmentOfA, out var moved);
        var source = new FakeReplica(view.Map.Shards.First(s => s.PreferredLeader == view.Self).Id, 64, Clock).Own(SegmentOfA);
        view.Add(source);
        await using var client = new TestClient(view, clock: Clock);
        await client.SendAsync($"WATCH a\r\n{before}");
        await client.ExpectAsync(before.Length == 0 ? "+OK\r\n" : "+OK\r\n+OK\r\n+QUEUED\r\n");
        source.Segment(new SegmentId(SegmentOfA)).State = SegmentState.Retained;

        Assert.Equal($"{replies}|-{moved}", await client.PipeAsync($"{after}|WATCH a"));
    }

    [Fact]
    public async Task An_unknown_outcome_is_not_reported_as_a_failed_watch()
    {
        await using var client = Connect();
        Replica.Refuses = ProposalOutcome.Unknown;

        Assert.Equal($"+OK|+OK|+QUEUED|-{Replies.Unknown}", await client.PipeAsync($"WATCH a|{Guarded}"));
    }

    [Fact]
    public async Task A_refused_WATCH_makes_EXEC_fail()
    {
        await using var client = Connect();

        Assert.Equal($"+OK|-{Replies.CrossSlot}|{Failed}", await client.PipeAsync($"WATCH a|WATCH b|{Guarded}"));
    }

    [Fact]
    public async Task Of_two_transactions_that_share_a_draft_the_second_sees_the_write_of_the_first()
    {
        var holds = Channel.CreateUnbounded<SegmentHold>();
        Replica.OnHold = hold => holds.Writer.TryWrite(hold);
        await using var first = Connect();
        await using var second = new TestClient(first.Services, clientWindow: 1 << 20);
        await first.SendAsync("WATCH a\r\nMULTI\r\nINCR a\r\nEXEC\r\n");
        await second.SendAsync("WATCH a\r\nMULTI\r\nINCR a\r\nEXEC\r\n");
        Replica.OnHold = null;

        Replica.Decide(await holds.Reader.ReadAsync().AsTask().WaitAsync(Patience.Limit));

        await first.ExpectAsync("+OK\r\n+OK\r\n+QUEUED\r\n*1\r\n:1\r\n");
        await second.ExpectAsync("+OK\r\n+OK\r\n+QUEUED\r\n*-1\r\n");
    }

    [Fact]
    public async Task A_watch_guards_the_EXEC_of_a_client_that_has_disconnected()
    {
        var holds = Channel.CreateUnbounded<SegmentHold>();
        await using var client = Connect();
        await using var other = Connect();
        await client.PipeAsync("WATCH a");
        await other.PipeAsync("SET a 1|SETRANGE {a}big 4000000 x");
        Replica.OnHold = hold => holds.Writer.TryWrite(hold);

        client.Vanish();
        await client.SendAsync("GET {a}big\r\nMULTI\r\nSET a 2\r\nEXEC\r\n");
        var pending = await holds.Reader.ReadAsync().AsTask().WaitAsync(Patience.Limit);

        Assert.Equal(1, Segment.Table!.Watched!.Count);
        Replica.Decide(pending);
        await client.Running.WaitAsync(Patience.Limit);
        Assert.Equal("$1|1", await other.PipeAsync("GET a"));
    }
}
