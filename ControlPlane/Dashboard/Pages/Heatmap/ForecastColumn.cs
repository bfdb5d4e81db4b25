using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>One step of the forecast with its 80 % interval, by segment.</summary>
internal sealed record ForecastColumn(DateTimeOffset Start, TimeSpan Span, float[] Values, float[] Low, float[] High)
{
    public static IEnumerable<ForecastColumn> Of(ForecastFrame frame) =>
        frame.Starts.Select((start, k) => new ForecastColumn(start, frame.Spans[k], frame.Q50[k], frame.Q10[k], frame.Q90[k]));

    /// <summary>An hour has its busiest five minutes, so the cells add up to the predicted peaks.</summary>
    public static IEnumerable<ForecastColumn> Of(LoadField likely) => likely.Starts.Select((start, step) =>
    {
        float At(int segment, double deviations)
        {
            var variance = likely.OwnVariances(LoadRole.Lead, segment)[step];
            foreach (var loading in likely.Loadings(LoadRole.Lead, segment).Slice(step * likely.FactorCount, likely.FactorCount))
            {
                variance += loading * loading;
            }

            return (float)Math.Max(0, likely.Means(LoadRole.Lead, segment)[step] + (deviations * Math.Sqrt(variance)));
        }

        float[] Column(double deviations) => [.. Enumerable.Range(0, likely.SegmentCount).Select(segment => At(segment, deviations))];
        return new ForecastColumn(start, likely.Spans[step], Column(0), Column(-LoadSum.Quantile90), Column(LoadSum.Quantile90));
    });
}
