using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.NodeAgent.Redis.Clients;

/// <summary>What a client's connection does with commands, in which order it answers, and what it refuses.</summary>
public sealed class ClientConnectionTests : OneNodeScript
{
    [Fact]
    public async Task Replies_come_in_the_order_of_the_commands_also_when_writes_are_answered_in_another()
    {
        await using var client = Connect();
        var kept = Keep(4);
        await client.SendAsync("GET a\r\nINCR a\r\nINCR b\r\nAPPEND c xyz\r\nSET d 1\r\nGET a\r\n");
        await kept;

        // All of them are under way at once; the read behind them waits.
        foreach (var i in new[] { 2, 3, 1, 0 })
        {
            Replica.Apply(Replica.Kept[i]);
        }

        await client.ExpectAsync("$-1\r\n:1\r\n:1\r\n:3\r\n+OK\r\n$1\r\n1\r\n");
    }

    [Fact]
    public async Task A_read_sees_the_write_before_it_on_the_same_connection()
    {
        await using var client = Connect();
        var kept = Keep(1);
        await client.SendAsync("SET a new\r\nGET a\r\nPING\r\n");
        await kept;
        Replica.Apply(Replica.Kept[0]);

        await client.ExpectAsync("+OK\r\n$3\r\nnew\r\n+PONG\r\n");
    }

    [Fact]
    public async Task No_more_writes_are_begun_than_the_option_allows()
    {
        await using var client = Connect(new ClientProtocolOptions { MaxOutstandingWrites = 3 });
        var kept = Keep(3);
        await client.SendAsync(string.Concat(Enumerable.Repeat("INCR a\r\n", 10)) + "GET a\r\n");
        await kept;
        Assert.Equal(3, Replica.Kept.Count);

        Replica.Release();

        await client.ExpectAsync(string.Concat(Enumerable.Range(1, 10).Select(i => $":{i}\r\n")) + "$2\r\n10\r\n");
    }

    [Fact]
    public async Task A_write_that_answers_a_value_goes_alone()
    {
        await using var client = Connect();
        await client.CallAsync("SET a v");
        var kept = Keep(1);
        await client.SendAsync("GETDEL a\r\nSET b 1\r\n");
        await kept;
        Assert.Single(Replica.Kept);

        Replica.Keeps = false;
        Replica.Apply(Replica.Kept[0]);
        await client.ExpectAsync("$1\r\nv\r\n+OK\r\n");
    }

    [Theory]
    [InlineData(ProposalOutcome.Busy, Replies.Busy)]
    [InlineData(ProposalOutcome.StorageFailed, Replies.StorageFailed)]
    [InlineData(ProposalOutcome.OutOfMemory, Replies.OutOfMemory)]
    [InlineData(ProposalOutcome.Unknown, Replies.Unknown)]
    internal async Task Each_outcome_has_its_own_error(ProposalOutcome outcome, string error)
    {
        await using var client = Connect();
        Replica.Refuses = outcome;

        Assert.Equal($"-{error}\r\n", await client.CallAsync("SET a 1"));
    }

    [Fact]
    public async Task Without_a_valid_lease_a_read_is_confirmed_first()
    {
        await using var client = Connect();
        await client.CallAsync("SET a 1");
        Replica.Lease = false;

        Assert.Equal("$1\r\n1\r\n", await client.CallAsync("GET a"));
        Assert.Equal(":1\r\n", await client.CallAsync("DBSIZE"));
        Assert.Equal(2, Replica.Confirmations);
    }

    [Fact]
    public async Task A_read_that_meets_expired_keys_proposes_their_deletion_once_each()
    {
        await using var client = Connect();
        await client.CallAsync("SET a 1 PX 10");
        Clock.Advance(TimeSpan.FromMilliseconds(10));

        Assert.Equal("*2\r\n$-1\r\n$-1\r\n", await client.CallAsync("MGET a a"));
        Assert.Equal([(byte)'a'], Assert.Single(Replica.ExpireProposals));
        Assert.Equal(0, Replica.Segment(new SegmentId(SegmentOfA)).Table!.Count);
    }

    [Fact]
    public async Task Nil_is_not_answered_while_a_key_that_the_read_took_for_expired_is_still_there()
    {
        await using var client = Connect();
        await client.CallAsync("SET a 1 PX 10");
        Clock.Advance(TimeSpan.FromMilliseconds(10));

        // The first entry carries a time one millisecond before the read's.
        Replica.ExpiresLate = 1;

        Assert.Equal("$-1\r\n", await client.CallAsync("GET a"));
        Assert.Equal(2, Replica.ExpireProposals.Count);
        Assert.Equal(0, Replica.Segment(new SegmentId(SegmentOfA)).Table!.Count);
    }

    [Fact]
    public async Task Nil_is_not_answered_for_an_expired_key_whose_deletion_is_refused()
    {
        await using var client = Connect();
        await client.CallAsync("SET a 1 PX 10");
        Clock.Advance(TimeSpan.FromMilliseconds(10));
        Replica.Refuses = ProposalOutcome.Busy;

        Assert.Equal($"-{Replies.Busy}\r\n", await client.CallAsync("GET a"));
    }

    [Fact]
    public async Task A_leaders_time_is_never_before_its_groups()
    {
        await using var client = Connect();
        await client.CallAsync("SET a 1 PX 1000");
        Replica.GroupTimeMs = Clock.GetUtcNow().ToUnixTimeMilliseconds() + 1000;

        Assert.Equal("$-1\r\n", await client.CallAsync("GET a"));
    }

    [Fact]
    public async Task Broken_bytes_are_answered_after_the_commands_before_them_and_close_the_connection()
    {
        await using var client = Connect();
        await client.SendAsync("SET a 1\r\n*1\r\n!3\r\n");

        Assert.Equal("+OK\r\n-ERR Protocol error: expected '$', got '!'\r\n", await client.ReadToEndAsync());
    }

    [Fact]
    public async Task What_is_left_of_a_value_over_the_limit_is_read_away_before_the_connection_is_closed()
    {
        var options = new ClientProtocolOptions();
        options.Limits.MaxBulkBytes = 1024;
        await using var client = Connect(options);
        await client.SendAsync("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$3000\r\n");
        await client.ExpectAsync("-ERR Protocol error: invalid bulk length, 3000 bytes are over the limit of 1024 (ClientProtocol:Limits:MaxBulkBytes)\r\n");
        await client.SendAsync(new string('x', 2999));
        Assert.False(client.Running.IsCompleted);

        await client.SendAsync("x\r\n");
        Assert.Equal("", await client.ReadToEndAsync());
    }

    [Fact]
    public async Task A_client_that_only_announces_a_value_over_the_limit_is_closed_after_a_second()
    {
        await using var client = Connect();
        await client.SendAsync("*1\r\n$99999999\r\n");
        Clock.Advance(TimeSpan.FromMilliseconds(999));
        Assert.False(client.Running.IsCompleted);

        Clock.Advance(TimeSpan.FromMilliseconds(1));
        Assert.EndsWith("(ClientProtocol:Limits:MaxBulkBytes)\r\n", await client.ReadToEndAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_over_the_limit_is_refused_and_the_connection_goes_on()
    {
        await using var client = Connect(new ClientProtocolOptions { MaxKeyBytes = 16 });

        Assert.Equal("-ERR key of 17 bytes is over the limit of 16 bytes (ClientProtocol:MaxKeyBytes)\r\n", await client.CallAsync("GET 12345678901234567"));
        Assert.Equal("+OK\r\n", await client.CallAsync("SET 1234567890123456 v"));
    }

    [Fact]
    public async Task A_command_that_some_node_does_not_know_is_held_and_written_to_no_log()
    {
        await using var client = Connect();
        View.CommandLevel = 3;
        var held = NextHold();
        await client.SendAsync("SETBIT a 1 1\r\n");
        await held;
        Clock.Advance(TimeSpan.FromMilliseconds(client.Options.HoldMs));
        await client.ExpectAsync($"-{Replies.NotKnownToAll("setbit")}\r\n");
        Assert.Equal(":0\r\n", await client.CallAsync("GETBIT a 1"));

        held = NextHold();
        await client.SendAsync("SETBIT a 1 1\r\n");
        await held;
        View.CommandLevel = 4;
        View.Change();
        await client.ExpectAsync(":0\r\n");
        Assert.Equal(":1\r\n", await client.CallAsync("GETBIT a 1"));
    }

    [Fact]
    public async Task Before_there_is_a_leader_a_newer_command_is_answered_as_any_other()
    {
        await using var client = Connect(new ClientProtocolOptions { HoldMs = 0 });
        View.CommandLevel = 1;
        Replica.ServingTerm = 0;

        Assert.Equal($"-{Replies.NoLeader}\r\n", await client.CallAsync("SETBIT a 1 1"));
    }

    [Fact]
    public async Task A_value_cannot_grow_over_the_limit()
    {
        var options = new ClientProtocolOptions();
        options.Limits.MaxBulkBytes = 1024;
        await using var client = Connect(options);
        await client.CallAsync("SETRANGE a 1020 xyz");

        Assert.Equal(":1024\r\n", await client.CallAsync("APPEND a x"));
        Assert.Equal("-ERR string exceeds maximum allowed size (proto-max-bulk-len)\r\n", await client.CallAsync("APPEND a x"));
        Assert.Equal("-ERR string exceeds maximum allowed size (proto-max-bulk-len)\r\n", await client.CallAsync("SETRANGE a 1024 x"));
    }

    [Fact]
    public async Task A_client_that_does_not_read_stops_the_execution_of_its_commands()
    {
        await using var client = new TestClient(View, new ClientProtocolOptions { SoftOutputBytes = 1024 }, Clock, Load, clientWindow: 4096);
        await client.CallAsync("SETRANGE a 999 x");
        await client.RestAsync();
        Load.Counted.Clear();
        await client.SendAsync(string.Concat(Enumerable.Repeat("GET a\r\n", 1000)));
        var executedBeforeReading = Load.Counted.Count;
        client.EndSending();
        var all = await client.ReadToEndAsync();

        Assert.InRange(executedBeforeReading, 1, 10);
        Assert.Equal(1000 * 1009, all.Length);
    }

    [Theory]
    [InlineData("MGET a a a a a a a a")]
    [InlineData("KEYS *")]
    public async Task A_reply_over_the_hard_limit_is_an_error_and_no_part_of_it_goes_out(string command)
    {
        await using var client = Connect(new ClientProtocolOptions { SoftOutputBytes = 1024, HardOutputBytes = 4096 });
        await client.CallAsync("SETRANGE a 999 x");
        for (var i = 0; i < 5; i++)
        {
            await client.CallAsync($"SET {i}{new string('k', 1000)} v");
        }

        Assert.Equal(
            "+PONG\r\n-ERR reply exceeds the limit of 4096 bytes (ClientProtocol:HardOutputBytes); request less data at once\r\n:1000\r\n",
            await client.CallAsync($"PING\r\n{command}\r\nSTRLEN a"));
    }

    [Fact]
    public async Task A_client_that_ends_its_side_still_gets_what_is_under_way()
    {
        await using var client = Connect();
        var kept = Keep(1);
        await client.SendAsync("SET a 1\r\n");
        await kept;
        client.EndSending();
        Replica.Apply(Replica.Kept[0]);

        Assert.Equal("+OK\r\n", await client.ReadToEndAsync());
    }

    [Fact]
    public async Task With_a_password_nothing_is_served_before_auth()
    {
        await using var client = Connect(new ClientProtocolOptions { Password = "secret" });

        await client.SendAsync("GET a\r\n");
        await client.ExpectAsync("-NOAUTH Authentication required.\r\n");
        await client.SendAsync("AUTH wrong\r\nAUTH secret\r\nGET a\r\nRESET\r\nGET a\r\n");
        await client.ExpectAsync("-WRONGPASS invalid username-password pair or user is disabled.\r\n+OK\r\n$-1\r\n+RESET\r\n-NOAUTH Authentication required.\r\n");
    }

    [Fact]
    public async Task Replies_are_kept_back_as_the_client_asks()
    {
        await using var client = Connect();
        await client.SendAsync("CLIENT REPLY SKIP\r\nPING\r\nPING 1\r\nCLIENT REPLY OFF\r\nSET a 1\r\nGET a\r\nCLIENT REPLY ON\r\nGET a\r\nQUIT\r\n");

        Assert.Equal("$1\r\n1\r\n+OK\r\n$1\r\n1\r\n+OK\r\n", await client.ReadToEndAsync());
    }

    [Fact]
    public async Task A_connection_sees_the_command_that_it_asks_with()
    {
        await using var client = Connect();

        Assert.Contains(" cmd=client|list ", await client.CallAsync("CLIENT LIST"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Served_commands_are_counted_with_their_bytes()
    {
        await using var client = Connect();
        await client.SendAsync("SET a 1\r\n");
        await client.ExpectAsync("+OK\r\n");
        await client.SendAsync("GET a\r\n");
        await client.ExpectAsync("$1\r\n1\r\n");
        await client.RestAsync();

        Assert.Equal([(new SegmentId(SegmentOfA), true, 9, 5), (new SegmentId(SegmentOfA), false, 7, 7)], Load.Counted);
    }
}
