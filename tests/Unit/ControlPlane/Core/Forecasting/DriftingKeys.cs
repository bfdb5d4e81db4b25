using MathNet.Numerics.Distributions;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

/// <summary>A steady cache with Zipf-distributed keys, each of which passes to another segment every half hour.</summary>
internal static class DriftingKeys
{
    public const double Total = 200;
    private const int Segments = 96, Keys = 300, HotSteps = 6;

    public static float[][] History(double days, int seed)
    {
        var (random, steps) = (new Random(seed), (int)(days * ForecastSteps.BucketsPerDay));
        double[] weights = [.. Enumerable.Range(1, Keys).Select(rank => Math.Pow(rank, -1.1))];
        float[][] history = [.. Enumerable.Range(0, Segments).Select(_ => new float[steps])];
        foreach (var (key, weight) in weights.Index())
        {
            var (segment, rate) = (random.Next(Segments), Total * weight / weights.Sum());
            for (var step = 0; step < steps; step++)
            {
                segment = (step + key) % HotSteps == 0 ? random.Next(Segments) : segment;
                history[segment][step] += Poisson.Sample(random, rate);
            }
        }

        return history;
    }

    /// <summary>The load to plan for, by five minutes and segment.</summary>
    public static IReadOnlyList<float[]> Planned(float[][] history, StreamOptions options)
    {
        var input = new ForecastInput(LoadMetric.Cpu, new DateTimeOffset(2026, 3, 5, 14, 0, 0, TimeSpan.Zero), history, []);
        return ForecastEngine.Run(FleetForecaster.Fit(input, options, default), LoadMetric.Cpu, [], default).Path;
    }
}
