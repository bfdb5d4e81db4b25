using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Prediction.Forecasts;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Prediction.Forecasts;

/// <summary>What was learnt follows the calendar and the forced model, and is never half of one and half of the other.</summary>
public sealed class MetricLearnerTests : IDisposable
{
    private const int Segments = 128;
    private const int Early = 3;
    private const int Late = 100;
    private static readonly DateTimeOffset Now = TestClock.Start;
    private static readonly DateTimeOffset Oldest = Now.AddDays(-7);

    private readonly TestDatabase database = new();
    private readonly TestDatabase other = new();
    private readonly FakeTimeProvider real = TestClock.Real();
    private readonly HistoryStore history;

    public MetricLearnerTests() => history = new HistoryStore(new FrameTable(database), new HistoryOptions(), TestClock.Model(real));

    public void Dispose()
    {
        history.Dispose();
        database.Dispose();
        other.Dispose();
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Segments_that_wait_to_be_learnt_anew_keep_the_calendar_that_their_profile_was_learnt_by()
    {
        await BeginAsync();
        var learner = Learner(database, new StreamOptions());
        await learner.TurnAsync(Now, Oldest, [], _ => { }, default);
        Assert.True(EventRule.TryParse("daily 10:00", out var ten));
        FleetEvent[] calendar = [new(new CalendarEvent("ten", ten, TimeSpan.FromHours(1), TimeZoneInfo.Utc, null), null, 4) { Id = 1 }];

        var half = await learner.TurnAsync(Now, Oldest, calendar, _ => { }, default);
        Assert.Equal(MetricLearner.Batch, Assert.Single(half.Events.InForce()).Segments!.Count);
        Assert.All([Early, Late], s => Assert.InRange(TenOf(half, s), 340, 460));

        var whole = await learner.TurnAsync(Now, Oldest, calendar, _ => { }, default);
        Assert.Null(Assert.Single(whole.Events.InForce()).Segments);
        Assert.All([Early, Late], s => Assert.InRange(TenOf(whole, s), 340, 460));
        Assert.Equal(TenOf(whole, Early), TenOf(await Learner(other, new StreamOptions()).TurnAsync(Now, Oldest, calendar, _ => { }, default), Early), 1e-3);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Another_model_gets_bands_of_its_own_errors_and_so_does_the_combination_after_it()
    {
        await BeginAsync();
        var streams = new StreamOptions();
        var learner = Learner(database, streams);
        var combined = Bands(await learner.TurnAsync(Now, Oldest, [], _ => { }, default));

        streams.Forced = Experts.NumberOf("last");
        var shares = new ConcurrentBag<double>();
        var forced = Bands(await learner.TurnAsync(Now, Oldest, [], shares.Add, default));
        Assert.Equal(Bands(await Learner(other, streams).TurnAsync(Now, Oldest, [], _ => { }, default)), forced);
        Assert.NotEqual(combined, forced);
        Assert.Equal((0.0, 1.0), (shares.Min(), shares.Max()));

        streams.Forced = null;
        Assert.Equal(combined, Bands(await learner.TurnAsync(Now, Oldest, [], _ => { }, default)));
    }

    [Fact]
    public async Task A_restart_knows_by_which_calendar_and_model_was_learnt()
    {
        await BeginAsync();
        Assert.True(EventRule.TryParse("daily 10:00", out var ten));
        FleetEvent[] calendar = [new(new CalendarEvent("ten", ten, TimeSpan.FromHours(1), TimeZoneInfo.Utc, null), null, 4) { Id = 1 }];
        await Learner(database, new StreamOptions { Forced = 2 }).TurnAsync(Now, Oldest, calendar, _ => { }, default);

        var again = new ForecastStateFile(database.Folder, NullLogger<ForecastStateFile>.Instance).Load(LoadMetric.Cpu, new StreamOptions())!;

        Assert.Equal(2, again.Model);
        Assert.Equal(calendar, again.Events.InForce());
        Assert.Equal(Segments, again.Fleet.SegmentCount);
    }

    [Fact]
    public async Task A_history_that_takes_long_to_learn_is_forecast_before_all_of_it_is()
    {
        await BeginAsync();
        var learner = Learner(database, new StreamOptions(), new SlowTime());
        var first = await learner.TurnAsync(Now, Oldest, [], _ => { }, default);
        Assert.Equal(1, first.Fleet.Waiting);
        Assert.All([Early, Late], s => Assert.InRange(TenOf(first, s), 340, 460));
        Assert.NotNull(first.Fleet.Report([Early, Late]));
        Assert.All([Early, Late], s => Assert.NotNull(first.Fleet.HabitOf(s)));

        var second = await learner.TurnAsync(Now, Oldest, [], _ => { }, default);
        Assert.Equal(0, second.Fleet.Waiting);
        Assert.Equal(Bands(await Learner(other, new StreamOptions()).TurnAsync(Now, Oldest, [], _ => { }, default)), Bands(second));
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(0.2)]
    [InlineData(3.7)]
    public async Task A_new_price_of_an_import_gives_the_retrained_forecast_without_training(double price)
    {
        await BeginAsync();
        var learner = Learner(database, new StreamOptions());
        await learner.TurnAsync(Now, Oldest, [], _ => { }, default);
        await new FrameTable(database).WriteScalesAsync(new() { [1] = new SourceScale(price, 1, 1) }, default);
        var trained = new ConcurrentBag<double>();

        var rescaled = await learner.TurnAsync(Now, Oldest, [], trained.Add, default);

        var retrained = await Learner(other, new StreamOptions()).TurnAsync(Now, Oldest, [], _ => { }, default);
        Assert.Equal((0, 0), (trained.Max(), rescaled.Fleet.Waiting));
        Assert.InRange(TenOf(rescaled, Early) / price, 340, 460);
        Assert.All(Bands(rescaled).Zip(Bands(retrained)), band => Assert.Equal(1, band.First / band.Second, 0.02));
    }

    [Theory]
    [InlineData(1.25, 5f, 5f, 5f, 4f)]
    [InlineData(5.0, 20f, 20f, 20f, 4f)]
    [InlineData(null, 5f, 6f, 5f, 5f)]
    [InlineData(null, 5f, -4f, 5f, 5f)]
    public void Only_a_history_that_differs_by_one_factor_is_rescaled(double? factor, params float[] values) =>
        Assert.Equal(factor, Rescaling.Match([4, 4, 4, 4], values)?.Factor);

    // No time to spare: each turn learns one batch anew.
    private MetricLearner Learner(TestDatabase folder, StreamOptions streams, TimeProvider? time = null) => new(
        LoadMetric.Cpu, history, new ForecastOptions(), streams, new ForecastStateFile(folder.Folder, NullLogger<ForecastStateFile>.Instance), time ?? real, TimeSpan.Zero);

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_daily_peak_that_saturates_its_node_is_learned_as_its_demand()
    {
        await history.StartAsync(Segments, reportSeconds: 300, default);
        for (var at = Now.AddDays(-4); at < Now; at = at.AddHours(1))
        {
            var slice = new LoadSlice(at, at.AddHours(1));
            slice.Add(LoadMetric.Cpu, Early, at.Hour == 10 ? 400 : 100, covers: true);
            if (at.Hour == 10)
            {
                UnservedCpu.AddTo(slice);
            }

            await history.RecordAsync(slice, default);
        }

        var learnt = await Learner(database, new StreamOptions()).TurnAsync(Now, Now.AddDays(-4), [], _ => { }, default);

        Assert.InRange(TenOf(learnt, Early), 520, 680);
    }

    // Each look at it takes more than half of the time that a turn may learn.
    private sealed class SlowTime : TimeProvider
    {
        private long ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Interlocked.Add(ref ticks, (MetricLearner.LearningTime.Ticks / 2) + 1);
    }

    private static ForecastResult Forecast(LearntState learnt) =>
        ForecastEngine.Run(learnt.Fleet, LoadMetric.Cpu, EventColumns.Announced(learnt.Events.InForce(), Now, Now.AddDays(1)), default);

    private static double TenOf(LearntState learnt, int segment)
    {
        var frame = Forecast(learnt).Frame;
        return frame.Mean[Enumerable.Range(0, frame.Starts.Count).First(k => frame.Starts[k].Hour == 10)][segment];
    }

    private static float[] Bands(LearntState learnt) => [.. Forecast(learnt).Frame.Q95.Select(column => column[Early])];

    private async Task BeginAsync()
    {
        await history.StartAsync(Segments, default);
        var random = new Random(1);
        var rows = new List<FrameRow>();
        for (var at = Oldest; at < Now; at = at.AddMinutes(5))
        {
            var frame = new MetricFrame(Segments);
            foreach (var segment in new[] { Early, Late })
            {
                frame.Add(segment, (at.Hour == 10 ? 400 : 100) * (0.975 + (0.05 * random.NextDouble())), 300, covers: true);
            }

            rows.Add(new FrameRow { Tier = (byte)HistoryTier.FiveMinutes, Metric = (byte)LoadMetric.Cpu, Start = at.ToUnixTimeSeconds(), Source = 1, Data = frame.Encode() });
        }

        await history.WriteSourceAsync(rows, default);
    }
}
