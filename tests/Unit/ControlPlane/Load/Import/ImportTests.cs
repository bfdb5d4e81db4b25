using System.Globalization;
using System.Text;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Patterns;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Load.Import;

public sealed class ImportTests : IDisposable
{
    private const int Segments = 64;
    private static readonly DateTimeOffset Now = TestClock.Start;
    private static readonly int SegmentOfK = SegmentId.OfSlot(Slot.Of("k"u8), Segments).Value;

    private readonly TestDatabase database = new();

    public void Dispose() => database.Dispose();

    [Fact]
    public async Task Counts_of_a_log_become_rates_and_estimated_cpu()
    {
        // Two requests a second for a minute, one of them a write.
        var outcome = await ImportAsync(Log(Now.AddHours(-2), 61, _ => "SET,GET"), new ImportSettings(), 1);

        Assert.Equal((122L, 0L, null), (outcome.Rows, outcome.Rejected, outcome.Failure));
        Assert.Equal((Now.AddHours(-2), Now.AddHours(-2).AddSeconds(60)), (outcome.From!.Value, outcome.To!.Value));
        Assert.Equal(1, await ReadAsync(LoadMetric.Reads, Now.AddHours(-2)), 0.01);
        Assert.Equal(1, await ReadAsync(LoadMetric.Writes, Now.AddHours(-2)), 0.01);
        Assert.Equal((20 + 60) / 1000.0, await ReadAsync(LoadMetric.Cpu, Now.AddHours(-2)), 0.001);
        Assert.Equal(30 / 1000.0, await ReadAsync(LoadMetric.FollowerCpu, Now.AddHours(-2)), 0.001);
    }

    [Fact]
    public async Task Rates_are_those_that_would_be_felt_if_the_log_were_replayed_at_the_clocks_pace_and_amplified()
    {
        await ImportAsync(Log(Now.AddHours(-2), 61, _ => "GET"), new ImportSettings(Amplify: 3), 10);

        Assert.Equal(30, await ReadAsync(LoadMetric.Reads, Now.AddHours(-2)), 0.1);
    }

    [Fact]
    public async Task What_a_request_counts_for_is_spread_over_the_seconds_after_it()
    {
        await ImportAsync(Log(Now.AddHours(-2), 601, _ => "GET"), new ImportSettings(Amplify: 10, SpreadSeconds: 100), 1);

        Assert.Equal(10, await ReadAsync(LoadMetric.Reads, Now.AddHours(-2).AddSeconds(300)), 0.1);
        Assert.InRange(await ReadAsync(LoadMetric.Reads, Now.AddHours(-2)), 2, 5);
        Assert.InRange(await ReadAsync(LoadMetric.Reads, Now.AddHours(-2).AddSeconds(630)), 1, 9);
    }

    [Fact]
    public async Task Reads_turn_into_writes_as_a_replay_would_send_them()
    {
        await ImportAsync(Log(Now.AddHours(-2), 601, _ => "GET"), new ImportSettings(WriteShare: 0.5), 1);

        var (reads, writes) = (await ReadAsync(LoadMetric.Reads, Now.AddHours(-2), 600), await ReadAsync(LoadMetric.Writes, Now.AddHours(-2), 600));
        Assert.Equal(1, reads + writes, 0.01);
        Assert.InRange(writes, 0.4, 0.6);
    }

    [Fact]
    public async Task A_log_out_of_order_gives_the_same_frames()
    {
        var lines = Log(Now.AddHours(-2), 600, i => i % 3 == 0 ? "SET" : "GET");
        await ImportAsync(lines, new ImportSettings(), 1);
        var ordered = FramesOf(1);
        await ImportAsync([.. lines.Reverse()], new ImportSettings(), 1);

        Assert.Equal(ordered, FramesOf(1));
        Assert.NotEmpty(ordered);
    }

    [Fact]
    public void A_long_log_is_counted_in_coarser_buckets_and_loses_nothing()
    {
        var counts = new ImportCounts(Segments, new HistoryOptions());
        for (var hour = 0; hour < 24 * 5; hour++)
        {
            counts.Add(Now.AddHours(hour), 1, 2, 1);
        }

        var log = counts.Close()!;
        Assert.Equal(HistoryTier.FiveMinutes, log.Tier);
        var (reads, writes) = (new long[Segments], new long[Segments]);
        log.Buckets.Values.ToList().ForEach(bucket => bucket.AddTo(reads, writes));
        Assert.Equal((240, 120), (reads[1], writes[1]));
        Assert.All(log.Buckets.Keys, start => Assert.Equal(0, start % 300));
    }

    [Fact]
    public void A_log_of_years_takes_bounded_room()
    {
        var counts = new ImportCounts(Segments, new HistoryOptions { FiveMinutesDays = 15 });
        for (var day = 0; day < 3000; day++)
        {
            for (var hour = 0; hour < 24; hour += 4)
            {
                counts.Add(Now.AddDays(day).AddHours(hour), 1, 1, 0);
            }
        }

        var log = counts.Close()!;
        Assert.InRange(log.Buckets.Count, 15 * 6, (15 * 6) + 1);
        Assert.Equal(3000 * 6, log.TooOld + log.Buckets.Count);
    }

    [Fact]
    public async Task A_row_of_1970_and_rows_of_a_far_future_do_not_stretch_a_log_of_ten_minutes()
    {
        var good = Log(Now.AddDays(-1), 10, _ => "GET");
        var outcome = await ImportAsync(["0,a,GET", .. good, "4000000000,a,GET", "9999-12-31T23:59:59Z,a,GET"], new ImportSettings(), 1);

        Assert.Equal((10L, 3L, Now.AddDays(-1), Now.AddDays(-1).AddSeconds(9)), (outcome.Rows, outcome.Rejected, outcome.From!.Value, outcome.To!.Value));
        Assert.Equal("2 rows skipped: more than 7 days from the rest of the log, probably a wrong timestamp", outcome.FirstRejected[0]);
        Assert.Equal("line 13: the timestamp is not a date of the years 1970 to 2100: 9999-12-31T23:59:59Z,a,GET", outcome.FirstRejected[1]);
        var wild = FramesOf(1);
        await ImportAsync(good, new ImportSettings(), 1);
        Assert.Equal(FramesOf(1), wild);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_few_wrong_times_at_either_end_fall_out_of_a_long_log_whatever_its_order(bool isReversed)
    {
        DateTimeOffset[] wrong = [DateTimeOffset.UnixEpoch, Now.AddDays(-300), Now.AddDays(90), new(9999, 12, 31, 0, 0, 0, TimeSpan.Zero)];
        var times = wrong.Concat(Enumerable.Range(0, 60 * 288).Select(i => Now.AddMinutes(5 * i))).ToList();
        var counts = new ImportCounts(Segments, new HistoryOptions());
        foreach (var at in isReversed ? times.AsEnumerable().Reverse() : times)
        {
            counts.Add(at, 1, 1, 0);
        }

        var log = counts.Close()!;
        Assert.Equal((Now.AddDays(60).AddMinutes(-5), 42 * 288 + 1, 4L, (18 * 288) - 1L), (log.Last, log.Buckets.Count, log.Apart, log.TooOld));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Of_a_sparse_log_only_as_much_is_written_as_is_kept()
    {
        var outcome = await ImportAsync(
            [.. Enumerable.Range(0, 8).Select(i => string.Create(CultureInfo.InvariantCulture, $"{Now.AddDays(-63 + (9 * i)).ToUnixTimeSeconds()},k,GET"))], new ImportSettings(), 1);

        Assert.Equal((5L, 3L, Now.AddDays(-36)), (outcome.Rows, outcome.Rejected, outcome.From!.Value));
        Assert.Equal("3 rows skipped: more than 42 days before the log's end, the retention of history", outcome.FirstRejected.Single());
    }

    [Fact]
    public async Task A_key_that_counts_for_billions_of_requests_is_counted_whole()
    {
        await ImportAsync([.. Enumerable.Repeat(Log(Now.AddHours(-2), 2, _ => "GET"), 15_000).SelectMany(l => l)], new ImportSettings(Amplify: 100_000), 1);

        // 30,000 rows within a second.
        Assert.Equal(3e9, await ReadAsync(LoadMetric.Reads, Now.AddHours(-2), 10), 3e7);
    }

    [Fact]
    public async Task Progress_is_told_by_time_while_the_file_is_read_and_while_its_history_is_written()
    {
        var path = Path.Combine(database.Folder.Path, "log.csv");
        await File.WriteAllLinesAsync(path, Log(Now.AddHours(-6), 3000, _ => "GET"));
        var told = new List<ImportProgress>();

        await ImportRunner.RunAsync(
            new ImportTask(path, new ImportSettings(), 1, Segments, 1, Now, (20, 60, 30)), new FrameTable(database), new HistoryOptions(), told.Add, new EverySecond(), default);

        Assert.Equal([1000, 2000, 3000], told.Where(p => p.Written == 0).Select(p => p.Rows));
        Assert.Contains(told, p => p.Written > 0);
        Assert.All(told.Where(p => p.Written > 0), p => Assert.InRange(p.Written, 0.01, 1));
    }

    [Fact]
    public void Settings_of_an_import_are_told_in_words()
    {
        Assert.Equal("shifted by whole weeks if needed", new ImportSettings().InWords());
        Assert.Equal(
            "shifted to end now, each request counts 50 times, spread over 300 s, 10 % of the reads count as writes, overwrites measured history, columns timestamp,-,key,op",
            new ImportSettings(ImportShift.EndNow, 50, 0.1, 300, OverMeasured: true, "timestamp,-,key,op").InWords());
    }

    [Fact]
    public async Task A_gzip_file_that_was_cut_off_is_no_import()
    {
        var packed = new MemoryStream();
        await using (var gzip = new System.IO.Compression.GZipStream(packed, System.IO.Compression.CompressionMode.Compress, leaveOpen: true))
        {
            await gzip.WriteAsync(Encoding.UTF8.GetBytes(string.Join('\n', Log(Now.AddHours(-2), 5000, i => i % 7 == 0 ? "SET" : "GET"))));
        }

        var path = Path.Combine(database.Folder.Path, "log.csv.gz");
        await File.WriteAllBytesAsync(path, packed.ToArray()[..(int)(packed.Length / 2)]);

        var outcome = await RunAsync(path, new ImportSettings(), 1);

        Assert.StartsWith("The gzip data are damaged or cut off", outcome.Failure, StringComparison.Ordinal);
        Assert.Null(outcome.From);
        Assert.Empty(FramesOf(1));
    }

    [Fact]
    public async Task A_database_that_is_full_halfway_keeps_no_half_of_an_import()
    {
        await using (var db = database.CreateDbContext())
        {
            await db.Database.ExecuteSqlRawAsync(
                "CREATE TRIGGER full BEFORE INSERT ON frames WHEN (SELECT COUNT(*) FROM frames) > 600 BEGIN SELECT RAISE(FAIL, 'database or disk is full'); END", TestContext.Current.CancellationToken);
        }

        await Assert.ThrowsAsync<Microsoft.Data.Sqlite.SqliteException>(() => ImportAsync(Log(Now.AddHours(-2), 7000, _ => "GET"), new ImportSettings(), 1));
        Assert.Empty(FramesOf(1));
    }

    [Theory]
    [InlineData(nameof(ImportShift.None), -400, 0, 0)]
    [InlineData(nameof(ImportShift.Auto), -3, 0, 0)]
    [InlineData(nameof(ImportShift.Auto), -400, 399, 0)]
    [InlineData(nameof(ImportShift.Auto), -30, 0, 0)]
    [InlineData(nameof(ImportShift.Auto), 2, -7, 0)]
    [InlineData(nameof(ImportShift.EndNow), -3, 3, 0)]
    public void Times_of_a_log_are_put_where_they_are_of_use(string shift, int daysAgo, int days, int seconds)
    {
        var counts = new ImportCounts(Segments, new HistoryOptions());
        counts.Add(Now.AddDays(daysAgo).AddHours(-1), 0, 1, 0);
        counts.Add(Now.AddDays(daysAgo), 0, 1, 0);

        Assert.Equal(new TimeSpan(days, 0, 0, seconds), ImportFrames.Shift(counts.Close()!, Enum.Parse<ImportShift>(shift), Now, TimeSpan.FromDays(42), TimeZoneInfo.Utc));
    }

    [Theory]
    [InlineData("UTC", "2020-01-05")]
    [InlineData("Europe/Berlin", "2020-01-05")]
    [InlineData("Europe/Berlin", "2020-07-05")]
    public async Task An_old_log_keeps_its_weekday_and_local_time_of_day(string zone, string sunday)
    {
        var outcome = await ImportAsync([$"{sunday} 12:00:00,k,GET"], new ImportSettings(Zone: zone), 1);

        var local = TimeZoneInfo.ConvertTimeBySystemTimeZoneId(outcome.To!.Value, zone);
        Assert.Equal((DayOfWeek.Sunday, 12), (local.DayOfWeek, local.Hour));
        Assert.InRange(outcome.To.Value, Now.AddDays(-7), Now);
    }

    [Fact]
    public async Task A_key_that_is_not_utf8_counts_for_the_segment_of_its_bytes()
    {
        var path = Path.Combine(database.Folder.Path, "log.csv");
        await File.WriteAllTextAsync(path, string.Concat(Enumerable.Repeat("1704164645,caf\u00e9,GET\n", 5)), Encoding.Latin1);
        var sketch = new AccessSketch(Segments, new());

        await ImportRunner.RunAsync(
            new ImportTask(path, new ImportSettings(), 1, Segments, 1, Now, (20, 60, 30)) { Patterns = sketch }, new FrameTable(database), new HistoryOptions(), _ => { }, TimeProvider.System, default);

        var hot = Assert.Single(sketch.HotKeys.Top(5));
        Assert.Equal(SegmentId.OfSlot(Slot.Of(Encoding.Latin1.GetBytes("caf\u00e9")), Segments).Value, (int)hot.Segment);
    }

    [Fact]
    public async Task The_summary_and_warnings_are_stored_beside_the_settings()
    {
        var (store, settings) = (new ImportStore(database), new ImportSettings(OverMeasured: true));
        var row = await store.AddAsync("a.csv", ImportStore.Running, settings, 9, "ann", Now, default);
        var outcome = await ImportAsync(["1704164645,k,SET", "1704164646,k,FETCH"], settings, 1);

        await store.UpdateAsync(row.Id, ImportStore.Done, outcome, default);

        var kept = store.List(1).Single();
        Assert.EndsWith("1 key, 1 read, 1 write.", kept.Summary, StringComparison.Ordinal);
        Assert.Contains("FETCH", Assert.Single(kept.Warnings), StringComparison.Ordinal);
        Assert.Equal(settings, System.Text.Json.JsonSerializer.Deserialize<ImportSettings>((await store.FindAsync(row.Id, default))!.Settings));
    }

    [Theory]
    [InlineData("", "The file is empty.")]
    [InlineData("<html>\n</html>\n", "No request could be read")]
    public async Task A_file_that_is_no_log_leaves_nothing_behind(string text, string failure)
    {
        var path = Path.Combine(database.Folder.Path, "log.csv");
        await File.WriteAllTextAsync(path, text);

        var outcome = await RunAsync(path, new ImportSettings(), 1);

        Assert.StartsWith(failure, outcome.Failure, StringComparison.Ordinal);
        Assert.Empty(FramesOf(1));
    }

    [Fact]
    public async Task An_import_over_what_was_measured_marks_its_frames_so_and_a_second_try_replaces_them()
    {
        var settings = new ImportSettings(OverMeasured: true);
        await ImportAsync(Log(Now.AddHours(-2), 61, _ => "GET"), settings, 1);
        var frames = FramesOf(-1).Count();
        await ImportAsync(Log(Now.AddHours(-2), 61, _ => "GET"), settings, 1);

        Assert.NotEqual(0, frames);
        Assert.Equal((frames, 0), (FramesOf(-1).Count(), FramesOf(1).Count()));
        Assert.Equal((-7, 7), (settings.SourceOf(7), new ImportSettings().SourceOf(7)));
    }

    [Fact]
    public async Task An_import_waits_its_turn_can_be_cancelled_and_is_not_claimed_twice()
    {
        var store = new ImportStore(database);
        var first = await store.AddAsync("a.csv", ImportStore.Running, new ImportSettings(), 1, "ann", Now, default);
        await store.StoredAsync(first.Id, "1.log", 5, default);
        var second = await store.AddAsync("b.csv", ImportStore.Waiting, new ImportSettings(), 1, "ann", Now, default);

        Assert.Equal(first.Id, (await store.ClaimAsync(default))!.Id);
        Assert.True(await store.CancelWaitingAsync(second.Id, default));
        Assert.Null(await store.ClaimAsync(default));
        Assert.False(await store.CancelWaitingAsync(second.Id, default));
        await store.RestoreAsync(default);
        Assert.Equal(["b.csv cancelled", "a.csv waiting"], store.List(10).Select(r => $"{r.FileName} {r.State}"));
    }

    [Fact]
    public async Task How_far_an_import_came_is_kept_whole()
    {
        var store = new ImportStore(database);
        var row = await store.AddAsync("a.csv", ImportStore.Running, new ImportSettings(), 9, "ann", Now, default);

        await store.UpdateAsync(row.Id, ImportStore.Done, new ImportProgress(9, 9, 7, 2, ["line 1: bad", "line 2: bad"], Now, Now.AddHours(1), null), default);

        var kept = store.List(1).Single();
        Assert.Equal(["line 1: bad", "line 2: bad"], kept.FirstRejected);
        Assert.Equal(new ImportRow(row.Id, "a.csv", "done", 9, 9, 7, 2, kept.FirstRejected, Now, Now.AddHours(1), null, Now), kept);
    }

    [Fact]
    public async Task Accesses_are_gathered_for_their_patterns_by_client()
    {
        var path = Path.Combine(database.Folder.Path, "clients.csv");
        await File.WriteAllTextAsync(path, "timestamp,key,op,client\n1704164645,{a},GET,x\n1704164645,{b},GET,y\n1704164645,{c},GET,x\n");
        var sketch = new AccessSketch(Segments, new());

        await ImportRunner.RunAsync(
            new ImportTask(path, new ImportSettings(), 1, Segments, 1, Now, (20, 60, 30)) { Patterns = sketch }, new FrameTable(database), new HistoryOptions(), _ => { }, TimeProvider.System, default);

        int SegmentOf(string tag) => ShardConsole.Shared.Cluster.SegmentId.OfSlot(ShardConsole.Shared.Cluster.Slot.Of(Encoding.UTF8.GetBytes(tag)), Segments).Value;
        Assert.Equal(3, sketch.Total);
        Assert.Equal([SegmentOf("{a}"), SegmentOf("{c}")], Assert.Single(sketch.Chains()).Segments);
    }

    private static string[] Log(DateTimeOffset from, int seconds, Func<int, string> ops) =>
        [.. Enumerable.Range(0, seconds).SelectMany(i => ops(i).Split(',').Select(op =>
            string.Create(CultureInfo.InvariantCulture, $"{from.AddSeconds(i).ToUnixTimeSeconds()},k,{op}")))];

    private async Task<ImportProgress> ImportAsync(string[] lines, ImportSettings settings, double factor)
    {
        var path = Path.Combine(database.Folder.Path, "log.csv");
        await File.WriteAllTextAsync(path, string.Join('\n', lines), Encoding.UTF8);
        return await RunAsync(path, settings, factor);
    }

    private Task<ImportProgress> RunAsync(string path, ImportSettings settings, double factor) => ImportRunner.RunAsync(
        new ImportTask(path, settings, 1, Segments, factor, Now, (20, 60, 30)), new FrameTable(database), new HistoryOptions(), _ => { }, TimeProvider.System, default);

    /// <summary>A clock on which a second passes between two looks.</summary>
    private sealed class EverySecond : TimeProvider
    {
        private long seconds;

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => ++seconds;
    }

    private List<string> FramesOf(long source)
    {
        using var db = database.CreateDbContext();
        return [.. db.Frames.Where(f => f.Source == source).AsEnumerable().Select(f => $"{f.Tier} {f.Metric} {f.Start} {Convert.ToHexString(f.Data)}").Order(StringComparer.Ordinal)];
    }

    private async Task<double> ReadAsync(LoadMetric metric, DateTimeOffset from, int seconds = 60)
    {
        using var store = new HistoryStore(new FrameTable(database), new HistoryOptions(), TestClock.Model(TestClock.Real()));
        await store.StartAsync(Segments, default);
        var matrix = await store.ReadAsync(metric, from, from.AddSeconds(seconds), TimeSpan.FromSeconds(seconds), default);
        return matrix.Values[0][SegmentOfK];
    }
}
