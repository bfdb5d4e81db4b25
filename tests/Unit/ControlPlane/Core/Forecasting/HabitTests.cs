using ShardConsole.ControlPlane.Core.Forecasting.Quality;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

public sealed class HabitTests
{
    private const int Day = Histories.Day;

    [Fact]
    public void What_repeats_its_days_has_no_reason() => Assert.Equal("", Of(Histories.Of(8 * Day, t => Histories.Daily(t), 0.1)));

    [Fact]
    public void A_young_series_says_how_many_days_it_has() => Assert.Equal("only 2 of 7 days", Of(Histories.Of((2 * Day) + 40, t => Histories.Daily(t))));

    [Fact]
    public void What_never_had_load_says_so() => Assert.Equal("no load yet", Of(Histories.Of(8 * Day, _ => 0)));

    [Fact]
    public void What_mostly_rests_says_so() => Assert.Equal("mostly zero", Of(Histories.Of(8 * Day, t => t % 10 == 0 ? 50 : 0)));

    [Fact]
    public void What_was_not_measured_says_how_much() =>
        Assert.Equal("25 % of the last 3 days is missing", Of([.. Histories.Of(8 * Day, t => Histories.Daily(t)).Select((v, t) => t % 4 == 0 ? float.NaN : v)]));

    [Theory]
    [InlineData(3, "× 3")]
    [InlineData(0.04, "4 %")]
    [InlineData(0.001, "less than 1 %")]
    public void Another_level_says_how_much_it_is_of_the_former(double times, string words) =>
        Assert.Equal($"level shift: {words} of the previous days' load", Of(Histories.Of(8 * Day, t => Histories.Daily(t) * (t >= (8 * Day) - 20 ? times : 1))));

    [Fact]
    public void Days_that_differ_at_random_do_not_resemble_each_other() =>
        Assert.Equal("no daily pattern", Of(Histories.Of(8 * Day, _ => 100, 0.9, 7)));

    private static string Of(float[] values)
    {
        var state = new SeriesState(Cadence.Of(300, Day));
        foreach (var value in values)
        {
            SeriesIntake.Push(state, value);
        }

        return Habit.Of(state);
    }
}
