using ShardConsole.ControlPlane.Core.Forecasting.Quality;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

public sealed class JudgedErrorsTests
{
    private const int Day = Histories.Day;

    [Fact]
    public void Where_yesterday_comes_again_the_yardstick_is_a_twentieth_of_the_last_days_load()
    {
        // Two per cent more every day: repeating yesterday errs by less than a twentieth.
        var history = Histories.Of(14 * Day, t => 100 * Math.Pow(1.02, t / Day));
        var state = new SeriesState(Cadence.Of(300, Day));
        foreach (var value in history)
        {
            SeriesIntake.Push(state, value);
        }

        new StreamCore(new StreamOptions()).Fit(state);

        Assert.Equal(0.05 * history[^1], JudgedErrors.Of(state, 0).Yardstick, 0.001 * history[^1]);
    }

    [Fact]
    public void Little_that_was_judged_tells_nothing()
    {
        var (known, fresh) = (new JudgedErrors(1, 2, 12), new JudgedErrors(100, 2, 11));

        Assert.Equal((0.5, double.NaN), (known.Ratio, fresh.Ratio));
        Assert.Equal(0.5, JudgedErrors.Skill([known, fresh]));
        Assert.Equal(double.NaN, JudgedErrors.Skill([fresh]));
    }
}
