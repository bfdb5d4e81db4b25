using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Prediction.Forecasts;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Prediction.Forecasts;

/// <summary>What was learnt holds only as long as no import changed the history behind it, whichever program made the import.</summary>
public sealed class LearntSourcesTests : IDisposable
{
    private const int Segments = 64;
    private static readonly DateTimeOffset Now = TestClock.Start;
    private static readonly DateTimeOffset Oldest = Now.AddDays(-2);

    private readonly TestDatabase database = new();

    public void Dispose() => database.Dispose();

    [Fact]
    public async Task An_import_by_another_program_reaches_the_next_forecast()
    {
        await ImportAsync(1, 5);
        using var history = await HistoryAsync();
        var learner = Learner(history);
        var learnt = await TurnAsync(learner);
        Assert.Same(learnt, await TurnAsync(learner));

        await ImportAsync(-2, 4800);

        Assert.InRange(PeakOf(learnt), 1, 50);
        Assert.InRange(PeakOf(await TurnAsync(learner)), 1000, 20_000);
    }

    [Fact]
    public async Task An_import_made_while_the_control_plane_was_stopped_reaches_its_first_forecast()
    {
        await ImportAsync(1, 5);
        using (var history = await HistoryAsync())
        {
            await TurnAsync(Learner(history));
        }

        await ImportAsync(-2, 4800);

        using var again = await HistoryAsync();
        Assert.InRange(PeakOf(await TurnAsync(Learner(again))), 1000, 20_000);
    }

    [Fact]
    public async Task What_was_learnt_is_used_again_after_a_restart_where_no_import_came()
    {
        await ImportAsync(1, 5);
        using var history = await HistoryAsync();
        await TurnAsync(Learner(history));
        using (var db = database.CreateDbContext())
        {
            // Were the history read again, there would be nothing to learn from.
            db.Frames.RemoveRange(db.Frames);
            await db.SaveChangesAsync();
        }

        using var again = await HistoryAsync();
        Assert.InRange(PeakOf(await TurnAsync(Learner(again))), 1, 50);
    }

    [Fact]
    public async Task How_far_back_an_import_by_another_program_reaches_is_noted()
    {
        using var history = await HistoryAsync();
        await ImportAsync(1, 5);

        await history.NoteSourcesAsync(default);

        Assert.Equal(Oldest, history.Oldest);
    }

    [Fact]
    public async Task Only_frames_that_were_not_measured_raise_the_version()
    {
        var table = new FrameTable(database);
        await table.WriteAsync([Row(HistoryColumns.Measured, Oldest, 1)], [], default);
        Assert.Equal(0, table.ReadSourcesVersion());

        await table.WriteAsync([Row(3, Oldest, 1)], [], default);
        Assert.Equal(1, table.ReadSourcesVersion());
        Assert.Equal((0, 1), (await table.RemoveAsync(4, default), table.ReadSourcesVersion()));
        Assert.Equal((1, 2), (await table.RemoveAsync(3, default), table.ReadSourcesVersion()));
    }

    // As another program would: through the database alone.
    private Task ImportAsync(long source, double rate) => new FrameTable(database).WriteAsync(
        [.. Enumerable.Range(0, 2 * 288).Select(i => Row(source, Oldest.AddMinutes(5 * i), rate))], [], default);

    private static FrameRow Row(long source, DateTimeOffset start, double rate)
    {
        var frame = new MetricFrame(Segments);
        frame.Add(0, rate, 300, covers: true);
        return new FrameRow { Tier = (byte)HistoryTier.FiveMinutes, Metric = (byte)LoadMetric.Cpu, Start = start.ToUnixTimeSeconds(), Source = source, Data = frame.Encode() };
    }

    private async Task<HistoryStore> HistoryAsync()
    {
        var store = new HistoryStore(new FrameTable(database), new HistoryOptions(), TestClock.Model(TestClock.Real()));
        await store.StartAsync(Segments, default);
        return store;
    }

    private MetricLearner Learner(HistoryStore history) =>
        new(LoadMetric.Cpu, history, new ForecastOptions(), new StreamOptions(), new ForecastStateFile(database.Folder, NullLogger<ForecastStateFile>.Instance), TestClock.Real(), TimeSpan.FromMinutes(1));

    private static Task<LearntState> TurnAsync(MetricLearner learner) => learner.TurnAsync(Now, Oldest, [], _ => { }, default);

    private static double PeakOf(LearntState learnt) =>
        ForecastEngine.Run(learnt.Fleet, LoadMetric.Cpu, [], default).Frame.Mean.Max(step => step[0]);
}
