using ShardConsole.ControlPlane.Core.Forecasting.Quality;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>
/// Collects the segments' forecasts as [step][segment], so that each can be dropped as soon as it is made. Different segments may be
/// set concurrently.
/// </summary>
internal sealed class ForecastColumns(int segments)
{
    public float[][] Mean { get; } = Grid<float>(ForecastSteps.Count, segments);

    public float[][] Sd { get; } = Grid<float>(ForecastSteps.Count, segments);

    /// <summary>Per level of <see cref="ForecastPath.Levels"/>.</summary>
    public float[][][] Quantiles { get; } = Array.ConvertAll(ForecastPath.Levels, _ => Grid<float>(ForecastSteps.Count, segments));

    public float[][] Path { get; } = Grid<float>(ForecastSteps.BucketsPerDay, segments);

    public float[][] MeanPath { get; } = Grid<float>(ForecastSteps.BucketsPerDay, segments);

    /// <summary>[group][segment], see <see cref="SegmentForecast.Errors"/>.</summary>
    public float[]?[][] Errors { get; } = Grid<float[]?>(SegmentForecast.Groups, segments);

    /// <summary>[horizon][segment], see <see cref="SegmentForecast.Judged"/>.</summary>
    public JudgedErrors[][] Judged { get; } = Grid<JudgedErrors>(2, segments);

    public string[] Models { get; } = new string[segments];

    public float[] Coverage { get; } = new float[segments];

    public float[] Usual { get; } = new float[segments];

    public void Set(int segment, SegmentForecast forecast)
    {
        (Models[segment], Coverage[segment], Usual[segment]) = (forecast.Model, forecast.Coverage, forecast.Usual);
        Scatter(forecast.Path, Path, segment);
        Scatter(forecast.MeanPath, MeanPath, segment);
        Scatter(forecast.Errors, Errors, segment);
        Scatter(forecast.Judged, Judged, segment);
        for (var step = 0; step < ForecastSteps.Count; step++)
        {
            (Mean[step][segment], Sd[step][segment]) = ((float)forecast.Mean[step], (float)forecast.Sd[step]);
            for (var q = 0; q < Quantiles.Length; q++)
            {
                Quantiles[q][step][segment] = (float)forecast.Quantiles[q][step];
            }
        }
    }

    private static T[][] Grid<T>(int columns, int segments) => [.. Enumerable.Range(0, columns).Select(_ => new T[segments])];

    private static void Scatter<T>(T[] values, T[][] columns, int segment)
    {
        for (var k = 0; k < values.Length; k++)
        {
            columns[k][segment] = values[k];
        }
    }
}
