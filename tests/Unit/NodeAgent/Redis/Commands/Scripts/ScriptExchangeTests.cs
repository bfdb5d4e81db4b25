using System.Text;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Redis.Commands.Scripts;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Redis.Clients;
using ShardConsole.Unit.NodeAgent.Redis.Commands.Transactions;
using ShardConsole.Unit.NodeAgent.Redis.Routing;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Scripts;

/// <summary>Three nodes, each with one client. The first serves key "a". In commands and replies, | stands for the end of a line.</summary>
public sealed class ScriptExchangeTests : IAsyncDisposable
{
    private const string Sha = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";
    private const string Load = "SCRIPT LOAD \"return 1\"";
    private const string Call = $"EVALSHA {Sha} 1 a";
    private const string NoScript = "-NOSCRIPT No matching script. Please use EVAL.";

    private static readonly SegmentId Segment = new(60);

    private readonly TimerClock clock = TestClient.NewClock();
    private readonly Node[] nodes;
    private readonly List<Action> delayed = [];
    private Func<NodeId, PeerFrameKind, bool> delays = (_, _) => false;
    private int requests;

    public ScriptExchangeTests()
    {
        nodes = [.. Enumerable.Range(1, 3).Select(Start)];
        MoveTo(nodes[0]);
    }

    private ScriptExchange Exchange => nodes[0].Client.Services.ScriptExchange!;

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes)
        {
            await node.Client.DisposeAsync();
            node.Client.Services.Dispose();
        }
    }

    [Fact]
    public async Task A_library_that_retries_once_succeeds_if_the_slot_moves_between_its_load_and_its_retry()
    {
        Assert.Equal($"{NoScript}|$40|{Sha}", await SendAsync(0, $"{Call}|{Load}"));

        MoveTo(nodes[1]);

        Assert.Equal("-MOVED 15495 10.0.0.2:7002", await SendAsync(0, Call));
        Assert.Equal(":1", await SendAsync(1, Call));
    }

    [Theory]
    [InlineData(Load, $"EVALSHA_RO {Sha} 1 a", ":1")]
    [InlineData(Load, $"EVALSHA {Sha} 0", ":1")]
    [InlineData(Load, "EVALSHA E0E1F9FABFC9D4800C877A703B823AC0578FF8DB 0", ":1")]
    [InlineData(Load, $"MULTI|{Call}|EXEC", "+OK|+QUEUED|*1|:1")]
    [InlineData(Load, $"INCR a|{Call}|INCR a", ":1|:1|:2")]
    [InlineData(Load, $"SCRIPT EXISTS {Sha}|{Call}|SCRIPT EXISTS {Sha}", "*1|:0|:1|*1|:1")]
    [InlineData("EVAL \"return 1\" 0", Call, ":1")]
    public async Task A_script_of_another_node_is_fetched_once(string there, string here, string replies)
    {
        await SendAsync(2, there);

        Assert.Equal(replies, await SendAsync(0, here));
        Assert.Equal((":1", 2), (await SendAsync(0, Call), requests));
    }

    [Fact]
    public async Task A_fetched_script_keeps_its_flags()
    {
        var sha = (await SendAsync(1, "SCRIPT LOAD \"#!lua flags=no-writes\\nreturn redis.pcall('incr', KEYS[1])\""))[^40..];

        Assert.Equal("-ERR Write commands are not allowed from read-only scripts.", await SendAsync(0, $"EVALSHA {sha} 1 a"));
    }

    [Fact]
    public async Task After_a_flush_only_a_script_that_was_loaded_again_is_fetched()
    {
        await SendAsync(1, Load);
        Assert.Equal(":1|+OK", await SendAsync(0, $"{Call}|SCRIPT FLUSH"));

        // The third node's copy is new, but its load is not.
        Assert.Equal(":1", await SendAsync(2, $"EVALSHA {Sha} 0"));
        Assert.Equal(NoScript, await SendAsync(0, Call));

        await SendAsync(1, Load);
        Assert.Equal(":1", await SendAsync(0, Call));
    }

    [Fact]
    public async Task A_silent_member_costs_one_wait_until_it_responds_again()
    {
        delays = (to, _) => to == nodes[2].View.Self;
        var first = Exchange.FetchAsync(Sha);
        Assert.False(first.IsCompleted);
        clock.Advance(ScriptExchange.MaxWait);
        await first.WaitAsync(Patience.Limit);
        Assert.Equal(NoScript, await SendAsync(0, Call));

        DeliverDelayed();

        Assert.False(Exchange.FetchAsync(Sha).IsCompleted);
    }

    [Fact]
    public async Task The_first_member_that_has_the_script_ends_the_wait()
    {
        await SendAsync(2, Load);
        delays = (to, _) => to == nodes[1].View.Self;

        Assert.Equal(":1", await SendAsync(0, Call));
    }

    [Fact]
    public async Task A_call_does_not_settle_for_responses_from_before_its_load()
    {
        delays = (_, kind) => kind == PeerFrameKind.ScriptResponse;
        var (early, alongside) = (Exchange.FetchAsync(Sha), Exchange.FetchAsync(Sha));
        Assert.Equal(2, requests);
        await SendAsync(1, Load);
        await nodes[0].Client.SendAsync(Call + "\r\n");

        delays = (_, _) => false;
        DeliverDelayed();

        await nodes[0].Client.ExpectAsync(":1\r\n");
        await Task.WhenAll(early, alongside).WaitAsync(Patience.Limit);
    }

    [Fact]
    public void Lookups_beyond_the_limit_end_at_once()
    {
        delays = (_, _) => true;

        var lookups = Enumerable.Range(0, ScriptExchange.MaxLookups + 1).Select(i => Exchange.FetchAsync($"{i:x40}")).ToList();

        Assert.Equal([lookups[^1]], lookups.Where(lookup => lookup.IsCompleted));
    }

    [Fact]
    public async Task Dead_members_and_clusters_with_an_older_member_are_not_asked()
    {
        nodes[0].View.CommandLevel = ScriptExchange.Level - 1;
        Assert.Equal((NoScript, 0), (await SendAsync(0, $"EVALSHA {Sha} 0"), requests));

        nodes[0].View.CommandLevel = ScriptExchange.Level;
        nodes[0].View.Dead.Add(nodes[2].View.Self);
        Assert.Equal((NoScript, 1), (await SendAsync(0, Call), requests));
    }

    [Theory]
    [InlineData("")]
    [InlineData("(short")]
    [InlineData($"({Sha}12345678\u00ff")]
    [InlineData($"({Sha}12345678\u0001#!python\nreturn 1")]
    public void A_malformed_frame_is_ignored(string text)
    {
        delays = (_, _) => true;

        Exchange.OnRequest(nodes[1].View.Self, Encoding.Latin1.GetBytes(text));
        Exchange.OnResponse(nodes[1].View.Self, Encoding.Latin1.GetBytes(text));

        Assert.Equal((0, 0), (delayed.Count, nodes[0].Client.Services.Scripts.Count));
    }

    private Task<string> SendAsync(int node, string commands)
    {
        clock.Advance(TimeSpan.FromMilliseconds(1));
        return nodes[node].Client.PipeAsync(commands);
    }

    private Node Start(int number)
    {
        var view = new FakeNodeView(nodes: 3, segmentCount: 64) { Self = new NodeId((ulong)number) };
        var replica = new FakeReplica(view.Map.Shards.First(s => s.PreferredLeader == view.Self).Id, 64, clock) { Leader = view.Self };
        view.Add(replica);
        var services = TestClient.NewServices(view, new ClientProtocolOptions(), clock, new FakeLoad());
        services.ScriptExchange = new ScriptExchange(view, services.Scripts, clock, (to, kind, frame) => Carry(view.Self, to, kind, frame));
        return new Node(view, replica, new TestClient(services, clientWindow: 1 << 20));
    }

    private void Carry(NodeId from, NodeId to, PeerFrameKind kind, byte[] frame)
    {
        var receiver = nodes[to.Value - 1].Client.Services.ScriptExchange!;
        PeerFrameHandler handle = kind == PeerFrameKind.ScriptRequest ? receiver.OnRequest : receiver.OnResponse;
        Interlocked.Add(ref requests, kind == PeerFrameKind.ScriptRequest ? 1 : 0);
        if (delays(to, kind))
        {
            delayed.Add(() => handle(from, frame));
        }
        else
        {
            handle(from, frame);
        }
    }

    private void DeliverDelayed() => delayed.ToList().ForEach(deliver => deliver());

    private void MoveTo(Node owner)
    {
        foreach (var (view, replica, _) in nodes)
        {
            view.Map = view.Map with { Owners = view.Map.Owners.SetItem(Segment.Value, owner.Replica.Shard) };
            replica.Segment(Segment).State = SegmentState.Absent;
        }

        owner.Replica.Own(Segment.Value);
    }

    private sealed record Node(FakeNodeView View, FakeReplica Replica, TestClient Client);
}
