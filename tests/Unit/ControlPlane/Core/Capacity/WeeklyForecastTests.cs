using ShardConsole.ControlPlane.Core.Capacity;

namespace ShardConsole.Unit.ControlPlane.Core.Capacity;

public sealed class WeeklyForecastTests
{
    private static readonly DateOnly Monday = new(2026, 3, 2);

    [Theory]
    [InlineData(6, 0)]
    [InlineData(7, 7)]
    [InlineData(20, 20)]
    [InlineData(40, 28)]
    public void It_reaches_as_far_as_the_history(int days, int reach) =>
        Assert.Equal(reach, new WeeklyForecast(Days(days, _ => 100)).Reach);

    [Fact]
    public void A_day_with_large_gaps_does_not_count()
    {
        var days = Days(7, _ => 100);
        days[2] = days[2] with { Hours = [.. days[2].Hours.Select((load, hour) => hour < 8 ? double.NaN : load)] };

        Assert.Equal((6, 0), (new WeeklyForecast(days).HistoryDays, new WeeklyForecast(days).Reach));
    }

    [Fact]
    public void A_peak_follows_its_weekday_and_the_trend_but_not_one_outlier()
    {
        static double Peak(int day) => (day % 7 == 4 ? 200 : 100) * Math.Exp(0.01 * day);
        var forecast = new WeeklyForecast(Days(28, day => day == 25 ? 5000 : Peak(day)));

        var (friday, later) = (forecast.PeakOf(Monday.AddDays(32), _ => 1), forecast.PeakOf(Monday.AddDays(54), _ => 1));

        Assert.Equal(Peak(32), friday.Expected, 1.0);
        Assert.Equal(Peak(54), later.Expected, 1.0);
        Assert.True(later.High / later.Expected > friday.High / friday.Expected && friday.Low < friday.Expected);
        Assert.Equal(1000, forecast.BytesPerDay, 1e-6);
    }

    [Theory]
    [InlineData(1, 100)]
    [InlineData(2, 180)]
    [InlineData(5, 180)]
    public void A_rise_that_has_lasted_for_two_days_holds_for_the_next_ones(int days, double expected) => Assert.Equal(
        expected, new WeeklyForecast(Days(21, day => day < 21 - days ? 100 : 180)).PeakOf(Monday.AddDays(22), _ => 1).Expected, 1.0);

    [Theory]
    [InlineData(12, 300)]
    [InlineData(3, 100)]
    public void An_event_raises_the_peak_only_if_its_hour_becomes_the_busiest(int at, double peak) =>
        Assert.Equal(peak, new WeeklyForecast(Days(7, _ => 100)).PeakOf(Monday.AddDays(8), hour => hour == at ? 3 : 1).Expected, 1e-6);

    private static List<PastDay> Days(int count, Func<int, double> peak) =>
    [
        .. Enumerable.Range(0, count).Select(day =>
            new PastDay(Monday.AddDays(day), [.. Enumerable.Range(0, 24).Select(hour => peak(day) * (hour == 12 ? 1 : 0.2))], 1000 * day)),
    ];
}
