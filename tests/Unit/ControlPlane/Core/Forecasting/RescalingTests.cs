using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

public sealed class RescalingTests
{
    [Theory]
    [InlineData(0.2, 3)]
    [InlineData(1.5, 12, Traits = ["Tier", "Slow"])]
    [InlineData(3.7, 72, Traits = ["Tier", "Slow"])]
    [InlineData(0.3, 300, Traits = ["Tier", "Slow"])]
    [InlineData(1.3, 700, Traits = ["Tier", "Slow"])]
    [InlineData(3, 1000, Traits = ["Tier", "Slow"])]
    [InlineData(0.7, 2000, Traits = ["Tier", "Slow"])]
    public void Models_that_learned_measured_load_after_a_mispriced_import_forecast_like_retrained_ones(double factor, int measured)
    {
        var (history, now) = (SmoothDays.Of(10), SmoothDays.End);
        var import = Array.ConvertAll(history[..^measured], column => Array.ConvertAll(column, load => (float)(load / factor)));
        var mispriced = SmoothDays.Train(import, now.AddMinutes(-5 * measured));
        mispriced.Advance(history[^measured..], default);
        var rescaled = FleetForecaster.Take(history, now, new StreamOptions(), default);

        rescaled.Rescale(mispriced, isCut: false, () => false, default);

        Assert.Equal(0, rescaled.Waiting);
        var errors = Bounds(rescaled).Zip(Bounds(SmoothDays.Train(history, now)), (ours, right) => Math.Abs((ours / right) - 1));
        Assert.InRange(errors.Average(), 0, 0.04);
    }

    [Fact]
    public void A_history_whose_last_day_was_replaced_is_retrained()
    {
        var history = SmoothDays.Of(4);
        float[][] replaced = [.. history[..^288], .. history[^288..].Select(column => Array.ConvertAll(column, load => load / 10))];
        var fleet = FleetForecaster.Take(replaced, SmoothDays.End, new StreamOptions(), default);

        fleet.Rescale(SmoothDays.Train(history, SmoothDays.End), isCut: false, () => false, default);

        Assert.Equal(4, fleet.Waiting);
    }

    [Fact]
    public void Segments_that_are_not_reached_in_time_wait_for_training()
    {
        var (history, asked) = (SmoothDays.Of(1), 0);
        var fleet = FleetForecaster.Take(history, SmoothDays.End, new StreamOptions(), default);

        fleet.Rescale(SmoothDays.Train(history, SmoothDays.End), isCut: false, () => Interlocked.Increment(ref asked) > 1, default);

        Assert.Equal(3, fleet.Waiting);
    }

    private static IEnumerable<float> Bounds(FleetForecaster fleet) => SmoothDays.Forecast(fleet).Q95.SelectMany(column => column);
}
