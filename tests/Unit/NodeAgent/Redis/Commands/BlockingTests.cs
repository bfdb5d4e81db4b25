using System.Text;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Commands.Blocking;
using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Redis.Clients;
using ShardConsole.Unit.NodeAgent.Redis.Routing;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands;

/// <summary>Blocked clients on one node of three. The keys "a" and "{a}…" are in slot 15495.</summary>
public sealed class BlockingTests : IAsyncDisposable
{
    private const string Nil = "*-1\r\n";

    private static readonly SegmentId Segment = new(60);

    private readonly FakeNodeView view = new(nodes: 3, segmentCount: 64);
    private readonly TimerClock clock = TestClient.NewClock();
    private readonly FakeLoad load = new();
    private readonly List<TestClient> clients = [];
    private readonly FakeReplica replica;
    private readonly ClientServices services;

    public BlockingTests()
    {
        var owner = view.Map.OwnerOf(Segment);
        view.Self = view.Leaders[owner];
        view.Add(replica = new FakeReplica(owner, 64, clock) { Leader = view.Self }.Own(Segment.Value));
        services = TestClient.NewServices(view, new ClientProtocolOptions(), clock, load);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in clients)
        {
            client.EndSending();
            await client.Running;
            await client.DisposeAsync();
        }

        Assert.Null(replica.Segment(Segment).Table!.Listener);
        Assert.Equal(0, services.BlockedKeys);
    }

    [Theory]
    [InlineData("BLPOP {a}x a 0", "RPUSH a 1 2", "*2 $1 a $1 1")]
    [InlineData("BRPOP a a 0", "RPUSH a 1 2", "*2 $1 a $1 2")]
    [InlineData("BLMOVE a {a}to LEFT LEFT 0", "RPUSH a 1 2", "$1 1")]
    [InlineData("BRPOPLPUSH a a 0", "RPUSH a 1 2", "$1 2")]
    [InlineData("BLMPOP 0 2 {a}x a RIGHT COUNT 2", "RPUSH a 1 2 3", "*2 $1 a *2 $1 3 $1 2")]
    [InlineData("BZPOPMIN a 0", "ZADD a 2 y 1.5 x", "*3 $1 a $1 x $3 1.5")]
    [InlineData("BZPOPMAX a 0", "ZADD a 2 y 1.5 x", "*3 $1 a $1 y $1 2")]
    [InlineData("BZMPOP 0 1 a MAX COUNT 9", "ZADD a 2 y", "*2 $1 a *1 *2 $1 y $1 2")]
    [InlineData("BLPOP a 0", "RPUSH {a}x 1\r\nRENAME {a}x a", "*2 $1 a $1 1")]
    [InlineData("BLPOP a 0", "RPUSH {a}x 1\r\nCOPY {a}x a", "*2 $1 a $1 1")]
    [InlineData("BLPOP a 0", "RPUSH {a}x 2 1\r\nSORT {a}x STORE a", "*2 $1 a $1 1")]
    [InlineData("BZPOPMIN a 0", "SADD {a}x m\r\nZUNIONSTORE a 1 {a}x", "*3 $1 a $1 m $1 1")]
    [InlineData("BLPOP {a}x a 0", "SET {a}x text\r\nZADD a 1 m\r\nDEL a\r\nRPUSH a 1", "*2 $1 a $1 1")]
    [InlineData("BRPOPLPUSH a {a}to 0", "SET {a}to text\r\nRPUSH a 1", "-WRONGTYPE")]
    public async Task A_write_that_fills_the_key_serves_the_blocked_client(string pop, string writes, string reply)
    {
        var client = await BlockAsync(pop);

        await Connect().CallAsync(writes);

        await client.ExpectAsync(reply.Replace(" ", "\r\n", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Clients_are_served_in_order_of_arrival_with_one_entry_for_each_element()
    {
        TestClient[] blocked = [await BlockAsync("BLPOP a 0"), await BlockAsync("BLPOP {a}x a 0"), await BlockAsync("BLPOP a 0")];
        replica.Keeps = true;

        Apply("RPUSH a 1 2");
        var late = await BlockAsync("BLPOP a 0");

        Assert.Equal(2, replica.Kept.Count);
        ApplyKept();
        await blocked[0].ExpectAsync(Popped("1"));
        await blocked[1].ExpectAsync(Popped("2"));
        Apply("RPUSH a 3 4");
        await blocked[2].ExpectAsync(Popped("3"));
        await late.ExpectAsync(Popped("4"));
    }

    [Theory]
    [InlineData("LPOP a")]
    [InlineData("SET a text")]
    public async Task A_client_whose_element_is_taken_first_keeps_its_place(string rival)
    {
        var (first, second) = (await BlockAsync("BLPOP a 0"), await BlockAsync("BLPOP a 0"));
        replica.Keeps = true;
        Apply("RPUSH a 1");

        Apply(rival);
        ApplyKept();
        Apply("DEL a");
        Apply("RPUSH a 2");

        await first.ExpectAsync(Popped("2"));
        Assert.NotNull(second.Session.Unblock);
    }

    [Fact]
    public async Task A_moved_element_serves_the_clients_of_its_target()
    {
        var (last, mover) = (await BlockAsync("BLPOP a 0"), await BlockAsync("BLMOVE {a}x a LEFT LEFT 0"));

        Apply("RPUSH {a}x 1");

        await mover.ExpectAsync("$1\r\n1\r\n");
        await last.ExpectAsync(Popped("1"));
    }

    [Fact]
    public async Task An_empty_key_times_out_without_a_log_entry_and_the_pipeline_goes_on()
    {
        replica.Keeps = true;
        var client = await BlockAsync("BLMOVE a {a}x LEFT LEFT 1.5\r\nPING");
        Apply("RPUSH {a}x 1");
        view.Change();

        clock.Advance(TimeSpan.FromMilliseconds(1499));
        Assert.NotNull(client.Session.Unblock);
        clock.Advance(TimeSpan.FromMilliseconds(1));

        await client.ExpectAsync(Nil + "+PONG\r\n");
        Assert.Empty(replica.Kept);
        Assert.Null(client.Session.Unblock);
    }

    [Fact]
    public async Task A_pop_in_flight_outlasts_the_timeout_and_cannot_be_unblocked()
    {
        var client = await BlockAsync("BLPOP a 1");
        replica.Keeps = true;
        Apply("RPUSH a 1");

        Assert.False(client.Session.Unblock!(false));
        clock.Advance(TimeSpan.FromSeconds(1));
        ApplyKept();

        await client.ExpectAsync(Popped("1"));
        Assert.Equal((Segment, true), load.Counted.Select(served => (served.Segment, served.IsWrite)).Single());
    }

    [Theory]
    [InlineData(false, Nil)]
    [InlineData(true, "-UNBLOCKED client unblocked via CLIENT UNBLOCK\r\n")]
    public async Task An_unblocked_client_takes_no_later_element(bool asError, string reply)
    {
        var client = await BlockAsync("BLPOP a 0");

        Assert.True(client.Session.Unblock!(asError));
        Apply("RPUSH a 1");

        await client.ExpectAsync(reply);
        Assert.Equal(":1\r\n", await client.CallAsync("LLEN a"));
    }

    [Fact]
    public async Task A_client_that_disconnects_takes_nothing_also_with_its_pipelined_pops()
    {
        var client = await BlockAsync("BLPOP a 0\r\nBLPOP {a}x 0\r\nLPOP {a}x");
        Apply("RPUSH {a}x 1");

        client.EndSending();
        await client.ReadToEndAsync();
        Apply("RPUSH a 1");

        Assert.Equal(":1\r\n:1\r\n", await Connect().CallAsync("LLEN a\r\nLLEN {a}x"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_blocked_client_whose_disconnect_could_not_be_noticed_is_closed_and_takes_nothing(bool isBlockedFirst)
    {
        var (client, flood) = (Connect(), Flood());
        await client.SendAsync(isBlockedFirst ? "BLPOP a 0\r\n" : $"BLPOP a 0\r\n{flood}");
        await client.SendAsync(isBlockedFirst ? flood : "");

        var replies = await client.ReadToEndAsync();
        Apply("RPUSH a 1");

        Assert.Equal("-TRYAGAIN The connection is closing; the command was not executed\r\n", replies);
        Assert.Equal(":1\r\n:0\r\n", await Connect().CallAsync("LLEN a\r\nEXISTS {a}x"));
    }

    [Fact]
    public async Task A_pop_that_finds_its_element_may_have_any_amount_behind_it()
    {
        Apply("RPUSH a 1");
        var (client, proposed) = (Connect(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        (replica.Keeps, replica.OnKept) = (true, _ => proposed.TrySetResult());

        await client.SendAsync($"BLPOP a 0\r\n{Flood()}");
        await proposed.Task;
        ApplyKept();

        await client.ExpectAsync($"{Popped("1")}+OK\r\n");
    }

    [Theory]
    [InlineData("BLPOP a 0", "RPUSH a 1", "*2 $1 a $1 1")]
    [InlineData("BLMOVE a {a}to LEFT LEFT 0", "RPUSH a 1", "$1 1")]
    [InlineData("BZPOPMIN a 0", "ZADD a 2 x", "*3 $1 a $1 x $1 2")]
    public async Task The_element_goes_past_a_killed_and_a_disconnected_client_to_the_next(string pop, string push, string reply)
    {
        var (killed, disconnected, next) = (await BlockAsync($"{pop}\r\nDEL a"), await BlockAsync(pop), await BlockAsync(pop));

        // As with TLS, the killed client's transport has not yet reported its end.
        disconnected.EndSending();
        Assert.Equal(":1\r\n:1\r\n", await Connect().CallAsync($"CLIENT KILL ID {killed.Session.Id}\r\n{push}"));

        Assert.StartsWith("-TRYAGAIN", await killed.ReadToEndAsync(), StringComparison.Ordinal);
        await next.ExpectAsync(reply.Replace(" ", "\r\n", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_client_that_is_killed_with_its_move_in_flight_leaves_the_element_in_the_target()
    {
        var killed = await BlockAsync("BLMOVE a {a}to LEFT LEFT 0\r\nDEL {a}to");
        replica.Keeps = true;
        Apply("RPUSH a 1");

        await Connect().CallAsync($"CLIENT KILL ID {killed.Session.Id}");
        ApplyKept();
        await killed.ReadToEndAsync();

        Assert.Equal(":0\r\n:1\r\n", await Connect().CallAsync("LLEN a\r\nLLEN {a}to"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cut_over_redirects_a_blocked_client_whose_pop_was_refused_or_never_proposed(bool isInFlight)
    {
        var client = await BlockAsync("BLPOP a 0");
        replica.Keeps = true;
        Apply(isInFlight ? "RPUSH a 1" : "DEL a");
        var target = view.Map.Shards.First(shard => shard.Id != replica.Shard).Id;

        replica.Segment(Segment).State = SegmentState.Retained;
        view.Map = view.Map.Apply(new SegmentMoved(Segment, target, "test"));
        ApplyKept();
        view.Change();

        await client.ExpectAsync(Moved(view.Leaders[target]));
    }

    [Fact]
    public async Task A_client_stays_blocked_through_an_aborted_cut_over()
    {
        var client = await BlockAsync("BLPOP a 0");
        await HoldAsync(() => replica.Segment(Segment).State = SegmentState.Frozen);

        replica.Segment(Segment).State = SegmentState.Owned;
        Apply("RPUSH a 1");
        view.Change();

        await client.ExpectAsync(Popped("1"));
    }

    [Fact]
    public async Task A_blocked_client_waits_for_the_election_and_is_sent_to_the_new_leader()
    {
        var client = await BlockAsync("BLPOP a 0");
        await HoldAsync(() => (replica.ServingTerm, view.Leaders[replica.Shard]) = (0, default));

        var leader = view.Leaders[replica.Shard] = view.Members.Keys.First(node => node != view.Self);
        view.Change();

        await client.ExpectAsync(Moved(leader));
    }

    [Theory]
    [InlineData(nameof(ProposalOutcome.Unknown), Replies.Unknown)]
    [InlineData(nameof(ProposalOutcome.StorageFailed), Replies.StorageFailed)]
    public async Task A_failed_pop_is_reported_and_not_repeated(string outcome, string error)
    {
        var client = await BlockAsync("BLPOP a 0");
        replica.Keeps = true;
        Apply("RPUSH a 1 2");

        replica.Kept.Single().Waiter.Complete(Enum.Parse<ProposalOutcome>(outcome), default);

        await client.ExpectAsync($"-{error}\r\n");
        Assert.Single(replica.Kept);
    }

    [Fact]
    public async Task A_deposed_leader_does_not_report_its_empty_key_as_a_timeout()
    {
        (replica.Lease, replica.ConfirmsWith) = (false, false);
        var client = Connect();
        await client.SendAsync("BLPOP a 0.01\r\n");

        clock.Advance(services.Options.HoldTime);

        await client.ExpectAsync($"-{Replies.NoLeader}\r\n");
    }

    [Fact]
    public async Task Nothing_is_proposed_before_all_members_know_the_command()
    {
        Apply("RPUSH a 1");
        view.CommandLevel = CollectionRows.Level - 1;
        var client = Connect();
        await client.SendAsync("BLPOP a 0\r\n");

        clock.Advance(services.Options.HoldTime);

        await client.ExpectAsync($"-{Replies.NotKnownToAll("blpop")}\r\n");
    }

    [Fact]
    public async Task A_call_beyond_the_limit_of_blocked_keys_is_refused()
    {
        services.BlockedKeys += BlockingCall.MaxBlockedKeys - 2;
        await BlockAsync("BLPOP a 0");

        var reply = await Connect().CallAsync("BLPOP a {a}x 0");

        services.BlockedKeys -= BlockingCall.MaxBlockedKeys - 2;
        Assert.StartsWith("-ERR blocked clients would wait for more than", reply, StringComparison.Ordinal);
    }

    private static string Popped(string element) => $"*2\r\n$1\r\na\r\n$1\r\n{element}\r\n";

    private static string Moved(NodeId node) => $"-MOVED 15495 10.0.0.{node.Value}:{7000 + node.Value}\r\n";

    /// <summary>Lowers the limit of buffered input, and returns a command that exceeds it.</summary>
    private string Flood()
    {
        var bytes = services.Options.MaxOutstandingBytes = 64 << 10;
        return $"*3\r\n$3\r\nSET\r\n$4\r\n{{a}}x\r\n${bytes}\r\n{new string('v', bytes)}\r\n";
    }

    private TestClient Connect()
    {
        clients.Add(new TestClient(services, clientWindow: 1 << 20));
        return clients[^1];
    }

    private async Task<TestClient> BlockAsync(string command)
    {
        var client = Connect();
        await client.SendAsync(command + "\r\n");
        await client.RestAsync();
        Assert.NotNull(client.Session.Unblock);
        return client;
    }

    /// <summary>Applies another client's write, ahead of the proposals that are kept.</summary>
    private void Apply(string command)
    {
        var encoder = new CommandEncoder();
        Array.ForEach(command.Split(' '), word => encoder.Add(Encoding.ASCII.GetBytes(word)));
        replica.Apply(new FakeReplica.Proposal(Segment, encoder.ToArray(), new OutcomeWaiter()));
    }

    private void ApplyKept()
    {
        replica.Keeps = false;
        replica.Kept.ForEach(replica.Apply);
    }

    /// <summary>Makes a change, and completes when the blocked client waits for a route.</summary>
    private Task HoldAsync(Action change)
    {
        var held = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        clock.OnTimer = () => held.TrySetResult();
        change();
        view.Change();
        return held.Task;
    }
}
