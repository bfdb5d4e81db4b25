using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

public sealed class SingleBurstsTests
{
    private const int Day = Histories.Day;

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
        Assert.All(Enumerable.Range(0, truth.Length), k => Assert.InRange(truth[k], 0.95 * frame.Q05[k][0], 1.05 * frame.Q95[k][0]));
    }

    [Fact]
    public void A_burst_is_cut_to_what_other_days_have_at_its_time_once_it_is_over_for_an_hour()
    {
        // One of the other days is busier; what is usual is their median.
        static double Quiet(int t) => (100 + (t % Day)) * (t / Day == 5 ? 1.3 : 1);
        var burst = Histories.Of(10 * Day, t => Quiet(t) * (t >= (9 * Day) + 100 && t < (9 * Day) + 160 ? 4 : 1));

        Assert.Equal(Histories.Of(10 * Day, Quiet), Cut(burst));
        Assert.Equal(burst[..((9 * Day) + 150)], Cut(burst[..((9 * Day) + 150)]));
        Assert.Equal(burst[..((9 * Day) + 168)], Cut(burst[..((9 * Day) + 168)]));
    }

    [Fact]
    public void What_comes_again_and_what_stays_is_no_burst()
    {
        // Six hours of every Sunday; of two days of the last four, once ten minutes later; a new level since yesterday.
        Assert.All<Func<int, bool>>(
            [t => t / Day % 7 == 6 && t % Day < 72, t => (t / Day == 16 && t % Day < 72) || (t / Day == 18 && t % Day is >= 2 and < 74), t => t >= 19 * Day],
            isOn =>
            {
                var values = Histories.Of(20 * Day, t => isOn(t) ? 500 : 100, noise: 0.1);
                Assert.Equal(values, Cut(values));
            });
    }

    [Fact]
    public void What_a_series_does_often_is_no_burst()
    {
        // Two hours a day, at another time each day.
        var values = Histories.Of(10 * Day, t => (t % Day) - (t / Day * 28) is >= 0 and < 24 ? 500 : 100);

        Assert.Equal(values, Cut(values));
    }

    private static float[] Cut(float[] values)
    {
        var usual = (float[])values.Clone();
        new SingleBursts().Cut(Cadence.Of(300, Day), values, usual);
        return usual;
    }
}
