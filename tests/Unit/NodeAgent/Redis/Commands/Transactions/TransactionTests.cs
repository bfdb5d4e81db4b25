using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Commands.Jobs;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Redis.Clients;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Transactions;

/// <summary>MULTI, EXEC and DISCARD. In commands and replies, | stands for the end of a line.</summary>
public sealed class TransactionTests : OneNodeScript
{
    private const string Aborted = "-EXECABORT Transaction discarded because of previous errors.";

    [Theory]
    [InlineData("MULTI|EXEC", "+OK|*0")]
    [InlineData("MULTI|SET a 1|PING|INCR a|GET a|EXEC", "+OK|+QUEUED|+QUEUED|+QUEUED|+QUEUED|*4|+OK|+PONG|:2|$1|2")]
    [InlineData("MULTI|SET a x|INCR a|SET a y EX 0|GET a|EXEC",
        "+OK|+QUEUED|+QUEUED|+QUEUED|+QUEUED|*4|+OK|-ERR value is not an integer or out of range"
        + "|-ERR invalid expire time in 'set' command|$1|x")]
    [InlineData("SET a 1|MULTI|DEL a|EXISTS a|EXEC", "+OK|+OK|+QUEUED|+QUEUED|*2|:1|:0")]
    [InlineData("MULTI|SET a 1|DISCARD|GET a", "+OK|+QUEUED|+OK|$-1")]
    [InlineData("MULTI|SET a 1|RESET|GET a", "+OK|+QUEUED|+RESET|$-1")]
    [InlineData("MULTI|SET a 1|GET|SET a 2|EXEC|GET a",
        $"+OK|+QUEUED|-ERR wrong number of arguments for 'get' command|+QUEUED|{Aborted}|$-1")]
    [InlineData("MULTI|MSET a 1 b 2|EXEC", $"+OK|-{Replies.CrossSlot}|{Aborted}")]
    [InlineData("MULTI|SET a 1|SET b 2|EXEC|GET a", $"+OK|+QUEUED|+QUEUED|-{Replies.CrossSlot}|$-1")]
    [InlineData("MULTI|FLUSHALL|SET a 1|EXEC", $"+OK|+QUEUED|+QUEUED|-{Replies.CrossSlot}")]
    [InlineData("SET a 1|MULTI|FLUSHALL|DBSIZE|EXEC", "+OK|+OK|+QUEUED|+QUEUED|*2|+OK|:0")]
    [InlineData("EXEC|DISCARD", "-ERR EXEC without MULTI|-ERR DISCARD without MULTI")]
    [InlineData("MULTI|MULTI|WATCH a|EXEC", "+OK|-ERR MULTI calls can not be nested|-ERR WATCH inside MULTI is not allowed|*0")]
    [InlineData("MULTI|EXEC now|EXEC",
        "+OK|-EXECABORT Transaction discarded because of: wrong number of arguments for 'exec' command|-ERR EXEC without MULTI")]
    public async Task A_pipeline_gets_the_replies_of_Redis(string commands, string replies)
    {
        await using var client = Connect();

        Assert.Equal(replies, await client.PipeAsync(commands));
    }

    [Fact]
    public async Task Replies_follow_the_protocol_of_the_connection()
    {
        await using var client = Connect();
        await client.CallAsync("HELLO 3");

        Assert.Equal("+OK|+QUEUED|+QUEUED|*2|_|%0", await client.PipeAsync("MULTI|GET a|HGETALL a|EXEC"));
        Assert.Equal("+OK|+OK|+OK|_", await client.PipeAsync("WATCH a|SET a 1|MULTI|EXEC"));
    }

    [Fact]
    public async Task The_writes_are_one_entry_and_invisible_until_it_is_applied()
    {
        await using var client = Connect();
        await using var other = Connect();
        var kept = Keep(1);
        await client.SendAsync("MULTI\r\nSET a 1\r\nSET {a}2 2\r\nEXEC\r\n");
        await kept;

        Assert.Equal(":0", await other.PipeAsync("EXISTS a {a}2"));
        Replica.Apply(Assert.Single(Replica.Kept));
        await client.ExpectAsync("+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n+OK\r\n+OK\r\n");
        Assert.Equal(":2", await other.PipeAsync("EXISTS a {a}2"));
    }

    [Fact]
    public async Task The_entry_is_applied_at_the_time_at_which_the_leader_ran_it()
    {
        await using var client = Connect();
        await client.CallAsync("SET a 1 PX 100");
        var kept = Keep(1);
        await client.SendAsync("MULTI\r\nPERSIST a\r\nEXEC\r\n");
        await kept;
        Clock.Advance(TimeSpan.FromSeconds(1));
        Replica.Apply(Replica.Kept[0]);

        await client.ExpectAsync("+OK\r\n+QUEUED\r\n*1\r\n:1\r\n");
        Assert.Equal("$1|1", await client.PipeAsync("GET a"));
    }

    [Fact]
    public async Task A_key_that_was_read_as_expired_is_deleted_by_the_entry()
    {
        await using var client = Connect();
        await client.CallAsync("SET a 1 PX 100");
        Clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal("+OK|+QUEUED|*1|$-1", await client.PipeAsync("MULTI|GET a|EXEC"));
        Assert.Equal(0, Replica.Segment(new SegmentId(SegmentOfA)).Table!.Count);
    }

    [Theory]
    [InlineData(true, "*1|$-1")]
    [InlineData(false, $"-{Replies.TryAgain}")]
    public async Task Reads_alone_need_no_entry_but_proof_of_leadership(bool leads, string reply)
    {
        await using var client = Connect();
        (Replica.Keeps, Replica.Lease, Replica.ConfirmsWith) = (true, false, leads);

        Assert.Equal($"+OK|+QUEUED|{reply}", await client.PipeAsync("MULTI|GET a|EXEC"));
        Assert.Empty(Replica.Kept);
    }

    [Theory]
    [InlineData((byte)ProposalOutcome.Unknown, Replies.Unknown)]
    [InlineData((byte)ProposalOutcome.StorageFailed, Replies.StorageFailed)]
    [InlineData((byte)ProposalOutcome.NotOwned, Replies.TryAgain)]
    public async Task An_entry_that_is_not_applied_gets_the_error_of_its_fate(byte outcome, string error)
    {
        await using var client = Connect();
        Replica.Refuses = (ProposalOutcome)outcome;

        Assert.Equal($"+OK|+QUEUED|-{error}|$-1", await client.PipeAsync("MULTI|SET a 1|EXEC|GET a"));
    }

    [Fact]
    public async Task A_key_of_another_node_is_redirected_when_it_is_queued()
    {
        await using var client = new TestClient(Elsewhere.View(SegmentOfA, out var moved), clock: Clock);

        Assert.Equal($"+OK|-{moved}|{Aborted}", await client.PipeAsync("MULTI|SET a 1|EXEC"));
    }

    [Fact]
    public async Task Nothing_is_written_before_every_member_knows_transactions()
    {
        await using var client = Connect(new ClientProtocolOptions { HoldMs = 0 });
        View.CommandLevel = WriteBatch.Level - 1;

        Assert.Equal($"+OK|+QUEUED|-{Replies.NotKnownToAll("exec")}|$-1", await client.PipeAsync("MULTI|INCR a|EXEC|GET a"));
    }

    [Fact]
    public async Task The_queue_has_a_limit()
    {
        await using var client = Connect(new ClientProtocolOptions { Limits = new RespLimits { MaxArguments = 16 } });

        var replies = await client.PipeAsync("MULTI|MSET a 1 a 2 a 3 a 4|MSET a 1 a 2 a 3 a 4|EXEC|GET a");

        Assert.StartsWith("+OK|+QUEUED|-ERR transaction exceeds the limit", replies);
        Assert.EndsWith($"{Aborted}|$-1", replies);
    }

    [Fact]
    public async Task A_transaction_whose_reply_is_too_large_changes_nothing()
    {
        await using var client = Connect(new ClientProtocolOptions { SoftOutputBytes = 1024, HardOutputBytes = 1024 });

        var replies = await client.PipeAsync("MULTI|SETRANGE a 5000 x|GET a|EXEC|EXISTS a");

        Assert.StartsWith("+OK|+QUEUED|+QUEUED|-EXECABORT Transaction discarded because of: reply exceeds", replies);
        Assert.EndsWith("|:0", replies);
    }

    [Fact]
    public async Task Over_the_memory_limit_only_transactions_that_add_no_data_run()
    {
        await using var client = Connect();
        await client.SendAsync("MULTI\r\nSET a 1\r\n");
        await client.ExpectAsync("+OK\r\n+QUEUED\r\n");
        Replica.IsOutOfMemory = true;

        Assert.Equal($"-EXECABORT Transaction discarded because of: {Replies.OutOfMemory}", await client.PipeAsync("EXEC"));
        Assert.Equal($"+OK|-{Replies.OutOfMemory}|{Aborted}", await client.PipeAsync("MULTI|SET a 1|EXEC"));
        Assert.Equal("+OK|+QUEUED|*1|:0", await client.PipeAsync("MULTI|DEL a|EXEC"));
    }

    [Fact]
    public async Task A_large_collection_is_changed_without_being_copied()
    {
        await using var client = Connect();
        await client.CallAsync("HSET a " + string.Join(' ', Enumerable.Range(0, 3000).Select(i => $"field{i} value")));
        var table = Replica.Segment(new SegmentId(SegmentOfA)).Table!;
        var hold = new SegmentHold(new SegmentId(SegmentOfA), _ => { }) { IsValid = true };
        var before = table.Digest(0, 1);
        using var worker = new JobWorker(client.Services);
        using var draft = new SegmentDraft(worker, Replica, hold);
        var command = DecodedCommand.Of(new CommandEncoder().Add("HDEL"u8).Add("a"u8).Add("field7"u8).ToArray());

        draft.Write(client.Services.Commands.Find(command)!, command, 2, reply: null);

        Assert.InRange(draft.Bytes, 1, table.DataBytes / 10);
        Assert.Equal(before, table.Digest(0, 1));
    }
}
