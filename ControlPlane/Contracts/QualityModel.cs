using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Quality;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Forecasts of one lead against what came.</summary>
/// <param name="LeadHours">1 or 24.</param>
/// <param name="ComparedHours">Time for which there was a forecast, what came, and the same time a day before.</param>
/// <param name="Fleet">All segments together, or those of the scope that was asked for.</param>
/// <param name="Segments">One per segment of the cluster.</param>
internal sealed record LeadQuality(int LeadHours, double ComparedHours, QualityScores Fleet, IReadOnlyList<QualityScores> Segments);

/// <summary>Quality of the forecasts of a metric.</summary>
/// <param name="From">Model time.</param>
internal sealed record QualityReport(LoadMetric Metric, DateTimeOffset From, DateTimeOffset To, IReadOnlyList<LeadQuality> Leads)
{
    /// <summary>The segment that the first of each lead's segments is; above 0 on later pages.</summary>
    public int FirstSegment { get; init; }
}

/// <summary>Compares kept forecasts with the history: as far back as both are kept.</summary>
internal interface IQualityReader
{
    /// <summary>Quality of what was forecast for [from, to), an hour and a day ahead.</summary>
    /// <param name="scope">Segments that are told together; null: all.</param>
    Task<QualityReport> QualityAsync(LoadMetric metric, DateTimeOffset from, DateTimeOffset to, IReadOnlyList<int>? scope, CancellationToken cancellation);
}
