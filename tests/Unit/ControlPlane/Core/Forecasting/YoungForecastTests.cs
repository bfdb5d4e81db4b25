using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

public sealed class YoungForecastTests
{
    private const int Day = 288;

    [Fact]
    public void A_burst_that_has_ended_on_the_first_day_is_not_forecast_again()
    {
        foreach (var seed in Enumerable.Range(0, 60))
        {
            var random = new Random(seed);
            var (before, burst, after) = (random.Next(8, 60), random.Next(1, 8), random.Next(1, 5));
            var state = new SeriesState(Cadence.Of(300, Day));
            var (core, path) = (new StreamCore(new StreamOptions()), new ForecastPath(Day));
            foreach (var step in Enumerable.Range(-before, before + burst + after))
            {
                core.Append(state, (step >= 0 && step < burst ? 500 : 50) * (0.9f + (0.2f * random.NextSingle())));
            }

            core.ForecastSegment(state, path);

            Assert.True(path.Mean.Max() < 100, $"Seed {seed} forecasts {path.Mean.Max()} after a burst from 50 to 500.");
        }
    }
}
