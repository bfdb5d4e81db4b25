using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

/// <summary>What the planner expects of a series.</summary>
/// <param name="Score">The highest load score during the peak, over its true height; NaN if none is due.</param>
/// <param name="Mean">The highest load that is planned for in the next two hours, without the margin, over the base.</param>
internal sealed record IrregularOutcome(IrregularSeries Series, double Score, double Mean)
{
    /// <summary>The mean distance of the load score from the load in the next twelve hours.</summary>
    public double Error { get; init; }

    public bool IsMissed => Score < 0.85;

    public bool IsInvented => (Series.Peak is null ? Mean : Score) >= 1.5;

    /// <summary>Scores a series as the only segment of a cluster, without a control plane.</summary>
    public static IrregularOutcome Of(IrregularSeries series, StreamOptions options)
    {
        var input = new ForecastInput(LoadMetric.Cpu, series.Now, [series.History], []);
        var forecast = FleetForecaster.Fit(input, options, CancellationToken.None).Forecast(CancellationToken.None)[0];
        var (mostVague, deviations) = (new ScoringOptions().MostVague, ForecastPath.NormalScores[^2]);
        double[] scores =
        [
            .. forecast.Path.Select((load, k) => load + (deviations * Math.Min(forecast.Sd[Math.Min(k, 11 + (k / 12))], mostVague * load))),
        ];
        var score = series.Peak is { } peak ? scores[peak].Max() : double.NaN;
        return new IrregularOutcome(
            series, score / (series.Level * IrregularSeries.Height), forecast.Path[..24].Max() / (series.Level * IrregularSeries.Base))
        {
            Error = series.Ahead.Zip(scores, (load, scored) => Math.Abs(load - scored)).Average(),
        };
    }
}
