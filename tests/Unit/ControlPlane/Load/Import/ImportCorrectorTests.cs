using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.Contracts.Fleet;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Load.Import;

/// <summary>Each log has 1,000 reads a second for the last hour, priced at 20 µs: 20 millicores.</summary>
public sealed class ImportCorrectorTests : IDisposable
{
    private static readonly DateTimeOffset Start = TestClock.Start;

    private readonly TestDatabase database = new();
    private readonly FakeTimeProvider real = TestClock.Real();
    private readonly SaidLog<ImportCorrector> log = new();
    private readonly FrameTable table;
    private readonly ImportStore store;
    private readonly HistoryStore history;
    private readonly LoadIntake intake;
    private readonly ImportCorrector corrector;
    private readonly EpisodeStore episodes;
    private long sequence;

    public ImportCorrectorTests()
    {
        var (fleet, clock) = (new FakeFleet(), TestClock.Model(real));
        fleet.Set(Reports.State());
        (table, store) = (new FrameTable(database), new ImportStore(database));
        history = new HistoryStore(table, new HistoryOptions(), clock);
        intake = new LoadIntake(fleet, history, database, new IntakeOptions(), clock, real);
        episodes = new(database, NullLogger<EpisodeStore>.Instance);
        corrector = new ImportCorrector(store, table, history, intake, episodes, log);
    }

    public void Dispose()
    {
        history.Dispose();
        database.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_import_is_repriced_once_and_says_so(bool overMeasured)
    {
        await ImportAsync(overMeasured);
        var version = history.ReadSourcesVersion();

        await ServeAsync(minutes: 1, readsPerSecond: 1000, micros: 30);
        await ServeAsync(minutes: 10, readsPerSecond: 1000, micros: 30);

        await AssertImportedAsync(cpu: 30, reads: 1000);
        Assert.Equal(version + 1, history.ReadSourcesVersion());
        Assert.Contains("scaled by 1.5 ", Assert.Single(log.Sentences), StringComparison.Ordinal);
        Assert.Contains("CPU load is scaled by 1.5 ", Assert.Single(store.List(1)[0].Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(625, 20)]
    [InlineData(750, 24)]
    public async Task Fewer_and_costlier_requests_do_not_price_the_import_above_the_measured_load(int readsPerSecond, int cpu)
    {
        await ImportAsync();
        await ServeAsync(minutes: 3, readsPerSecond, micros: 32);
        await AssertImportedAsync(cpu, reads: 1000);
    }

    [Fact]
    public async Task A_wrong_volume_correction_is_undone_by_a_new_process_after_the_pause()
    {
        await ImportAsync();
        await ServeAsync(minutes: 3, readsPerSecond: 200, micros: 20);
        await AssertImportedAsync(cpu: 4, reads: 200);
        Assert.Contains("volume is scaled by 0.2 ", Assert.Single(store.List(1)[0].Warnings), StringComparison.Ordinal);

        await ServeAsync(minutes: 1, readsPerSecond: 1000, micros: 20);
        await AssertImportedAsync(cpu: 4, reads: 200);

        var restarted = new ImportCorrector(store, table, history, intake, episodes, NullLogger<ImportCorrector>.Instance);
        await ServeAsync(minutes: 9, readsPerSecond: 1000, micros: 20, restarted);
        await AssertImportedAsync(cpu: 20, reads: 1000);
        Assert.Empty(store.List(1)[0].Warnings);
    }

    [Fact]
    public async Task Logs_of_the_same_time_are_compared_as_their_sum()
    {
        await ImportAsync(count: 3);
        await ServeAsync(minutes: 3, readsPerSecond: 3000, micros: 20);
        await AssertImportedAsync(cpu: 60, reads: 3000);
    }

    [Fact]
    public async Task One_burst_on_an_idle_cluster_does_not_scale_the_import()
    {
        await ImportAsync();

        foreach (var rate in (int[])[100_000, 0, 0, 0, 0, 0, 100_000, 0, 0, 0, 0])
        {
            await ServeAsync(minutes: 1, rate, micros: 20);
            Assert.Empty(table.ReadScales());
        }
    }

    [Fact]
    public async Task Some_minutes_of_costly_requests_do_not_reprice_the_import()
    {
        await ImportAsync();

        foreach (var micros in (int[])[20, 20, 20, 20, 20, 20, 300, 20])
        {
            await ServeAsync(minutes: 5, readsPerSecond: 1000, micros);
        }

        Assert.Empty(table.ReadScales());
    }

    [Fact]
    public async Task Traffic_that_has_just_begun_does_not_scale_the_import_down()
    {
        await ImportAsync();
        await ServeAsync(minutes: 1, readsPerSecond: 150, micros: 20);
        await ServeAsync(minutes: 1, readsPerSecond: 1000, micros: 20);
        Assert.Empty(table.ReadScales());
    }

    [Fact]
    public async Task An_idle_cluster_changes_nothing()
    {
        await ImportAsync();
        await ServeAsync(minutes: 6, readsPerSecond: 5, micros: 200);
        Assert.Empty(table.ReadScales());
    }

    [Fact]
    public async Task A_surge_does_not_scale_a_new_import()
    {
        await ImportAsync();
        await episodes.UpdateAsync(_ => new([new("n1", true, null, Start) { Risen = [0] }]), default);

        await ServeAsync(minutes: 3, readsPerSecond: 5000, micros: 20);

        await AssertImportedAsync(cpu: 20, reads: 1000);
    }

    [Fact]
    public void A_bulk_load_does_not_set_the_price_of_later_requests()
    {
        var cost = new OperationCost(1);
        void Serve(int reports, int reads, int writes, int micros) => Array.ForEach(new int[reports], _ =>
        {
            cost.Add([Reports.Load(0, reads, writes, (reads + writes) * micros)]);
            cost.AddFollower(writes, writes * micros);
        });

        Serve(60, 0, 30_000, 10);
        Serve(210, 600, 100, 80);

        var (read, write, follow) = cost.Current();
        Assert.InRange(((6 * read) + write) / 7, 76, 84);
        Assert.InRange(follow, 76, 84);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(100, 8)]
    public async Task Generated_history_and_old_imports_are_left_alone(long rows, int days)
    {
        await ImportAsync();
        await store.UpdateAsync(1, ImportStore.Done, new ImportProgress(0, 0, rows, 0, [], Start.AddHours(-1), Start, null), default);
        real.Advance(TimeSpan.FromDays(days));
        await ServeAsync(minutes: 1, readsPerSecond: 10_000, micros: 30);
        Assert.Empty(table.ReadScales());
    }

    private async Task ImportAsync(bool overMeasured = false, int count = 1)
    {
        await intake.StartAsync(64, reportSeconds: 60, default);
        var settings = new ImportSettings(ImportShift.None, Amplify: 10_000, OverMeasured: overMeasured);
        var lines = Enumerable.Range(1, 360).Select(i => $"{Start.AddSeconds(-10 * i):O},k,GET");
        for (var i = 0; i < count; i++)
        {
            using var content = new MemoryStream(Encoding.UTF8.GetBytes(string.Join('\n', lines.Prepend("timestamp,key,op"))));
            var row = await store.AddAsync("log.csv", ImportStore.Running, settings, content.Length, "test", Start, default);
            var task = new ImportTask("log.csv", settings, row.Id, 64, 1, Start, (20, 60, 30)) { Content = content };
            var progress = await ImportRunner.RunAsync(task, table, new HistoryOptions(), _ => { }, real, default);
            await store.UpdateAsync(row.Id, ImportStore.Done, progress, default);
        }
    }

    private async Task ServeAsync(int minutes, long readsPerSecond, long micros, ImportCorrector? checker = null)
    {
        for (var i = 0; i < minutes; i++)
        {
            var (at, reads) = (real.GetUtcNow(), 60 * readsPerSecond);
            real.Advance(TimeSpan.FromMinutes(1));
            var busy = Reports.Report(Reports.N1, ++sequence, at, Reports.Load(4, reads, cpuMicros: reads * micros));
            await intake.AcceptAsync(busy with { BucketMs = 60_000 }, default);
            await intake.AcceptAsync(Reports.Report(Reports.N2, sequence, at) with { BucketMs = 60_000 }, default);
        }

        await (checker ?? corrector).CheckAsync(real.GetUtcNow(), default);
    }

    private async Task AssertImportedAsync(double cpu, double reads)
    {
        var (from, step) = (Start.AddMinutes(-30), TimeSpan.FromMinutes(5));
        Assert.Equal(cpu, (await history.ReadDemandAsync(from, from + step, step, default)).Values[0].Sum(), 0.02 * cpu);
        Assert.Equal(reads, (await history.ReadAsync(LoadMetric.Reads, from, from + step, step, default)).Values[0].Sum(), 0.02 * reads);
    }
}
