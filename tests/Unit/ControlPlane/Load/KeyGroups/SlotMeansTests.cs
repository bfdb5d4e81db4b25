using ShardConsole.ControlPlane.Load.KeyGroups.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Load.KeyGroups;

/// <summary>2,000 light slots, of which a fifth get a request in a reading.</summary>
public sealed class SlotMeansTests
{
    private readonly List<SlotMean> slots = [.. Enumerable.Range(0, 2000).Select(_ => new SlotMean())];
    private readonly SlotMeans first = new(20), second = new(20);
    private readonly Random random = new(1);
    private DateTimeOffset now = TestClock.Start;

    [Theory]
    [InlineData(0.02, false)]
    [InlineData(0.02, true, Traits = ["Tier", "Slow"])]
    [InlineData(2, false, Traits = ["Tier", "Slow"])]
    public void A_new_primary_keeps_the_usual_load_of_its_slots(double firstLevel, bool isResplit)
    {
        Serve(first, seconds: 60, level: 1);
        Serve(second, seconds: 900, level: 1);

        Serve(first, seconds: 5, firstLevel, isResplit);
        Serve(first, seconds: 60, level: 1);

        Assert.Equal(1, first.Relative!.Value.Usual, 0.15);
        Assert.Null(first.Relative.Value.Since);
    }

    [Fact]
    public void Traffic_that_doubles_at_a_failover_is_still_a_rise_after_a_quarter_of_an_hour()
    {
        Serve(first, seconds: 60, level: 1);
        var began = now;

        Serve(second, seconds: 900, level: 2);

        Assert.Equal(began.AddSeconds(1), second.Relative!.Value.Since);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(40, false)]
    public void A_nodes_backlog_of_reports_sets_no_baseline(int ageSeconds, bool isTaken)
    {
        var report = Reports.Report(Reports.N1, LoadReport.PerInterval, TestClock.Start);
        report = report with { SentUnixMs = report.BucketUnixMs + (1000 * ageSeconds) };

        Assert.Equal(isTaken, new ReportIntervals().Add(report, Reports.State().Map) is not null);
    }

    private void Serve(SlotMeans primary, int seconds, double level, bool isResplit = false)
    {
        for (var end = now.AddSeconds(seconds); now < end; now = now.AddSeconds(5))
        {
            var report = Reports.Report(Reports.N1, 1, now) with { Polled = new(0, new HashSet<SegmentId>()) { IsResplit = isResplit } };
            var readings = slots.Select((mean, slot) => (mean, new SlotLoad(slot, random.Next(5) == 0 ? level / 8 : 0, 1, 1, true, false)));
            primary.Take(report, [.. readings], hasCounters: true);
        }
    }
}
