using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

/// <summary>A running loop whose time moves only when the test moves it.</summary>
public sealed class LoopTickTests : IDisposable
{
    private const int TickMs = 100;

    private readonly RaftLoopOptions options = new() { TickMs = TickMs, ElectionTicks = 100 };
    private readonly StillClock clock = new();
    private readonly RaftLoop loop;

    public LoopTickTests() => loop = new RaftLoop(options, new Nowhere(), null!, clock, _ => { });

    private static CancellationToken Guard => TestContext.Current.CancellationToken;

    public void Dispose() => loop.Dispose();

    [Fact]
    public async Task Each_group_in_turn_is_the_first_to_admit_its_waiting_writes()
    {
        var firsts = new List<ushort>();
        var isTaken = true;
        foreach (var number in new ushort[] { 1, 2, 3 })
        {
            // A shard admits waiting writes when it is stepped, so the first one after a tick takes the memory that eviction freed.
            var group = LoopGroup.Of(number, options, 1, 2);
            group.Stepped = () =>
            {
                firsts.AddRange(isTaken ? [] : [number]);
                isTaken = true;
            };
            loop.Add(group);
        }

        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        loop.Ticked += _ =>
        {
            isTaken = firsts.Count == 6;
            loop.Post(isTaken ? () => done.TrySetResult() : () => clock.Ms += TickMs);
        };
        loop.Start();
        await done.Task.WaitAsync(Guard);

        Assert.Equal([2, 3, 1, 2, 3, 1], firsts.Select(number => (int)number));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(TickMs, false)]
    [InlineData(2 * TickMs, true)]
    [InlineData(StallWatch.MaxStallMs, true)]
    [InlineData(StallWatch.MaxStallMs + (2 * TickMs), false)]
    public async Task Peers_are_notified_while_the_loop_is_stalled_up_to_the_limit(int busyMs, bool notifies)
    {
        var (notified, ticked) = (false, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        using var watch = new StallWatch(loop, TickMs, () => notified = true);
        loop.Ticked += _ => ticked.TrySetResult();
        loop.Start();
        await ticked.Task.WaitAsync(Guard);

        await loop.RunAsync(
            () =>
            {
                clock.Ms += busyMs;
                watch.Poll();
            },
            Guard);

        Assert.Equal(notifies, notified);
    }

    private sealed class StillClock : TimeProvider
    {
        public long Ms { get; set; }

        public override long TimestampFrequency => 1000;

        public override long GetTimestamp() => Ms;
    }

    private sealed class Nowhere : IRaftOutbox
    {
        public void Send(GroupId group, IReadOnlyList<RaftMessage> messages)
        {
        }

        public void FlushAll()
        {
        }
    }
}
