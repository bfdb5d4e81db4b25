using ShardConsole.ControlPlane.Core.Forecasting.Models;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

public sealed class ArmaFitTests
{
    private const int Day = 288;

    [Theory]
    [InlineData(0.7, 0, 0, 0)]
    [InlineData(0.5, -0.4, 0, 0)]
    [InlineData(0, 0, 0.6, 0)]
    [InlineData(0.6, 0, 0, 0.7)]
    [InlineData(0, 0, 0, 0.7)]
    public void The_chosen_order_predicts_as_well_as_the_true_process(double lag1, double lag2, double lag4, double lastNoise)
    {
        var (fit, memory, random) = (new ArmaFit(), new float[ArmaFit.Size], new Random(1));
        var values = new List<double> { 0, 0, 0, 0 };
        double noise = 0, errors = 0, noises = 0;
        for (var i = 0; i < 20 * Day; i++)
        {
            var expected = (lag1 * values[^1]) + (lag2 * values[^2]) + (lag4 * values[^4]) + (lastNoise * noise);
            noise = random.NextDouble() - 0.5;
            values.Add(expected + noise);
            var error = fit.Learn(memory, values[^1], known: true, Day);
            (errors, noises) = i < 10 * Day ? (0, 0) : (errors + (error * error), noises + (noise * noise));
            if (i % 72 == 71)
            {
                fit.Solve(memory, Day);
            }
        }

        Assert.InRange(errors / noises, 0.99, 1.01);
    }

    [Fact]
    public void An_explosive_order_is_rejected()
    {
        var (fit, memory, random, value) = (new ArmaFit(), new float[ArmaFit.Size], new Random(1), 10.0);
        for (var i = 0; i < 200; i++)
        {
            fit.Learn(memory, value = (1.01 * value) + (0.1 * (random.NextDouble() - 0.5)), known: true, Day);
            if (i % 12 == 11)
            {
                fit.Solve(memory, Day);
            }
        }

        var forecast = new double[1];
        ArmaFit.Forecast(memory, [100], isCumulative: false, forecast);
        Assert.InRange(forecast[0], -0.99 * value, 0.99 * value);
    }
}
