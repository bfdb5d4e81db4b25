using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

public sealed class HourBandTests
{
    [Fact]
    public void Hours_that_err_by_a_third_have_a_band_a_third_as_wide()
    {
        float[] buckets = [.. Enumerable.Range(-90, 181).Select(e => (float)e)];

        var band = HourBand.Of(buckets, Array.ConvertAll(buckets, e => e / 3));

        Assert.Equal(1 / 3.0, band.Calm, 0.001);
        Assert.Equal(0, band.Shifts[ForecastPath.Median], 1.0);
        Assert.InRange(band.Shifts[0], 52, 56);
        Assert.InRange(band.Shifts[^1], -56, -52);
    }

    [Fact]
    public void Of_a_few_errors_nothing_follows()
    {
        float[] buckets = [.. Enumerable.Range(0, 168).Select(k => k < 20 ? k : float.NaN)];

        var band = HourBand.Of(buckets, new float[168]);

        Assert.Equal((0, 1.0), (band.Shifts.Length, band.Calm));
    }

    [Fact]
    public void What_goes_up_and_down_within_an_hour_widens_the_next_quarter_of_an_hour_and_not_an_hour_of_the_afternoon()
    {
        // Every second bucket twice the other: each is hard to tell, their mean is not.
        var random = new Random(5);
        float[] history = [.. Enumerable.Range(0, 14 * Histories.Day).Select(_ => random.Next(2) == 0 ? 100f : 200f)];

        var frame = Histories.Forecast(history).Frame;

        Assert.InRange(frame.Q90[2][0] - frame.Q10[2][0], 80, 130);
        Assert.InRange(frame.Q90[20][0] - frame.Q10[20][0], 15, 90);
    }
}
