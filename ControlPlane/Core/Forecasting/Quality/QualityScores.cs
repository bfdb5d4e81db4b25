namespace ShardConsole.ControlPlane.Core.Forecasting.Quality;

/// <summary>A moment that was forecast and has come. Arrays are by segment; NaN = unknown.</summary>
/// <param name="Yesterday">What came a day before: the yardstick's forecast.</param>
internal sealed record ComparedColumn(float[] Mean, float[] Q10, float[] Q90, float[] Actual, float[] Yesterday);

/// <summary>Forecast accuracy at one lead time.</summary>
/// <param name="Compared">Values compared.</param>
/// <param name="Mase">Mean absolute error relative to that of the previous-day baseline; NaN without data, or if the baseline's error is zero.</param>
/// <param name="Pinball90">Pinball loss of the 90 % quantile, relative to the baseline's mean absolute error.</param>
/// <param name="Coverage">Share of actual values between q10 and q90; nominally 0.8.</param>
internal readonly record struct QualityScores(int Compared, double Mase, double Pinball90, double Coverage)
{
    /// <summary>1 − MASE. Above 0, the forecast beats the baseline.</summary>
    public double Skill => 1 - Mase;

    /// <summary>Scores of each segment, and of the fleet as the sums over all segments.</summary>
    /// <param name="segments">Number of segments.</param>
    public static (QualityScores Fleet, QualityScores[] Segments) Of(IEnumerable<ComparedColumn> columns, int segments)
    {
        var tally = new QualityTally(segments);
        foreach (var column in columns)
        {
            tally.Add(column);
        }

        return (tally.Over(null), tally.Segments);
    }
}
