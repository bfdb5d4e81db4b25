using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Quality;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Forecast accuracy at one lead time.</summary>
/// <param name="LeadHours">1 or 24.</param>
/// <param name="ComparedHours">Hours for which a forecast, the actual load and the previous day's load were all available.</param>
/// <param name="Fleet">Aggregated over all segments in scope.</param>
/// <param name="Segments">One per segment of the cluster.</param>
internal sealed record LeadQuality(int LeadHours, double ComparedHours, QualityScores Fleet, IReadOnlyList<QualityScores> Segments);

/// <summary>Quality of the forecasts of a metric.</summary>
/// <param name="From">Model time.</param>
internal sealed record QualityReport(LoadMetric Metric, DateTimeOffset From, DateTimeOffset To, IReadOnlyList<LeadQuality> Leads)
{
    /// <summary>The number of the first segment on this page.</summary>
    public int FirstSegment { get; init; }
}

/// <summary>Compares kept forecasts with the history: as far back as both are kept.</summary>
internal interface IQualityReader
{
    /// <summary>Quality of what was forecast for [from, to), an hour and a day ahead.</summary>
    /// <param name="scope">Segments that are told together; null: all.</param>
    Task<QualityReport> QualityAsync(LoadMetric metric, DateTimeOffset from, DateTimeOffset to, IReadOnlyList<int>? scope, CancellationToken cancellation);
}
