using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

public sealed class SinglePeaksTests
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

    [Fact]
    public void A_peak_is_cut_to_its_level_once_it_is_over_and_a_new_level_is_none()
    {
        var usual = new float[6 * Day];
        var values = Histories.Of(6 * Day, t => t >= (4 * Day) + 50 && t < (4 * Day) + 74 ? 500 : t >= (6 * Day) - 20 ? 300 : 100);

        new SinglePeaks().Cut(Cadence.Of(300, Day), values, usual);

        Assert.Equal(Histories.Of(6 * Day, t => t >= (6 * Day) - 20 ? 300 : 100), usual);
    }

    [Fact]
    public void What_a_series_does_often_is_no_peak()
    {
        var random = new Random(3);
        var values = Histories.Of(14 * Day, _ => random.Next(20) == 0 ? 10 : 0);
        var usual = new float[values.Length];

        new SinglePeaks().Cut(Cadence.Of(300, Day), values, usual);

        Assert.Equal(values, usual);
    }
}
