using MathNet.Numerics.Distributions;
using ShardConsole.ControlPlane.Core.Forecasting.Events;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

/// <summary>An imported log can end on any day of the week, and days before the measurements begin.</summary>
public sealed class WeeklyEventTests
{
    private const int Day = 288, Week = 7 * Day, PeakSteps = 9;

    private static readonly DateTimeOffset Monday = new(2026, 3, 2, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Step = TimeSpan.FromMinutes(5);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_weekly_peak_beside_a_daily_one_is_proposed_once_on_each_weekday(int seed)
    {
        var random = new Random(seed);
        for (var weekday = 0; weekday < 7; weekday++)
        {
            var (from, height) = ((weekday * Day) + random.Next(30, 180), 60 * random.Next(4, 60));
            double Rate(int step) => 60 + (step % Day is >= 216 and < 228 ? 1200 : 0)
                + (step % Week >= from && step % Week < from + PeakSteps ? height : 0);
            var (first, end) = (random.Next(Day), (4 * Week) + random.Next(Day));
            float[] log = [.. Enumerable.Range(first, end - first).Select(step => (float)Poisson.Sample(random, Rate(step)))];
            log.AsSpan(^((2 * seed * Day) + 12)..^12).Fill(float.NaN);

            var found = Assert.Single(ProposalFinder.Find(log, Day, Monday + (first * Step), Step, TimeZoneInfo.Utc));

            var start = Monday + (from * Step);
            Assert.Equal(
                (EventRepeat.Weekly, start.DayOfWeek, TimeOnly.FromDateTime(start.UtcDateTime), PeakSteps * Step),
                (found.Rule.Repeat, found.Rule.Weekday, found.Rule.Time, found.Length));
        }
    }
}
