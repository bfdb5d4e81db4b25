using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.Unit.NodeAgent.Redis.Clients;
using ShardConsole.Unit.NodeAgent.Redis.Routing;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Redis.Resp;

/// <summary>What replies cost the node while clients do not take them. The value of "a" is large enough to be lent, that of "b" is copied; both have one hash tag.</summary>
public sealed class ReplyMemoryTests : IAsyncLifetime
{
    private const int LargeBytes = 100_000;
    private const int SmallBytes = 60_000;
    private const int Window = 4096;

    private static readonly string FiveLarge = "MGET {t}a {t}a {t}a {t}a {t}a\r\n";
    private static readonly string TenSmall = "MGET" + string.Concat(Enumerable.Repeat(" {t}b", 10)) + "\r\n";

    private readonly Microsoft.Extensions.Time.Testing.FakeTimeProvider clock = TestClient.NewClock();
    private readonly FakeLoad load = new();
    private readonly ClientServices node;

    public ReplyMemoryTests()
    {
        var view = new FakeNodeView(nodes: 1, segmentCount: 64);
        view.Add(new FakeReplica(view.Map.Shards[0].Id, 64, clock) { Leader = view.Self }.Own(Enumerable.Range(0, 64)));
        node = TestClient.NewServices(view, new ClientProtocolOptions { HardOutputBytes = 1_000_000, NodeOutputBytes = 1_300_000 }, clock, load);
    }

    public async ValueTask InitializeAsync()
    {
        await using var client = Connect();
        await client.CallAsync($"SETRANGE {{t}}a {LargeBytes - 1} x");
        await client.CallAsync($"SETRANGE {{t}}b {SmallBytes - 1} x");
    }

    public ValueTask DisposeAsync()
    {
        node.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task All_clients_together_hold_no_more_than_the_node_allows_and_who_would_need_more_is_told()
    {
        await using var first = Connect(Window);
        await using var second = Connect(Window);
        await using var third = Connect();
        await first.SendAsync(FiveLarge);
        await second.SendAsync(FiveLarge);
        Assert.InRange(node.ReplyMemory.HeldBytes, 10 * LargeBytes, node.Options.NodeOutputBytes);

        Assert.Equal(
            "-OOM unsent replies have reached the limit of 1300000 bytes (ClientProtocol:NodeOutputBytes); retry later, or request less data\r\n",
            await third.CallAsync(FiveLarge.TrimEnd()));
        Assert.Equal($":{LargeBytes}\r\n", await third.CallAsync("STRLEN {t}a"));
        Assert.Equal(SmallBytes + 10, (await third.CallAsync("GET {t}b")).Length);

        // One that reads and one that leaves make room again.
        Assert.Equal(Reply(5, LargeBytes).Length, (await ReadAllAsync(first)).Length);
        second.Vanish();
        await second.Running;
        Assert.Equal(0, node.ReplyMemory.HeldBytes);
        Assert.Equal(Reply(5, LargeBytes), await third.CallAsync(FiveLarge.TrimEnd()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_client_that_takes_nothing_for_long_is_closed_and_what_it_held_is_given_back(bool isWrite)
    {
        await using var client = Connect(Window);
        await client.SendAsync(isWrite ? "GETDEL {t}a\r\n" : FiveLarge);
        while (!client.Running.IsCompleted)
        {
            clock.Advance(TimeSpan.FromMilliseconds(node.Options.StuckMs));
            await Task.Yield();
        }

        await client.Running;
        Assert.Equal(0, node.ReplyMemory.HeldBytes);
    }

    [Fact]
    public async Task A_slow_client_gets_the_values_of_the_moment_at_which_it_asked()
    {
        await using var slow = Connect(Window);
        await slow.SendAsync(FiveLarge);
        await using var other = Connect();
        await other.CallAsync("SETRANGE {t}a 0 yyyy\r\nDEL {t}a");

        await slow.ExpectAsync(Reply(5, LargeBytes));
        Assert.Equal("$-1\r\n", await slow.CallAsync("GET {t}a"));
        await slow.RestAsync();
        Assert.Equal(0, node.ReplyMemory.HeldBytes);
    }

    [Fact]
    public async Task A_read_that_copies_much_leaves_the_thread_that_serves_the_others()
    {
        await using var greedy = Connect();
        await using var other = Connect();
        using var otherIsServed = new ManualResetEventSlim();
        var attempts = 0;
        load.OnExpect = () =>
        {
            // The first attempt is made on the thread that received the command: here the test's, which could not go on while the second one waits.
            if (Interlocked.Increment(ref attempts) == 2)
            {
                Assert.True(otherIsServed.Wait(Patience.Limit));
            }
        };
        await greedy.SendAsync(TenSmall + "PING\r\n");
        await other.SendAsync("PING\r\n");
        await other.ExpectAsync("+PONG\r\n");
        otherIsServed.Set();

        await greedy.ExpectAsync(Reply(10, SmallBytes) + "+PONG\r\n");
        await greedy.RestAsync();
        Assert.Equal(2, attempts);
        Assert.Equal(0, node.ReplyMemory.HeldBytes);
    }

    [Fact]
    public async Task Replies_of_all_sizes_keep_their_order_and_their_bytes()
    {
        await using var client = Connect(Window);
        await client.SendAsync("PING\r\n" + TenSmall + "GETRANGE {t}a 1 99999\r\nPING\r\nGETRANGE {t}a 0 2\r\n" + FiveLarge + "SET {t}c 1 GET\r\nGETDEL {t}a\r\nGET {t}c\r\n");

        await client.ExpectAsync(
            "+PONG\r\n" + Reply(10, SmallBytes) + Value(LargeBytes - 1) + "+PONG\r\n$3\r\n\0\0\0\r\n" + Reply(5, LargeBytes) + "$-1\r\n" + Value(LargeBytes) + "$1\r\n1\r\n");
    }

    private static string Value(int length) => $"${length}\r\n{new string('\0', length - 1)}x\r\n";

    private static string Reply(int count, int length) => $"*{count}\r\n" + string.Concat(Enumerable.Repeat(Value(length), count));

    private static async Task<string> ReadAllAsync(TestClient client)
    {
        client.EndSending();
        return await client.ReadToEndAsync();
    }

    private TestClient Connect(long window = 1 << 24) => new(node, window);
}
