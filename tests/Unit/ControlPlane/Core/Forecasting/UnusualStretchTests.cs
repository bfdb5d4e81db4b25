using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Days;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

public sealed class UnusualStretchTests
{
    private const int Day = Histories.Day;

    /// <summary>Hour of the forecast whose buckets the peaks of these tests were in a day before.</summary>
    private const int Hour = ForecastSteps.Fine + 9;

    [Theory]
    [InlineData(6, 3, 0.03)]
    [InlineData(6, 6, 0.1)]
    [InlineData(6, 6, 0.3)]
    [InlineData(12, 20, 0.03)]
    [InlineData(12, 100, 0.1)]
    [InlineData(24, 4, 0.1)]
    public void A_peak_that_came_once_does_not_bend_tomorrow(int steps, double factor, double noise)
    {
        double Quiet(int t) => Histories.Daily(t, swing: 1);
        var from = (13 * Day) + 120;
        var history = Histories.Of(14 * Day, t => Quiet(t) * (t >= from && t < from + steps ? factor : 1), noise);

        var frame = Histories.Forecast(history).Frame;

        var truth = Histories.Truth(14 * Day, Quiet)[Hour];
        Assert.InRange(frame.Q50[Hour][0] / truth, 0.9, 1.1);
        Assert.InRange(frame.Q05[Hour][0] / truth, 0.5, 1);
        Assert.InRange(frame.Q95[Hour][0] / truth, 1, 1.5);
    }

    [Fact]
    public void A_peak_that_comes_at_the_same_time_each_day_is_expected_from_its_third_time_on()
    {
        double Load(int t) => 100 * (t >= 11 * Day && t % Day is >= 120 and < 132 ? 4 : 1);

        var frame = Histories.Forecast(Histories.Of(14 * Day, Load, noise: 0.05)).Frame;

        Assert.InRange(frame.Q50[Hour][0], 340, 460);
        Assert.InRange(frame.Q50[Hour + 2][0], 90, 115);
    }

    [Theory]
    [InlineData(3, 3)]
    [InlineData(3, 10)]
    [InlineData(6, 10)]
    [InlineData(10, 10)]
    public void A_burst_of_hours_that_came_once_does_not_bend_tomorrow(int hours, double factor)
    {
        double Quiet(int t) => Histories.Daily(t, swing: 1);
        var (end, from) = (14 * Day, (13 * Day) + 60);
        var history = Histories.Of(end, t => Quiet(t) * (t >= from && t < from + (12 * hours) ? factor : 1), noise: 0.1);

        var (frame, truth) = (Histories.Forecast(history).Frame, Histories.Truth(end, Quiet));

        Assert.All(Enumerable.Range(0, truth.Length), k => Assert.InRange(frame.Q50[k][0] / truth[k], 0.85, 1.15));
        Assert.All(Enumerable.Range(0, truth.Length), k => Assert.InRange(truth[k], 0.95 * frame.Q05[k][0], 1.08 * frame.Q95[k][0]));
    }

    [Theory]
    [InlineData(4, nameof(StretchKind.Burst))]
    [InlineData(0, nameof(StretchKind.Dip))]
    [InlineData(double.NaN, nameof(StretchKind.Missing))]
    public void A_stretch_is_set_aside_once_it_is_over(double factor, string kind)
    {
        var (from, to) = ((9 * Day) + 100, (9 * Day) + 160);
        var values = Histories.Of(10 * Day, t => Histories.Daily(t) * (t >= from && t < to ? factor : 1), noise: 0.1);

        Assert.Equal([(from, to, Enum.Parse<StretchKind>(kind))], Found(values));
        Assert.DoesNotContain(Found(values[..(to - 10)]), stretch => stretch.Kind != StretchKind.Missing);
    }

    [Fact]
    public void A_holiday_of_two_days_is_one_occasion() => Assert.Equal(
        [(10 * Day, 12 * Day, StretchKind.Dip)],
        Found(Histories.Of(21 * Day, t => Histories.Daily(t) * (t / Day is 10 or 11 ? 0.3 : 1), noise: 0.1)));

    [Fact]
    public void What_recurs_and_what_lasts_is_not_set_aside()
    {
        Func<int, bool>[] patterns =
        [
            t => t / Day % 7 == 6 && t % Day < 72,
            t => t / Day % 7 == 2 && t % Day is >= 100 and < 104,
            t => t / Day % 7 < 5 && t % Day is >= 100 and < 200,
            t => (t / Day == 15 && t % Day < 72) || (t / Day == 17 && t % Day is >= 2 and < 74),
            t => (t % Day) - (t / Day * 5 % 7) is >= 100 and < 104,
            t => t >= 19 * Day,
            t => t >= (11 * Day) + 100,
        ];

        Assert.All(patterns, isOn => Assert.Empty(Found(Histories.Of(20 * Day, t => isOn(t) ? 300 : 100, noise: 0.1))));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(0.4)]
    public void A_change_of_level_in_the_middle_of_the_history_leaves_the_weekend_as_it_is(double factor)
    {
        // It ends on a Saturday at 03:00.
        var history = Histories.Of(19 * Day, t => Histories.Daily(t) * (t >= 11 * Day ? factor : 1), noise: 0.1);

        var result = ForecastEngine.Run(new ForecastInput(LoadMetric.Cpu, Histories.Now.AddDays(5), [history], []));

        Assert.All(result.Path.Index(), step => Assert.InRange(step.Item[0] / factor / Histories.Daily(step.Index), 0.7, 1.3));
    }

    [Fact]
    public void The_spikes_of_a_thin_series_are_its_nature()
    {
        var random = new Random(3);

        Assert.Empty(Found(Histories.Of(14 * Day, _ => random.Next(20) == 0 ? 10 : 0)));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void Random_bursts_of_many_segments_do_not_add_up_to_a_planned_peak()
    {
        var random = new Random(5);
        var histories = Enumerable.Range(0, 32)
            .Select(seed => Histories.Of(10 * Day, _ => random.Next(100) == 0 ? 1000 : 100, noise: 0.1, seed)).ToArray();

        var planned = Histories.Forecast(histories).Path.Select(column => column.Sum() / (32 * 109)).ToList();

        // Two bursts at once, which are 1.43 times the mean, come many times a day.
        Assert.InRange(planned.Average(), 0.9, 1.05);
        Assert.InRange(planned.Max(), 0.9, 1.5);
    }

    [Fact]
    public void A_peak_that_was_seen_in_the_only_week_is_planned_for_with_a_wide_error_but_not_expected()
    {
        var series = new IrregularSeries(Irregularity.None, isWeekly: true, days: 8, seed: 1);

        var result = ForecastEngine.Run(new ForecastInput(LoadMetric.Cpu, series.Now, [series.History], []));

        var step = series.Peak!.Value.Start.Value + 1;
        Assert.InRange(result.Frame.Mean[step][0], 90, 120);
        Assert.InRange(result.Path[step][0], 400, 520);
        Assert.InRange(result.Frame.Q90[step][0], 425, 580);
        Assert.InRange(result.Risk.Sd[step][0] / result.Path[step][0], 0.3, 0.5);
    }

    [Theory]
    [InlineData(14)]
    [InlineData(21)]
    public void A_peak_of_Saturdays_is_not_planned_for_on_Sunday(int days)
    {
        var series = new IrregularSeries(Irregularity.DayAfter, isWeekly: true, days, seed: 3);

        var result = ForecastEngine.Run(new ForecastInput(LoadMetric.Cpu, series.Now, [series.History], []));

        Assert.Equal(DayOfWeek.Sunday, series.Now.DayOfWeek);
        Assert.InRange(result.Path.Max(column => column[0]), 90, 150);
    }

    // The history begins on a Monday at midnight.
    private static IEnumerable<(int From, int To, StretchKind Kind)> Found(float[] values)
    {
        var begin = new DateTimeOffset(2026, 3, 2, 0, 0, 0, TimeSpan.Zero);
        return new UsualHistory(values, begin, TimeZoneInfo.Utc, []).Periods()
            .Select(p => ((int)((p.From - begin) / ForecastInput.Bucket), (int)((p.To - begin) / ForecastInput.Bucket), p.Kind));
    }
}
