using MathNet.Numerics.Distributions;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

/// <summary>A log that holds one request in a thousand gives the peaks of the full log.</summary>
[Trait("Tier", "Slow")]
public sealed class SampledLogTests
{
    private const int Day = 288, Week = 7 * Day, Keys = 40, HotKeys = 8, PeakFrom = 192, PeakSteps = 24;

    /// <param name="quiet">The sampled requests of a key in five minutes.</param>
    /// <param name="peak">The same that a hot key gets on top, for two hours.</param>
    [Theory]
    [InlineData(1, 375, Week)]
    [InlineData(0.1, 40, Week)]
    [InlineData(0.01, 20, Week)]
    [InlineData(5, 30, Week)]
    [InlineData(1, 12, Day)]
    [InlineData(0.05, 8, Day)]
    public void The_next_peak_has_its_full_height(double quiet, double peak, int period)
    {
        var random = new Random((int)peak);
        double Rate(int key, int step) => quiet + (key < HotKeys && step % period is >= PeakFrom and < PeakFrom + PeakSteps ? peak : 0);
        float[][] history =
        [
            .. Enumerable.Range(0, Keys)
                .Select(key => Enumerable.Range(0, 3 * Week).Select(step => (float)Poisson.Sample(random, Rate(key, step))).ToArray()),
        ];
        var monday = new DateTimeOffset(2026, 3, 23, 0, 0, 0, TimeSpan.Zero);

        var fleet = FleetForecaster.Fit(new ForecastInput(LoadMetric.Cpu, monday, history, []), new StreamOptions(), default);
        var path = ForecastEngine.Run(fleet, LoadMetric.Cpu, [], default).Path;

        Assert.InRange(path.Skip(PeakFrom).Take(PeakSteps).Average(loads => loads[..HotKeys].Average()) / (quiet + peak), 0.8, 1.25);
        Assert.InRange(path.Max(loads => loads[HotKeys..].Average()), 0, (2.5 * quiet) + (0.01 * peak));
    }
}
