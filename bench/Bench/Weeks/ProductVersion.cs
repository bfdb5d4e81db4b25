using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.Bench.Weeks;

/// <summary>What differs in the commit that bench/score-commit builds this benchmark on.</summary>
internal static class ProductVersion
{
#if EARLIER_COMMIT
    public static IReadOnlyList<float[]> MeanPathOf(ForecastResult forecast) => forecast.Path;

    public static ForecastResult WithMeanPath(ForecastResult forecast, float[][] path) => forecast;

    public static ForecastResult After(ForecastResult? previous, ForecastResult next) => next;

    public static ScoreBoard Shown(ScoreBoard board) => board;

    public static DateTimeOffset? RiskAt(NodeScore score) => null;
#else
    public static IReadOnlyList<float[]> MeanPathOf(ForecastResult forecast) => forecast.MeanPath;

    public static ForecastResult WithMeanPath(ForecastResult forecast, float[][] path) => forecast with { MeanPath = path };

    public static ForecastResult After(ForecastResult? previous, ForecastResult next) => ForecastRevisions.After(previous, next);

    /// <summary>The scores that the console shows.</summary>
    public static ScoreBoard Shown(ScoreBoard board) => board.Likely();

    public static DateTimeOffset? RiskAt(NodeScore score) => score.RiskAt;
#endif
}
