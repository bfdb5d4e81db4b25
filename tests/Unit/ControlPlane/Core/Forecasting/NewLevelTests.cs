using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

public sealed class NewLevelTests
{
    private const int Day = Histories.Day;

    [Theory]
    [InlineData(3, 0.03)]
    [InlineData(3, 0.1, Traits = ["Tier", "Slow"])]
    [InlineData(2, 0.1, Traits = ["Tier", "Slow"])]
    [InlineData(0.3, 0.03, Traits = ["Tier", "Slow"])]
    [InlineData(0.3, 0.1, Traits = ["Tier", "Slow"])]
    [InlineData(0.6, 0.1, Traits = ["Tier", "Slow"])]
    [InlineData(1.6, 0.1, Traits = ["Tier", "Slow"])]
    public void An_hour_of_a_new_level_is_followed_for_half_an_hour_but_not_for_half_a_day(double factor, double noise)
    {
        for (var phase = 0; phase < 4; phase++)
        {
            var end = (14 * Day) + (phase * Day / 4);
            double Old(int t) => Histories.Daily(t, swing: 1);

            var path = Forecast(Histories.Of(end, t => Old(t) * (t >= end - 12 ? factor : 1), noise, phase + 1), learntAtOnce: end - 12);

            double Followed(int h) => ((path.Point[h - 1] / Old(end + h - 1)) - 1) / (factor - 1);
            Assert.InRange(Enumerable.Range(1, 6).Average(Followed), 0.5, 1.2);
            Assert.InRange(Followed(Day / 2), -0.3, 0.6);
        }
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
