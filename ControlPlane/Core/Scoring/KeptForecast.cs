using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>A forecast from before a restart, of which only the frame is kept: it serves until the next one is there.</summary>
internal static class KeptForecast
{
    /// <summary>Errors are as wide as the frame's bands. How much of them segments share is not kept: half of each one's spread is taken to be of all.</summary>
    public static ForecastResult Of(ForecastFrame frame)
    {
        float[][] Spread(double part) => [.. frame.Q90.Select((high, k) => high.Select((v, s) => (float)(part * (v - frame.Q10[k][s]) / (2 * LoadSum.Quantile90))).ToArray())];
        return new ForecastResult(
            frame, new ForecastRisk(Spread(1), [Spread(0.5)]), new ForecastSkill(double.NaN, double.NaN),
            [.. Enumerable.Repeat(float.NaN, frame.Mean[0].Length)], 0);
    }
}
