using System.Net;
using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Membership.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.NodeAgent.Load;

public sealed class ReportComposerTests
{
    private static readonly NodeStatus Status = new(1, 2, new NodeUse(0, 0, 0, 0), 0, default, false, [], []);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_single_cheap_command_is_enough_to_name_a_hottest_segment(int reads)
    {
        var input = Input([new SegmentTally(new SegmentId(4), reads, 0, 0, 0, reads, 0, 0, 0, 0)], []);

        Assert.Equal(reads, new ReportComposer(new LoadOptions(), boot: 1).Close(input).View.Hottest.Count);
    }

    [Fact]
    public void A_bucket_becomes_a_view_and_a_report()
    {
        var composer = new ReportComposer(new LoadOptions(), boot: 77);
        var input = Input([new SegmentTally(new SegmentId(4), 8, 2, 100, 200, 100, 0, 0, 5, 6)], [new SegmentHolding(new SegmentId(4), 3, 30)]) with
        {
            LengthMs = 500, Before = new ProcessTotals(1_000, 5, 10, 100), After = new ProcessTotals(21_000, 6, 1_010, 300),
        };

        var (view, segments) = composer.Close(input);
        var report = composer.Report("c", new NodeId(1), input, segments, Status);

        // 100 were recorded, and of what was not at most 16 times 8 go to each of 10 commands: 1380 of the 10000 that 20000 in half a second leave over what an idle node uses.
        Assert.Equal([new SegmentLoad(new SegmentId(4), 8, 2, 100, 200, 1380, 0, 5, 6, 3, 30)], segments);
        Assert.Equal(new LoadView(5_000, new NodeUse(40, 6, 2_000, 400), 20, 6, view.Hottest) { KeylessMicros = view.KeylessMicros }, view);
        Assert.Equal([new SegmentHeat(new SegmentId(4), 2)], view.Hottest);
        Assert.Equal(new LoadReport("c", new NodeId(1), 77, 1, 5_000, 500, segments, [], Status), report);
        Assert.Equal(2, composer.Report("c", new NodeId(1), input, segments, Status).Sequence);
    }

    [Fact]
    public void Only_counted_and_changed_segments_are_named_and_all_of_them_now_and_then()
    {
        var composer = new ReportComposer(new LoadOptions { FullReportEvery = 3 }, 1);
        IEnumerable<ushort> Named(params SegmentHolding[] holdings)
        {
            var input = Input([], holdings);
            var (_, segments) = composer.Close(input);
            composer.Report("c", new NodeId(1), input, segments, Status);
            return segments.Select(s => s.Segment.Value);
        }

        SegmentHolding one = new(new SegmentId(1), 5, 50), two = new(new SegmentId(2), 0, 0);
        Assert.Equal([1, 2], Named(one, two));
        Assert.Equal([], Named(one, two));
        Assert.Equal([1], Named(one with { Keys = 6 }, two));
        Assert.Equal([1, 2], Named(one with { Keys = 6 }, two));
        Assert.Equal([], Named(two));
        Assert.Equal([1], Named(one with { Keys = 6 }, two));
    }

    [Fact]
    public void A_segment_that_is_only_followed_has_no_holdings()
    {
        var (_, segments) = new ReportComposer(new LoadOptions(), 1).Close(Input([new SegmentTally(new SegmentId(4), 0, 0, 0, 0, 0, 9, 3, 0, 0)], []));

        Assert.Equal((-1L, -1L), (segments[0].Keys, segments[0].DataBytes));
    }

    [Fact]
    public void The_buffer_keeps_the_order_and_drops_the_oldest()
    {
        var buffer = new ReportBuffer(2);
        var reports = Enumerable.Range(1, 3).Select(i => new LoadReport("c", new NodeId(1), 1, i, 0, 1000, [], [], Status)).ToList();
        buffer.Add(reports[0]);
        buffer.Add(reports[1]);
        Assert.True(buffer.TryPeek(out var first));
        buffer.Add(reports[2]);
        buffer.Remove(first);

        Assert.Equal((2, 1L), (buffer.Count, buffer.Dropped));
        Assert.True(buffer.TryPeek(out var next));
        Assert.Same(reports[1], next);
        buffer.Remove(next);
        Assert.True(buffer.TryPeek(out next));
        Assert.Same(reports[2], next);
        buffer.Remove(next);
        Assert.False(buffer.TryPeek(out _));
    }

    [Theory]
    [InlineData(null, "Away")]
    [InlineData(HttpStatusCode.NoContent, "Delivered")]
    [InlineData(HttpStatusCode.Conflict, "Refused")]
    [InlineData(HttpStatusCode.BadRequest, "Refused")]
    [InlineData(HttpStatusCode.Unauthorized, "Away")]
    [InlineData(HttpStatusCode.TooManyRequests, "Away")]
    [InlineData(HttpStatusCode.BadGateway, "Away")]
    public void An_answer_is_judged(HttpStatusCode? status, string outcome) => Assert.Equal(outcome, ReportClient.Judge(status).ToString());

    [Theory]
    [InlineData("""{"title":"Bad Request","detail":"Set the node's clock."}""", "Set the node's clock.")]
    [InlineData("<html>", "HTTP 400")]
    [InlineData("", "HTTP 400")]
    public void A_refusal_is_told_in_the_control_planes_own_words(string answer, string reason) =>
        Assert.Equal(reason, ReportClient.Reason(HttpStatusCode.BadRequest, System.Text.Encoding.UTF8.GetBytes(answer)));

    [Fact]
    public void Pauses_double_up_to_the_limit()
    {
        var options = new LoadOptions { RetryMs = 500, RetryMaxMs = 3_000 };
        Assert.Equal([500, 1000, 2000, 3000, 3000], new[] { 1, 2, 3, 4, 10_000 }.Select(n => ReportClient.Pause(options, n).TotalMilliseconds));
    }

    [Fact]
    public void Disk_bytes_are_read_from_the_systems_text()
    {
        Assert.Equal(4096 + 8192, OperatingSystemUse.ParseDisk("rchar: 1\nwchar: 2\nread_bytes: 4096\nwrite_bytes: 8192\ncancelled_write_bytes: 5\n"));
        Assert.Equal(0, OperatingSystemUse.ParseDisk("nonsense\nread_bytes: x\n"));
    }

    [Fact]
    public void A_light_load_that_never_pauses_is_not_taken_for_idle_work()
    {
        var composer = new ReportComposer(new LoadOptions(), boot: 1);
        var input = Input([new SegmentTally(new SegmentId(4), 500, 0, 0, 0, 6000, 0, 0, 0, 0)], []) with { After = new(15_000, 0, 0, 0) };

        var charged = Enumerable.Range(0, 30).Select(_ => composer.Close(input).Segments[0].CpuMicros).ToList();

        Assert.InRange(charged[^1], 5900, 6000);
    }

    private static BucketInput Input(IReadOnlyList<SegmentTally> segments, IReadOnlyList<SegmentHolding> holdings) =>
        new(5_000, 1_000, new BucketTally(segments, 6), new ProcessTotals(0, 0, 0, 0), new ProcessTotals(0, 0, 0, 0), holdings, []);
}
