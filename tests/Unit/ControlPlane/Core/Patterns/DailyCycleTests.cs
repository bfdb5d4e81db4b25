using ShardConsole.ControlPlane.Core.Patterns;

namespace ShardConsole.Unit.ControlPlane.Core.Patterns;

public sealed class DailyCycleTests
{
    [Theory]
    [InlineData(100, 103)]
    [InlineData(197, 216)]
    [InlineData(130, 216)]
    public void A_burst_or_a_new_level_does_not_hide_a_daily_cycle(int from, int to)
    {
        var random = new Random(from);
        double Level(int hour) => hour >= from && hour < to ? 12 : 1;

        Assert.InRange(DailyOf(hour => Level(hour) * (100 + (60 * Math.Sin(Math.Tau * hour / 24)) + random.Next(20))), 0.6, 1);
    }

    [Fact]
    public void Growth_is_no_daily_cycle() => Assert.InRange(DailyOf(hour => hour), 0, 0.1);

    private static double DailyOf(Func<int, double> rate)
    {
        var hours = Enumerable.Range(0, 9 * 24).ToList();
        return Seasonality.Of(hours.ConvertAll(h => DateTimeOffset.UnixEpoch.AddHours(h)), [.. hours.Select(rate)], TimeZoneInfo.Utc).Daily;
    }
}
