using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

public sealed class NewLevelTests
{
    private const int Day = Histories.Day;

    [Theory]
    [InlineData(3, 0.03)]
    [InlineData(3, 0.1)]
    [InlineData(2, 0.1)]
    [InlineData(0.3, 0.03)]
    [InlineData(0.3, 0.1)]
    [InlineData(0.6, 0.1)]
    [InlineData(1.6, 0.1)]
    public void After_an_hour_of_a_new_level_the_next_hour_is_forecast_on_it(double factor, double noise)
    {
        for (var phase = 0; phase < 4; phase++)
        {
            var end = (14 * Day) + (phase * Day / 4);
            double Load(int t) => Histories.Daily(t, swing: 1) * (t >= end - 12 ? factor : 1);

            var path = Forecast(Histories.Of(end, Load, noise, seed: phase + 1), learntAtOnce: end - 12);

            for (var h = 1; h <= 12; h++)
            {
                var truth = Load(end + h - 1);
                Assert.InRange(path.Quantile(h, ForecastPath.Median) / truth, 0.84, 1.16);
                Assert.InRange(truth, path.Quantile(h, 0), path.Quantile(h, 6));
            }
        }
    }

    [Theory]
    [InlineData(2, 2)]
    [InlineData(6, 2)]
    [InlineData(9, 2)]
    [InlineData(2, 0.4)]
    [InlineData(6, 0.4)]
    [InlineData(9, 0.4)]
    public void A_level_is_followed_as_soon_where_a_much_larger_one_came_days_before(int daysBefore, double factor)
    {
        var (end, before) = (21 * Day, (21 - daysBefore) * Day);
        double Load(int t) => Histories.Daily(t, swing: 1) * (t >= end - 12 ? factor : t >= before - 100 && t < before + 28 ? 30 : 1);

        var path = Forecast(Histories.Of(end, Load, 0.1), learntAtOnce: end - 12);

        Assert.All(Enumerable.Range(1, 12), h => Assert.InRange(path.Quantile(h, ForecastPath.Median) / Load(end + h - 1), 0.85, 1.15));
    }

    [Theory]
    [InlineData(0.4)]
    [InlineData(0.6)]
    [InlineData(2.5)]
    public void A_level_is_followed_in_noise_that_hides_it_from_single_values(double factor)
    {
        var end = 21 * Day;
        double Load(int t) => Histories.Daily(t, swing: 1) * (t >= end - 12 ? factor : 1);

        var path = Forecast(Histories.Of(end, Load, noise: 0.25), learntAtOnce: end - 12);

        Assert.InRange(Enumerable.Range(1, 12).Average(h => path.Quantile(h, ForecastPath.Median) / Load(end + h - 1)), 0.75, 1.25);
    }

    [Fact]
    public void What_is_going_back_already_is_followed_from_where_it_is()
    {
        // Four times as much for forty minutes, then twice.
        var end = 14 * Day;
        double Old(int t) => Histories.Daily(t, swing: 1);

        var path = Forecast(Histories.Of(end, t => Old(t) * (t >= end - 4 ? 2 : t >= end - 12 ? 4 : 1), 0.05), learntAtOnce: end - 12);

        Assert.All(Enumerable.Range(1, 6), h => Assert.InRange(path.Quantile(h, ForecastPath.Median) / Old(end + h - 1), 1.5, 2.6));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(0.3)]
    public void What_has_lasted_an_hour_may_last_for_some_more_but_is_not_expected_to(double factor)
    {
        var end = 14 * Day;
        double Old(int t) => Histories.Daily(t, swing: 1);

        var path = Forecast(Histories.Of(end, t => Old(t) * (t >= end - 12 ? factor : 1), 0.05), learntAtOnce: end - 12);

        var (hours, halfDay) = (Old(end + 35), Old(end + (Day / 2) - 1));
        Assert.InRange(factor * hours, path.Quantile(36, 0), path.Quantile(36, 6));
        Assert.InRange(path.Quantile(Day / 2, ForecastPath.Median) / halfDay, 0.6, 1.7);
        for (var h = 1; h <= Day; h++)
        {
            Assert.All(Enumerable.Range(1, 6), q => Assert.True(path.Quantile(h, q) >= path.Quantile(h, q - 1)));
        }
    }

    [Theory]
    [InlineData(2)]
    [InlineData(0.4)]
    public void Where_levels_have_come_to_stay_an_hour_of_a_new_one_is_enough_to_expect_it_tomorrow(double factor)
    {
        var end = 26 * Day;
        double Load(int t) => Histories.Daily(t, swing: 1) * (t >= end - (18 * Day) ? factor : 1) * (t >= end - 12 ? factor : 1);

        var path = Forecast(Histories.Of(end, Load, 0.05), learntAtOnce: end - 12);

        Assert.All([36, 72, 144, 216, 288], h => Assert.InRange(path.Quantile(h, ForecastPath.Median) / Load(end + h - 1), 0.8, 1.25));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(0.3)]
    public void Where_levels_have_gone_after_two_hours_each_time_a_new_one_is_expected_to_go_too(double factor)
    {
        var end = 20 * Day;
        double Old(int t) => Histories.Daily(t, swing: 1);
        bool IsOn(int t) => Enumerable.Range(1, 5).Any(k => t >= (k * 3 * Day) + (k * 50) && t < (k * 3 * Day) + (k * 50) + 24) || t >= end - 12;

        var path = Forecast(Histories.Of(end, t => Old(t) * (IsOn(t) ? factor : 1), 0.05), learntAtOnce: end - 12);

        for (var h = 36; h <= Day; h += 36)
        {
            var (low, high) = (path.Quantile(h, 0) / Old(end + h - 1), path.Quantile(h, 6) / Old(end + h - 1));
            Assert.True(factor > 1 ? high < 2.6 : low > 0.4, $"{h} steps ahead the band is {low:0.00} to {high:0.00} times what is usual.");
        }
    }

    private static ForecastPath Forecast(float[] history, int learntAtOnce)
    {
        var state = new SeriesState(Cadence.Of(300, Day));
        foreach (var value in history[..learntAtOnce])
        {
            SeriesIntake.Push(state, value);
        }

        var (core, path) = (new StreamCore(new StreamOptions()), new ForecastPath(Day));
        core.Fit(state);
        foreach (var value in history[learntAtOnce..])
        {
            core.Append(state, value);
        }

        core.Forecast(state, path);
        return path;
    }
}
