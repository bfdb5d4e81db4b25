using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

/// <summary>The forecast has the peaks that the history supports, and no others. The quiet load is 10 millicores.</summary>
public sealed class PeakSupportTests
{
    private const int Day = 288;

    [Theory]
    [InlineData(4, Day)]
    [InlineData(15, 7 * Day)]
    public void A_recurring_peak_of_ten_minutes_keeps_its_height(int days, int period) =>
        Assert.InRange(Highest(days * Day, bucket => IsPeak(bucket, period) ? 50 : 10), 45, 60);

    [Fact]
    public void The_peak_of_the_last_five_days_is_not_predicted_for_the_weekend() =>
        Assert.InRange(Highest(14 * Day, bucket => IsPeak(bucket, Day) && (bucket + (14 * Day)) / Day % 7 >= 2 ? 50 : 10), 9, 40);

    [Fact]
    public void The_peak_of_a_tenant_that_has_left_is_not_restored() =>
        Assert.InRange(Highest(4 * Day, bucket => bucket >= -72 ? 0.1 : IsPeak(bucket, Day) ? 50 : 10), 0, 40);

    [Fact]
    public void Five_values_after_the_start_of_the_traffic_support_no_peak() =>
        Assert.InRange(Highest(5, bucket => bucket == -5 ? 2 : 10), 9, 13);

    // Five hours from now, and at whole periods before.
    private static bool IsPeak(int bucket, int period) => (((bucket - 60) % period) + period) % period < 2;

    /// <param name="load">By five-minute bucket; the newest is -1.</param>
    /// <returns>The highest five-minute mean or hourly 90th percentile of the next day.</returns>
    private static double Highest(int buckets, Func<int, double> load)
    {
        var random = new Random(1);
        float[] history = [.. Enumerable.Range(-buckets, buckets).Select(b => (float)(load(b) * (0.93 + (0.14 * random.NextDouble()))))];
        var input = new ForecastInput(LoadMetric.Cpu, new DateTimeOffset(2026, 3, 7, 0, 0, 0, TimeSpan.Zero), [history], []);
        var result = ForecastEngine.Run(FleetForecaster.Fit(input, new StreamOptions(), default), LoadMetric.Cpu, [], default);
        return result.Path.Concat(result.Frame.Q90).Max(column => column[0]);
    }
}
