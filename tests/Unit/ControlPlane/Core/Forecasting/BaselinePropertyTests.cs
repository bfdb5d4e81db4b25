using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Days;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

public sealed class BaselinePropertyTests
{
    private const int Day = Histories.Day;

    private static readonly DateTimeOffset Monday = new(2026, 3, 2, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(0, 30)]
    [InlineData(30, 400, Traits = ["Tier", "Slow", "Job", "Long"])]
    public void A_gap_never_raises_the_bound_above_what_was_ever_seen(int firstSeed, int seeds) => Assert.All(
        Enumerable.Range(firstSeed, seeds),
        seed =>
        {
            var random = new Random(seed);
            var (length, peak, swing) = (random.Next(3 * Day, 11 * Day), random.Next(Day), random.Next(2));
            var history = Histories.Of(length, t => Histories.Daily(t, swing) * ((t + peak) % Day < 4 ? 5 : 1), 0.08, seed);
            var end = length - Math.Max(0, random.Next(-Day / 4, Day));
            history.AsSpan((end - random.Next(Day / 8, 3 * Day / 2))..end).Fill(random.Next(2) == 0 ? 0 : float.NaN);

            var result = Forecast(history, Monday.AddMinutes(5 * random.Next(7 * Day)));

            Assert.InRange(result.Path.Concat(result.Frame.Q90).Max(column => column[0]) / history.Max(), 0, 1.2);
        });

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void One_burst_yesterday_is_not_planned_for_on_any_weekday(int days) => Assert.All(
        Enumerable.Range(1, 7),
        seed => Assert.InRange(IrregularOutcome.Of(new(Irregularity.OneOff, isWeekly: false, days, seed), new()).Mean, 0.9, 1.6));

    [Theory]
    [InlineData(false, 100, 400)]
    [InlineData(true, 1000, 1e6)]
    public void Without_a_baseline_only_the_growth_limit_keeps_a_wild_value_from_returning(bool isSkipped, double least, double most)
    {
        var history = Histories.Of(Day + 12, t => t == Day / 2 ? 100_000 : 100, noise: 0.1);

        var planned = DriftingKeys.Planned([history], new() { Skipped = isSkipped ? ForecastStage.GrowthLimit : ForecastStage.None });

        Assert.InRange(planned.Max(column => column[0]), least, most);
    }

    [Theory]
    [InlineData(1.5, 1, Traits = ["Tier", "Slow"])]
    [InlineData(3, 2, Traits = ["Tier", "Slow"])]
    [InlineData(8, 3, Traits = ["Tier", "Slow"])]
    public void Hot_keys_that_come_and_go_add_up_to_the_load_and_are_not_repeated(double days, int seed)
    {
        var history = DriftingKeys.History(days, seed);

        var planned = DriftingKeys.Planned(history, new StreamOptions()).Skip(24).ToList();

        Assert.InRange(planned.Average(column => column.Sum()) / DriftingKeys.Total, 0.9, 1.1);
        Assert.InRange(planned.Max(column => column.Max()) / history.Max(segment => segment.Max()), 0, 0.6);
    }

    [Theory]
    [InlineData(3, Traits = ["Tier", "Slow"])]
    [InlineData(6, Traits = ["Tier", "Slow"])]
    public void A_daily_peak_among_such_keys_is_still_planned_for(int days)
    {
        var history = DriftingKeys.History(days, seed: 4);
        history[0] = [.. history[0].Select((load, t) => load + (t % Day is >= 60 and < 64 ? 100 : 0))];

        // The load score adds its margin to this.
        Assert.InRange(DriftingKeys.Planned(history, new StreamOptions())[61][0], 65, 120);
    }

    [Fact]
    public void An_event_entered_twice_counts_once_and_one_that_differs_multiplies() => Assert.All(
        Enumerable.Range(0, 20),
        seed =>
        {
            var random = new Random(seed);
            var (factor, at) = (0.2 + (3 * random.NextDouble()), Monday.AddHours(random.Next(24)));
            FleetEvent Entry(int id, double times)
            {
                var rule = new EventRule((EventRepeat)random.Next(4), new(2026, 3, 2), DayOfWeek.Monday, 2, new(at.Hour, 0));
                return new FleetEvent(new CalendarEvent($"region {id}", rule, TimeSpan.FromHours(1), TimeZoneInfo.Utc, times), null, times);
            }

            FleetEvent[] same = [.. Enumerable.Range(0, random.Next(2, 6)).Select(id => Entry(id, factor))];

            Assert.Equal([factor, 7], EventColumns.Announced([.. same, Entry(9, 7)], at, at.AddHours(1)).Select(one => one.Factor));
            Assert.Equal(100 / factor, EventColumns.Quiet([[100f]], at, ForecastInput.Bucket, same)[0][0], 0.01);
        });

    [Theory]
    [InlineData("100 90 0 110 95 105 98", 100)]
    [InlineData("100 90 104 110 95 105 0", 100)]
    [InlineData("100 90 104 110 95 100 30 100 100 100 100 100 100 29", 30)]
    [InlineData("10 12 11 9 95 105 98", 12)]
    [InlineData("100", 100)]
    public void The_lowest_usual_load_ignores_a_past_outage_and_follows_a_quiet_weekday_or_a_lasting_drop(string newestFirst, double usual)
    {
        var days = newestFirst.Split(' ').Select(load => float.Parse(load, null)).ToList();
        days.AddRange(Enumerable.Repeat(100f, days.Count == 1 ? 0 : 14 - days.Count));
        var wednesday = Monday.AddDays(2);
        float[] values = [.. Enumerable.Reverse(days).SelectMany(load => Enumerable.Repeat(load, Day))];

        var history = new UsualHistory(values, wednesday.AddDays(-days.Count), TimeZoneInfo.Utc, []);

        Assert.Equal(usual, history.LowestIn(wednesday.AddHours(11), wednesday.AddHours(13)), 6.0);
    }

    private static ForecastResult Forecast(float[] history, DateTimeOffset now) =>
        ForecastEngine.Run(new ForecastInput(LoadMetric.Cpu, now, [history], []));
}
