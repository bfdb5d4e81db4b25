using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Contracts.Fleet;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Load.Intake;

/// <summary>Node 1 has 500 millicores, and spends all that it uses on segment 4.</summary>
public sealed class SaturatedLoadTests : IDisposable
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly TestDatabase database = new();
    private readonly FakeTimeProvider real = TestClock.Real();
    private readonly FakeFleet fleet = new();
    private HistoryStore history = null!;
    private LoadIntake intake = null!;
    private long sequence;

    private LiveLoad Live => intake.Live!;

    public void Dispose()
    {
        history.Dispose();
        database.Dispose();
    }

    [Fact]
    public async Task Live_load_jumps_when_saturation_begins_and_ends_and_the_mark_survives_a_gap()
    {
        await StartAsync();
        await PollAsync(100, 500);
        Assert.Equal((true, false), (Live.IsSaturated(Reports.N1), Live.IsSaturated(Reports.N2)));
        Assert.Equal(Enumerable.Range(0, 64).Select(s => s % 2 == 0), Live.Saturated());
        Assert.Equal((500f, 500.0), (Live.Now(LoadMetric.Cpu)[4], Live.UseOf(Reports.N1)!.CpuMillicores));

        var gap = new PolledLoad(0, new HashSet<SegmentId> { new(4) });
        await intake.AcceptAsync(Report(50) with { Segments = [], Polled = gap }, default);
        Assert.Equal((false, true, false), (Live.IsSaturated(Reports.N1), Live.Saturated()[4], Live.Saturated()[2]));
        Assert.Equal((500f, 50.0), (Live.Now(LoadMetric.Cpu)[4], Live.UseOf(Reports.N1)!.CpuMillicores));

        await intake.AcceptAsync(Report(200) with { Node = Reports.N2, Status = Reports.Status(Reports.N2) }, default);
        Assert.Equal((false, 200f), (Live.Saturated()[4], Live.Now(LoadMetric.Cpu)[4]));
    }

    [Fact]
    public async Task A_saturated_nodes_requests_are_priced_at_what_they_cost_before()
    {
        await StartAsync();
        await PollAsync(120);
        await intake.AcceptAsync(Report(500) with { Segments = [Reports.Load(4, 500, cpuMicros: 500 * 5000)] }, default);

        var measured = new MeasuredLoad(Live.Now(LoadMetric.Cpu), [])
        {
            Saturated = Live.Saturated(),
            BatchingGains = Live.BatchingGains(),
        };

        Assert.Equal(600, measured.Unbatched(LoadRole.Lead, 4)!.Value, 1f);
        Assert.Equal(900, measured.Demand(LoadRole.Lead, 4)!.Value, 1f);
    }

    [Fact]
    public async Task Nominal_capacities_never_saturate()
    {
        await StartAsync(new IntakeOptions { HasNominalCapacities = true });
        await PollAsync(500, 500);
        Assert.False(Live.IsSaturated(Reports.N1));
    }

    [Fact]
    public async Task History_has_the_measured_load_and_the_demand_in_every_tier_and_after_a_restart()
    {
        await StartAsync();
        await PollAsync(100, 500);
        await AssertHistoryAsync(Minute, 300, 425);

        await intake.FlushAsync(default);
        await StartAsync();
        await AssertHistoryAsync(Minute, 300, 425);

        await PollAsync(500, 100);
        await AssertHistoryAsync(TimeSpan.FromHours(1), 300, 425);

        await intake.FlushAsync(default);
        await StartAsync();
        real.Advance(TimeSpan.FromDays(4));
        await history.TrimAsync(default);
        await AssertHistoryAsync(Minute, 300, 425);
    }

    [Fact]
    public async Task Saturation_does_not_raise_the_demand_of_the_time_around_it()
    {
        await StartAsync();
        await PollAsync([500, .. Enumerable.Repeat(100, 23)]);

        var demand = await history.ReadDemandAsync(TestClock.Start + Minute, TestClock.Start + (3 * Minute), Minute, default);

        Assert.Equal([100, float.NaN], demand.Values.Select(column => column[4]));
    }

    [Theory]
    [InlineData("25 100 90 110 91 104 100 90 100 50", "-----SSSS-")]
    [InlineData("25 100 100 100 100 20 100 100", "--------")]
    public async Task Reports_of_a_second_saturate_a_node_only_together(string percents, string expected)
    {
        await StartAsync();
        var seen = "";
        foreach (var percent in percents.Split(' ').Select(int.Parse))
        {
            await intake.AcceptAsync(Report(5 * percent, ms: 1000), default);
            seen += Live.IsSaturated(Reports.N1) ? 'S' : '-';
        }

        Assert.Equal(expected, seen);
    }

    private async Task AssertHistoryAsync(TimeSpan step, float measured, float demand)
    {
        var (from, to) = (TestClock.Start, TestClock.Start + step);
        Assert.Equal(demand, (await history.ReadDemandAsync(from, to, step, default)).Values[0][4], 1f);
        Assert.Equal(measured, (await history.ReadAsync(LoadMetric.Cpu, from, to, step, default)).Values[0][4], 1f);
    }

    private async Task PollAsync(params int[] millicores)
    {
        foreach (var used in millicores)
        {
            await intake.AcceptAsync(Report(used), default);
        }
    }

    private LoadReport Report(int millicores, int ms = 5000)
    {
        var report = Reports.Report(Reports.N1, ++sequence, real.GetUtcNow(), Reports.Load(4, 100, cpuMicros: millicores * ms));
        real.Advance(TimeSpan.FromMilliseconds(ms));
        return report with { BucketMs = ms, Status = report.Status with { Use = new NodeUse(millicores, 0, 0, 0) } };
    }

    private async Task StartAsync(IntakeOptions? options = null)
    {
        fleet.Set(Reports.State());
        var clock = TestClock.Model(real);
        history?.Dispose();
        history = new HistoryStore(new FrameTable(database), new HistoryOptions(), clock);
        intake = new LoadIntake(fleet, history, database, options ?? new IntakeOptions(), clock, real);
        await intake.StartAsync(64, default);
    }
}
