using ShardConsole.ControlPlane.Core.Forecasting.Combining;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

public sealed class UsualLoadTests
{
    private const int Day = Histories.Day;

    [Theory]
    [InlineData(28, 3, 0)]
    [InlineData(28, 9, 1)]
    [InlineData(28, 0.1, -1)]
    [InlineData(27, 3, 1)]
    [InlineData(27, 1, 0)]
    public void Load_that_a_day_or_a_weekday_always_has_is_not_off(int days, double factor, int side)
    {
        // Every seventh day is three times as busy as the others; the last one, up to noon, as the test says.
        var end = (days * Day) - (Day / 2);
        var (work, state) = Learn(Histories.Of(end, t => 100 * (t / Day == days - 1 ? factor : t / Day % 7 == 6 ? 3 : 1), noise: 0.05));

        var off = UsualLoad.Off(work, state, end - 1, end - 1 - (Day / 4)) / UsualLoad.OrdinaryError(work, state);

        Assert.Equal(side, off > 1.5 ? 1 : off < -1.5 ? -1 : 0);
    }

    [Fact]
    public void A_series_without_any_noise_is_taken_to_lie_off_by_a_hundredth()
    {
        var (work, state) = Learn(Histories.Of(10 * Day, _ => 100));

        Assert.Equal(1, UsualLoad.OrdinaryError(work, state) * Math.Sqrt(100 + state.Offset), 0.01);
    }

    private static (Workspace Work, SeriesState State) Learn(float[] history)
    {
        var (work, state) = (new Workspace(), new SeriesState(Cadence.Of(300, Day)));
        foreach (var value in history)
        {
            SeriesIntake.Push(state, value);
        }

        new StreamCore(new StreamOptions()).Fit(state);
        work.Load(state);
        return (work, state);
    }
}
