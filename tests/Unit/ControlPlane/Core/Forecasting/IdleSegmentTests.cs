using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

/// <summary>Most segments of a real log are idle for days. When one wakes up, its forecast stays on the scale of its load.</summary>
public sealed class IdleSegmentTests
{
    private const int Days = 4;

    private static readonly CancellationToken None = CancellationToken.None;

    [Theory]
    [InlineData(3)]
    [InlineData(9)]
    [InlineData(18)]
    [InlineData(36)]
    public void A_segment_that_wakes_up_is_not_forecast_at_many_times_its_load(int buckets)
    {
        var forecast = Wake([new float[Days * Histories.Day]], [.. Awake(buckets).Select(load => new[] { load })]);

        Assert.All(forecast.Risk.Sd, step => Assert.InRange(step[0], 0, 2));
        Assert.All(forecast.Frame.Mean, step => Assert.InRange(step[0], 0, 4));
    }

    [Fact]
    public void A_small_segment_that_wakes_up_leaves_the_error_of_the_sum_as_it_was()
    {
        var busy = Histories.Of((Days * Histories.Day) + 18, _ => 50, noise: 0.2);
        double HourAhead(IEnumerable<float> small)
        {
            float[][] past = [busy[..^18], new float[Days * Histories.Day]];
            var sd = Wake(past, [.. small.Select((load, t) => new[] { busy[^(18 - t)], load })]).Risk.Sd[ForecastSteps.Fine - 1];
            return Math.Sqrt(sd.Sum(v => v * v));
        }

        Assert.InRange(HourAhead(Awake(18)) / HourAhead(new float[18]), 1, 1.1);
    }

    // The first bucket catches only the start of the load.
    private static IEnumerable<float> Awake(int buckets) => Enumerable.Repeat(1f, buckets - 1).Prepend(0.05f);

    private static ForecastResult Wake(float[][] history, float[][] columns)
    {
        var fleet = FleetForecaster.Fit(new ForecastInput(LoadMetric.Cpu, Histories.Now, history, []), new StreamOptions(), None);
        fleet.Advance(columns, None);
        return ForecastEngine.Run(fleet, LoadMetric.Cpu, [], None);
    }
}
