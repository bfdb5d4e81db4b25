using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Load;

public sealed class BucketCloserTests
{
    [Theory]
    [InlineData(5_000, 6_000)]
    [InlineData(5_012, 6_000)]
    [InlineData(4_999.6, 6_000)]
    [InlineData(5_499, 6_000)]
    [InlineData(5_500, 7_000)]
    public void A_bucket_ends_at_a_whole_second_and_is_never_what_a_timer_that_rang_early_left_over(double startMs, long endMs) =>
        Assert.Equal(endMs, BucketCloser.EndAfter(DateTimeOffset.UnixEpoch.AddMilliseconds(startMs), 1000).ToUnixTimeMilliseconds());

    [Theory]
    [InlineData(-3600)]
    [InlineData(3600)]
    public async Task A_clock_that_is_set_anew_neither_stops_the_reports_nor_changes_what_a_second_is(int bySeconds)
    {
        var (time, buffer, options) = (new WatchedTime(), new ReportBuffer(10), new LoadOptions { SegmentCapacity = 64 });
        using var closer = new BucketCloser(options, new LoadRecorder(options, time), buffer, new Status(), new NetworkCounter(), time, new Random(1));
        await closer.StartAsync(TestContext.Current.CancellationToken);
        foreach (var isSet in new[] { false, true, false })
        {
            // Two waits a bucket: for the query log to open, and for the end.
            await time.PassNextAsync();
            if (isSet)
            {
                time.SetClock(TimeSpan.FromSeconds(bySeconds));
            }

            await time.PassNextAsync();
            await buffer.WaitAsync(TestContext.Current.CancellationToken);
            Assert.True(buffer.TryPeek(out var report));

            // Timers know whole milliseconds only.
            Assert.InRange(report.BucketMs, 995, 1005);
            Assert.InRange(report.BucketUnixMs + report.BucketMs - time.GetUtcNow().ToUnixTimeMilliseconds(), -1, 1);
            buffer.Remove(report);
        }

        await closer.StopAsync(TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task A_process_that_was_stopped_for_minutes_leaves_a_gap_and_goes_on_with_the_next_second()
    {
        var (time, buffer, options) = (new WatchedTime(), new ReportBuffer(10), new LoadOptions { SegmentCapacity = 64 });
        using var closer = new BucketCloser(options, new LoadRecorder(options, time), buffer, new Status(), new NetworkCounter(), time, new Random(1));
        await closer.StartAsync(TestContext.Current.CancellationToken);
        await time.PassNextAsync();
        await time.NextWaitAsync();
        time.Advance(TimeSpan.FromMinutes(2));
        await time.PassNextAsync();
        await time.PassNextAsync();
        await buffer.WaitAsync(TestContext.Current.CancellationToken);

        Assert.True(buffer.TryPeek(out var report));
        Assert.Equal(2, report.Sequence);
        Assert.InRange(report.BucketMs, options.BucketMs / 2, options.BucketMs * 3 / 2);
        await closer.StopAsync(TestContext.Current.CancellationToken);
    }

    private sealed class Status : IStatusSource
    {
        public string ClusterId => "c";

        public NodeId Node => new(1);

        NodeStatus IStatusSource.Status() => new(1, 0, new NodeUse(0, 0, 0, 0), 0, default, false, [], []);

        public NodeAccount? Account(LoadView bucket, IReadOnlyList<SlowTally> slow) => null;

        public IReadOnlyList<SegmentHolding> Holdings() => [];
    }
}
