using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Calendar;
using ShardConsole.ControlPlane.Prediction.Forecasts;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Prediction.Forecasts;

/// <summary>The calendar and the forecast together, over a load of 100 that is four times as high every day from ten to eleven.</summary>
public sealed class EventForecastTests : IDisposable
{
    private const int Segments = 64;
    private static readonly CancellationToken Stop = CancellationToken.None;

    private readonly TestDatabase database = new();
    private readonly FakeTimeProvider real = TestClock.Real();
    private readonly HistoryStore history;
    private readonly ForecastStore forecasts;
    private readonly EventDesk desk;
    private readonly Func<ForecastJob> start;
    private readonly ForecastJob job;

    public EventForecastTests()
    {
        var (clock, audit, options) = (TestClock.Model(real), new AuditTrail(database, real), new ForecastOptions());
        history = new HistoryStore(new FrameTable(database), new HistoryOptions(), clock);
        forecasts = new ForecastStore(database, new HistoryOptions());
        desk = new EventDesk(database, audit, database.Folder, real);
        var settings = new SettingsStore(database, new SettingsStart(new ScoringOptions(), new PlanningOptions(), new ApprovalOptions(), new RolloutOptions(), options), audit, real, () => FleetState.Unknown);
        start = () => new ForecastJob(
            history, forecasts, new EventLearner(history, desk, options), options, settings, new JobsOptions(), new ForecastStateFile(database.Folder, NullLogger<ForecastStateFile>.Instance), clock, real,
            NullLogger<ForecastJob>.Instance);
        job = start();
    }

    public void Dispose()
    {
        history.Dispose();
        database.Dispose();
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task An_accepted_spike_is_forecast_once_at_once_a_day_later_and_after_it_is_removed()
    {
        await BeginAsync();
        Assert.InRange(await AtAsync(10), 350, 450);
        Assert.True(EventRule.TryParse("daily 10:00", out var ten));
        await desk.ProposeAsync(EventScope.All, "UTC", [new EventProposal(ten, TimeSpan.FromHours(1), 4, 14, 14)], TestClock.Start, Stop);
        var proposal = (await desk.ProposalsAsync(Stop)).First(p => p is { Rule: "daily 10:00", Scope: "all", State: EventDesk.Open });

        Assert.Null((await desk.AcceptAsync(proposal.Id, "ann", Stop)).Code);
        Assert.InRange(await AtAsync(10), 350, 450);
        Assert.InRange(await AtAsync(15), 90, 110);

        real.Advance(TimeSpan.FromDays(1));
        Assert.InRange(await AtAsync(10), 350, 450);

        Assert.Null((await desk.RemoveAsync((await desk.ListAsync(TestClock.Start, Stop))[0].Id, "ann", Stop)).Code);
        Assert.InRange(await AtAsync(10), 350, 450);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_learned_event_covers_the_segments_that_rose_and_changes_no_other_forecast()
    {
        await BeginAsync(steadySegments: 4, daysWithRise: 3);
        Assert.True(await job.RunNowAsync(Stop));
        var before = forecasts.Latest(LoadMetric.Cpu)!.Mean;

        var proposal = Assert.Single(await desk.ProposalsAsync(Stop));
        Assert.Equal("segments 0-1", proposal.Scope);
        Assert.InRange(proposal.Factor, 3.8, 4.2);

        Assert.Null((await desk.AcceptAsync(proposal.Id, "ann", Stop)).Code);
        Assert.InRange(await AtAsync(10), 350, 450);
        Assert.Equal(before.Select(step => step[2..]), forecasts.Latest(LoadMetric.Cpu)!.Mean.Select(step => step[2..]));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task An_import_is_searched_for_events_at_once()
    {
        await BeginAsync(daysWithRise: 0);
        Assert.True(await job.RunNowAsync(Stop));
        Assert.Empty(await desk.ProposalsAsync(Stop));

        await BeginAsync(daysWithRise: 3);
        Assert.True(await job.RunNowAsync(Stop));

        Assert.NotEmpty(await desk.ProposalsAsync(Stop));
    }

    [Fact]
    public async Task An_announced_peak_is_not_doubted_for_being_new()
    {
        await BeginAsync();
        await AtAsync(15);
        real.Advance(ForecastInput.Bucket);
        await AtAsync(15);
        Assert.NotEmpty(forecasts.LatestResult(LoadMetric.Cpu)!.Unsettled);

        Assert.Null((await desk.AddAsync(new EventInput("sale", "daily 15:00", 60, "UTC", "all", 3), "ann", Stop)).Code);
        for (var turn = 0; turn < 2; turn++)
        {
            real.Advance(ForecastInput.Bucket);
            Assert.InRange(await AtAsync(15), 200, 330);
            Assert.All(forecasts.LatestResult(LoadMetric.Cpu)!.Unsettled, shares => Assert.InRange(shares[0], 0, 0.2));
        }
    }

    [Fact]
    public async Task Each_change_of_the_calendar_is_a_new_input()
    {
        var sale = new EventInput("sale", "daily 10:00", 60, "UTC", "all", 2);
        List<int> versions = [job.InputsVersion];

        await desk.AddAsync(sale, "ann", Stop);
        versions.Add(job.InputsVersion);
        real.Advance(TimeSpan.FromSeconds(1));
        await desk.ChangeAsync(1, sale with { Factor = 3 }, "ann", Stop);

        Assert.Distinct(versions.Append(job.InputsVersion));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task After_a_restart_the_skill_is_told_as_before_until_the_next_forecast()
    {
        await BeginAsync();
        Assert.True(await job.RunNowAsync(Stop));
        var before = (await job.HorizonsAsync(LoadMetric.Cpu, null, Stop))!;
        Assert.InRange(before.Skill, 0.05, 0.95);
        Assert.Equal(before.Skill, forecasts.LatestResult(LoadMetric.Cpu)!.Skill.HourAhead);

        var again = start();
        Assert.Null(await again.HorizonsAsync(LoadMetric.Cpu, null, Stop));
        await again.RecallAsync(Stop);

        Assert.Equal(before.Skill, (await again.HorizonsAsync(LoadMetric.Cpu, null, Stop))!.Skill);
        Assert.Equal((await job.HorizonsAsync(LoadMetric.Cpu, [1], Stop))!.Skill, (await again.HorizonsAsync(LoadMetric.Cpu, [1], Stop))!.Skill);
        Assert.True(await again.RunNowAsync(Stop));
        Assert.Equal(before.Skill, (await again.HorizonsAsync(LoadMetric.Cpu, null, Stop))!.Skill);
    }

    [Fact]
    public async Task What_is_announced_multiplies_the_load_unless_the_history_holds_it_already()
    {
        await BeginAsync();
        await AtAsync(10);

        Assert.Null((await desk.AddAsync(new EventInput("known for long", "daily 10:00", 60, "UTC", "all", 4), "ann", Stop)).Code);
        Assert.Null((await desk.AddAsync(new EventInput("new from now on", "daily 15:00", 60, "UTC", "all", 3), "ann", Stop)).Code);

        Assert.InRange(await AtAsync(10), 350, 450);
        Assert.InRange(await AtAsync(15), 270, 330);
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(0, "all")]
    [InlineData(5000, "segments 0")]
    public async Task What_came_on_one_date_of_three_months_is_proposed_for_the_fleet_or_where_that_does_not_show_it_for_the_segment(double besideIt, string scope)
    {
        await BeginAsync();
        var last = TestClock.Start.AddDays(-1).Day;
        var rows = new List<FrameRow>();
        for (var at = TestClock.Start.AddDays(-70); at < TestClock.Start; at = at.AddHours(1))
        {
            var frame = new MetricFrame(Segments);
            frame.Add(0, (at.Day == last && at.Hour is 2 or 3 ? 400 : 100) + (at.Hour % 5), 3600, covers: true);
            frame.Add(1, besideIt, 3600, covers: true);
            rows.Add(new FrameRow { Tier = (byte)HistoryTier.Hour, Metric = (byte)LoadMetric.Cpu, Start = at.ToUnixTimeSeconds(), Source = 2, Data = frame.Encode() });
        }

        await history.WriteSourceAsync(rows, Stop);
        Assert.True(await job.RunNowAsync(Stop));

        var monthly = Assert.Single(await desk.ProposalsAsync(Stop), p => p.Rule.StartsWith("monthly", StringComparison.Ordinal));
        Assert.EndsWith("02:00", monthly.Rule, StringComparison.Ordinal);
        Assert.Equal((scope, 120.0), (monthly.Scope, monthly.Minutes));
    }

    // The forecast of the hour that begins next at this time of day, made now.
    private async Task<double> AtAsync(int hour)
    {
        Assert.True(await job.RunNowAsync(Stop));
        var frame = forecasts.Latest(LoadMetric.Cpu)!;
        var step = Enumerable.Range(0, frame.Starts.Count).First(k => frame.Starts[k].Hour == hour && frame.Spans[k] == TimeSpan.FromHours(1));
        Assert.Equal(frame.Mean[step][0], frame.Mean[step][1], 30.0);
        return frame.Mean[step][0];
    }

    private async Task BeginAsync(int steadySegments = 0, int daysWithRise = 14)
    {
        // Past the whole hour by what the last reports may take to arrive.
        real.Advance(TimeSpan.FromSeconds(5));
        await history.StartAsync(Segments, Stop);
        var random = new Random(1);
        var rows = new List<FrameRow>();
        for (var at = TestClock.Start.AddDays(-14); at < TestClock.Start.AddDays(2); at = at.AddMinutes(5))
        {
            var frame = new MetricFrame(Segments);
            for (var s = 0; s < 2 + steadySegments; s++)
            {
                frame.Add(s, (s < 2 && at.Hour == 10 && at >= TestClock.Start.AddDays(-daysWithRise) ? 400 : 100) * (0.975 + (0.05 * random.NextDouble())), 300, covers: true);
            }

            rows.Add(new FrameRow { Tier = (byte)HistoryTier.FiveMinutes, Metric = (byte)LoadMetric.Cpu, Start = at.ToUnixTimeSeconds(), Source = 1, Data = frame.Encode() });
        }

        await history.WriteSourceAsync(rows, Stop);
    }
}
