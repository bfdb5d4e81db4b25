using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>What one kind of operation contributes to a segment's load.</summary>
/// <param name="PerSecond">Current operations per second (KiB for bytes, visited keys for scans).</param>
/// <param name="PriceMicros">CPU microseconds per operation.</param>
/// <param name="Millicores">The resulting load: rate × cost.</param>
internal sealed record ScorePart(double PerSecond, double PriceMicros, double Millicores);

/// <summary>The components of a segment's load score.</summary>
/// <param name="MeasuredMillicores">Current CPU, in millicores; NaN if unknown.</param>
/// <param name="CostFactor">The cost of its operations relative to the node's average.</param>
/// <param name="UnexplainedMillicores">Measured load that the components do not explain.</param>
/// <param name="PeakMillicores">The score: 90th percentile at the peak of the horizon; NaN without one.</param>
/// <param name="PeakMeanMillicores">Mean forecast at that step.</param>
/// <param name="PeakOperations">Peak of the mean forecast of operations per second, within the horizon; NaN without a forecast.</param>
/// <param name="PeakBytes">Peak forecast client traffic in both directions, in bytes per second.</param>
/// <param name="PeakDiskBytes">Peak disk I/O on each replica's node, in bytes per second, at the current write amplification; NaN without a forecast.</param>
/// <param name="PeakNetworkBytes">Peak network traffic of the leader with clients and followers, in bytes per second.</param>
/// <param name="Surprised">Whether its shard's measured load exceeds the forecast, and has raised the score.</param>
/// <param name="Reactive">Whether the score uses the recent measured peak and its trend instead of a forecast.</param>
/// <param name="ReactiveReason">Why the score is reactive; otherwise null.</param>
internal sealed record ScoreBreakdown(
    SegmentId Segment, ScorePart Reads, ScorePart Writes, ScorePart Kib, ScorePart Scans, double MeasuredMillicores, double CostFactor, double UnexplainedMillicores,
    double PeakMillicores, double PeakMeanMillicores, DateTimeOffset? PeakAt, double Confidence, double PeakOperations, double PeakBytes, double PeakDiskBytes, double PeakNetworkBytes, bool Surprised, bool Reactive, string? ReactiveReason)
{
    /// <summary>Whether its shard's predicted peak has begun, and was lowered to the measured height.</summary>
    public bool Lowered { get; init; }
}

/// <summary>Explains load scores.</summary>
internal interface IScoreQueries
{
    /// <summary>What a segment's score is made of; null before the cluster was measured, or where there is no such segment.</summary>
    ScoreBreakdown? Breakdown(SegmentId segment);
}
