using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Redis.Routing;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Redis.Clients;

/// <summary>How a connection ends when its node is asked to stop.</summary>
public sealed class ClientConnectionEndTests
{
    private readonly FakeNodeView view = new(1, 64);
    private readonly Microsoft.Extensions.Time.Testing.FakeTimeProvider clock = TestClient.NewClock();

    [Fact]
    public async Task A_command_that_was_on_its_way_when_the_node_was_asked_to_stop_is_answered_and_then_the_connection_ends()
    {
        await using var client = new TestClient(view, new ClientProtocolOptions { LateQuietMs = 50 }, clock);
        await client.AskToEndAsync();
        clock.Advance(TimeSpan.FromMilliseconds(49));
        Assert.False(client.Running.IsCompleted);
        await client.SendAsync("PING\r\n");
        await client.ExpectAsync("+PONG\r\n");

        // Each command begins the quiet time anew.
        clock.Advance(TimeSpan.FromMilliseconds(49));
        await client.SendAsync("PING\r\n");
        await client.ExpectAsync("+PONG\r\n");
        await BeQuietAsync(client);
    }

    [Fact]
    public async Task A_node_that_stood_still_looks_again_before_it_leaves_a_client()
    {
        await using var client = new TestClient(view, new ClientProtocolOptions { LateQuietMs = 50 }, clock);
        await client.AskToEndAsync();
        clock.Advance(TimeSpan.FromSeconds(0.9));
        await client.SendAsync("PING\r\n");
        await client.ExpectAsync("+PONG\r\n");
        await BeQuietAsync(client);
    }

    [Fact]
    public async Task A_node_that_is_asked_to_stop_while_it_serves_a_command_still_answers_the_next()
    {
        var replica = new FakeReplica(view.Map.Shards[0].Id, 64, clock) { Leader = view.Self }.Own(Enumerable.Range(0, 64));
        view.Add(replica);
        var segment = replica.Segment(SegmentId.OfSlot(Slot.Of("a"u8), 64));
        segment.State = SegmentState.Frozen;
        var held = new TaskCompletionSource();
        view.OnNextChange = () => held.TrySetResult();
        await using var client = new TestClient(view, new ClientProtocolOptions { LateQuietMs = 50 }, clock);
        await client.SendAsync("SET a 1\r\n");
        await held.Task;
        await client.AskToEndAsync();
        segment.State = SegmentState.Owned;
        view.Change();
        await client.ExpectAsync("+OK\r\n");

        await client.SendAsync("PING\r\n");
        await client.ExpectAsync("+PONG\r\n");
        await BeQuietAsync(client);
    }

    [Fact]
    public async Task A_client_that_never_is_quiet_is_left_at_the_limit_when_the_node_stops()
    {
        await using var client = new TestClient(view, new ClientProtocolOptions { LateQuietMs = 50, LateMaxMs = 120 }, clock);
        await client.AskToEndAsync();
        for (var sent = 0; sent < 2; sent++)
        {
            clock.Advance(TimeSpan.FromMilliseconds(40));
            await client.SendAsync("PING\r\n");
            await client.ExpectAsync("+PONG\r\n");
        }

        clock.Advance(TimeSpan.FromMilliseconds(40));
        await client.Running.WaitAsync(Patience.Limit, TestContext.Current.CancellationToken);
    }

    private async Task BeQuietAsync(TestClient client)
    {
        while (!client.Running.IsCompleted)
        {
            clock.Advance(TimeSpan.FromMilliseconds(10));
            await Task.Yield();
        }
    }
}
