using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Contracts.Fleet;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Load.Intake;

public sealed class LoadIntakeTests : IDisposable
{
    private static readonly DateTimeOffset Start = TestClock.Start;

    private readonly TestDatabase database = new();
    private readonly Microsoft.Extensions.Time.Testing.FakeTimeProvider real = TestClock.Real();
    private readonly FakeFleet fleet = new();
    private readonly List<HistoryStore> stores = [];

    public void Dispose()
    {
        stores.ForEach(s => s.Dispose());
        database.Dispose();
    }

    [Fact]
    public void A_report_is_worked_on_by_the_segments_that_its_node_holds_however_many_there_are()
    {
        var map = Reports.Map with { Owners = [.. Enumerable.Range(0, 16_384).Select(i => i < 20 ? Reports.S1 : i < 30 ? Reports.S2 : new ShardId(3))], Shards = [.. Reports.Map.Shards, new ShardInfo(new ShardId(3), [new NodeId(9)], new NodeId(9))] };
        var slice = ReportSlice.Of(Reports.Report(Reports.N1, 1, TestClock.Start, Reports.Load(4, 100)), OwnedSegments.Of(map), TestClock.Start, TestClock.Start.AddSeconds(1), new SegmentLevels(16_384));
        Assert.Equal((20, 10), (slice.Metrics[LoadMetric.Reads].Count, slice.Metrics[LoadMetric.FollowerCpu].Count));
        Assert.Equal((100, 0), (slice.Metrics[LoadMetric.Reads][4].Rate, slice.Metrics[LoadMetric.Reads][5].Rate));
    }

    [Theory]
    [InlineData(false, 100, 100)]
    [InlineData(true, 2, double.NaN)]
    public async Task Only_the_demo_leaves_a_nodes_overhead_out_of_its_latest_cpu(bool isDemo, double reported, double silent)
    {
        var (_, history) = await StartAsync();
        var intake = new LoadIntake(fleet, history, database, new() { CountsRequestsOnly = isDemo }, TestClock.Model(real), real);
        await intake.StartAsync(history.SegmentCount, 1, default);

        await intake.AcceptAsync(Reports.Report(Reports.N1, 1, Start, Reports.Load(4, 30, 10, 2000)), default);

        Assert.Equal([reported, silent], intake.AsCounted(Reports.State()).Nodes.Select(node => node.Use.CpuMillicores));
    }

    [Fact]
    public async Task A_report_becomes_rates_of_all_segments_that_its_node_leads()
    {
        var (intake, history) = await StartAsync();

        var answer = await intake.AcceptAsync(Reports.Report(Reports.N1, 1, Start, Reports.Load(4, 30, 10, 2000)), default);

        Assert.Equal(new IntakeAnswer(IntakeVerdict.Taken), answer);
        var reads = await ReadAsync(history, LoadMetric.Reads);
        Assert.Equal((30f, 0f), (reads[4], reads[2]));
        Assert.True(float.IsNaN(reads[1]), "Node 2 has not reported: its segments are a gap.");
        Assert.Equal(2f, (await ReadAsync(history, LoadMetric.Cpu))[4]);
        Assert.Equal(0f, (await ReadAsync(history, LoadMetric.FollowerCpu))[1]);
        Assert.Equal(10f, (await ReadAsync(history, LoadMetric.Keys))[4]);
    }

    [Fact]
    public async Task Latency_is_unknown_a_minute_after_the_last_request()
    {
        var (intake, _) = await StartAsync();
        await intake.AcceptAsync(Reports.Report(Reports.N1, 1, Start, Reports.Load(4, 30)), default);
        Assert.Equal(0.4, intake.Live!.ClientP99Ms);

        real.Advance(TimeSpan.FromSeconds(61));

        Assert.Equal(double.NaN, intake.Live.ClientP99Ms);
    }

    [Fact]
    public async Task A_report_that_comes_twice_changes_nothing_the_second_time()
    {
        var (intake, history) = await StartAsync();
        var report = Reports.Report(Reports.N1, 1, Start, Reports.Load(4, 30));
        await intake.AcceptAsync(report, default);

        var again = await intake.AcceptAsync(report, default);

        Assert.Equal(new IntakeAnswer(IntakeVerdict.Taken, Repeated: true), again);
        Assert.Equal(30f, (await ReadAsync(history, LoadMetric.Reads))[4]);
    }

    [Fact]
    public async Task A_report_that_comes_twice_over_a_restart_changes_nothing_either()
    {
        var report = Reports.Report(Reports.N1, 1, Start, Reports.Load(4, 30));
        var (first, _) = await StartAsync();
        await first.AcceptAsync(report, default);
        await first.FlushAsync(default);
        real.Advance(TimeSpan.FromSeconds(2));

        var (second, history) = await StartAsync();

        Assert.True((await second.AcceptAsync(report, default)).Repeated);
        Assert.Equal(30f, (await ReadAsync(history, LoadMetric.Reads))[4], 0.05);
        Assert.True(second.Live!.Levels.TryGet(4, out var keys, out _));
        Assert.Equal(10, keys);
    }

    [Theory]
    [InlineData(-600)]
    [InlineData(-0.5)]
    [InlineData(3600)]
    public async Task Load_of_a_node_whose_clock_is_wrong_is_kept_at_its_real_time(double ahead)
    {
        var (intake, history) = await StartAsync();
        for (var second = 0; second < 10; second++)
        {
            var clock = Start.AddSeconds(second + ahead);
            var report = Reports.Report(Reports.N1, second + 1, clock, Reports.Load(4, 30));
            real.Advance(TimeSpan.FromSeconds(1));

            var answer = await intake.AcceptAsync(report with { SentUnixMs = clock.AddMilliseconds(1010 - (100 * (second % 3))).ToUnixTimeMilliseconds() }, default);

            Assert.Equal(new IntakeAnswer(IntakeVerdict.Taken), answer);
        }

        Assert.InRange((await ReadAsync(history, LoadMetric.Reads))[4], 29.9f, 30.1f);
    }

    [Fact]
    public async Task What_no_segment_accounts_for_is_the_base_of_a_node()
    {
        var (intake, _) = await StartAsync();

        for (var second = 0; second < 65; second++)
        {
            Assert.Equal(0, intake.Live!.BaseOf(Reports.N1).Millicores);
            real.Advance(TimeSpan.FromSeconds(1));
            await intake.AcceptAsync(Reports.Report(Reports.N1, second + 1, Start.AddSeconds(second), Reports.Load(4, 30, cpuMicros: 30_000), Reports.Load(6, 30, cpuMicros: 10_000)), default);
        }

        Assert.Equal((60, 0), (Math.Round(intake.Live!.BaseOf(Reports.N1).Millicores, 9), intake.Live.BaseOf(Reports.N2).Millicores));
    }

    [Fact]
    public async Task A_report_is_known_after_a_restart_although_its_first_flush_failed()
    {
        var report = Reports.Report(Reports.N1, 1, Start, Reports.Load(4, 30));
        var (first, _) = await StartAsync();
        await first.AcceptAsync(report, default);
        await using var db = database.CreateDbContext();
        await db.Database.ExecuteSqlRawAsync("ALTER TABLE frames RENAME TO away");
        await Assert.ThrowsAnyAsync<System.Data.Common.DbException>(() => first.FlushAsync(default));
        await db.Database.ExecuteSqlRawAsync("ALTER TABLE away RENAME TO frames");
        await first.FlushAsync(default);

        var (second, _) = await StartAsync();

        Assert.True((await second.AcceptAsync(report, default)).Repeated);
    }

    [Fact]
    public async Task The_same_sequence_of_another_boot_is_another_report()
    {
        var (intake, _) = await StartAsync();
        var report = Reports.Report(Reports.N1, 1, Start, Reports.Load(4, 30));
        await intake.AcceptAsync(report, default);

        Assert.False((await intake.AcceptAsync(report with { Boot = 6 }, default)).Repeated);
    }

    [Fact]
    public async Task A_foreign_cluster_or_node_is_refused_by_name()
    {
        var (intake, history) = await StartAsync();
        var report = Reports.Report(Reports.N1, 1, Start, Reports.Load(4, 30));

        var cluster = await intake.AcceptAsync(report with { ClusterId = "c-2" }, default);
        var node = await intake.AcceptAsync(report with { Node = new NodeId(0x99) }, default);

        Assert.Equal((IntakeVerdict.Foreign, IntakeVerdict.Foreign), (cluster.Verdict, node.Verdict));
        Assert.Contains("c-2", cluster.Detail, StringComparison.Ordinal);
        Assert.Contains("0000000000000099", node.Detail, StringComparison.Ordinal);
        Assert.True(float.IsNaN((await ReadAsync(history, LoadMetric.Reads))[4]));
    }

    [Fact]
    public async Task Before_the_cluster_is_known_a_report_is_to_come_again()
    {
        using var history = new HistoryStore(new FrameTable(database), new HistoryOptions(), TestClock.Model(real));
        var intake = new LoadIntake(fleet, history, database, new IntakeOptions(), TestClock.Model(real), real);

        var answer = await intake.AcceptAsync(Reports.Report(Reports.N1, 1, Start), default);

        Assert.Equal(IntakeVerdict.NotReady, answer.Verdict);
    }

    [Fact]
    public void Rubbish_is_named()
    {
        var report = Reports.Report(Reports.N1, 1, Start);
        var now = Start.ToUnixTimeMilliseconds();
        string?[] problems =
        [
            ReportCheck.Problem(report, 64, now),
            ReportCheck.Problem(report with { Sequence = 0 }, 64, now),
            ReportCheck.Problem(report with { BucketMs = 0 }, 64, now),
            ReportCheck.Problem(report with { BucketUnixMs = now + 61_000 }, 64, now),
            ReportCheck.Problem(report with { Segments = [Reports.Load(64, 1)] }, 64, now),
            ReportCheck.Problem(report with { Segments = [Reports.Load(1, -1)] }, 64, now),
            ReportCheck.Problem(report with { Segments = default }, 64, now),
            ReportCheck.Problem(report with { Status = null! }, 64, now),
        ];

        Assert.Null(problems[0]);
        Assert.Equal(
            ["sequence", "bucketMs", "bucketUnixMs", "segment", "segment", "segments", "status"],
            problems.Skip(1).Select(p => p!.Split(' ')[0]));
    }

    [Fact]
    public async Task At_a_fast_clock_a_second_of_counts_is_kept_as_what_the_node_felt()
    {
        fleet.Set(Reports.State());
        var clock = TestClock.Model(real, 144);
        var history = new HistoryStore(new FrameTable(database), new HistoryOptions(), clock);
        stores.Add(history);
        var intake = new LoadIntake(fleet, history, database, new IntakeOptions(), clock, real);
        await intake.StartAsync(64, default);

        await intake.AcceptAsync(Reports.Report(Reports.N1, 1, Start.AddSeconds(1), Reports.Load(4, 30)), default);

        var matrix = await history.ReadAsync(LoadMetric.Reads, Start, Start.AddMinutes(5), TimeSpan.FromMinutes(5), default);
        Assert.Equal(30f, matrix.Values[0][4]);
    }

    [Fact]
    public async Task Hot_keys_come_from_the_samples()
    {
        var (intake, _) = await StartAsync();
        var report = Reports.Report(Reports.N1, 1, Start) with
        {
            Samples = [.. new[] { "a", "b", "a", "a" }.Select(k => new QuerySample(1, "GET", new SegmentId(4), 1, 1, k))],
        };

        await intake.AcceptAsync(report, default);

        Assert.Equal([new HotKey("a", 0.75, 3), new HotKey("b", 0.25, 1)], intake.Live!.HotKeys(new SegmentId(4), 5));
    }

    private static async Task<float[]> ReadAsync(HistoryStore history, LoadMetric metric) =>
        (await history.ReadAsync(metric, Start, Start.AddSeconds(10), TimeSpan.FromSeconds(10), default)).Values[0];

    private async Task<(LoadIntake Intake, HistoryStore History)> StartAsync()
    {
        fleet.Set(Reports.State());
        var clock = TestClock.Model(real);
        var history = new HistoryStore(new FrameTable(database), new HistoryOptions(), clock);
        stores.Add(history);
        var intake = new LoadIntake(fleet, history, database, new IntakeOptions(), clock, real);
        await intake.StartAsync(64, default);
        return (intake, history);
    }
}
