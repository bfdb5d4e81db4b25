using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>Why there is no forecast to plan on.</summary>
internal enum ForecastGap
{
    NotYetMade,

    /// <summary>The last forecast is more than a day old.</summary>
    Expired,

    /// <summary>The last forecast is for another number of segments.</summary>
    OtherSegments,
}

/// <summary>The demand per segment, resource and step, as <see cref="DemandEstimator"/> gives it.</summary>
/// <param name="Field">CPU, with the other resources that some node is running short of.</param>
/// <param name="Gap">Null if it rests on a forecast; otherwise it is the recent measured peak with its trend.</param>
/// <param name="Raised">The shards whose measured demand has raised their forecast.</param>
/// <param name="Trust">Per segment, 0..1: how far its intervals can be relied on.</param>
/// <param name="Resources">The nodes' memory, disk I/O and network.</param>
internal sealed record Outlook(
    LoadField Field, ForecastGap? Gap, IReadOnlyList<ShardId> Raised, float[] Trust, IReadOnlyList<ResourceCourse> Resources)
{
    /// <summary>The shards whose predicted peak has begun, and is measured to be clearly lower.</summary>
    public IReadOnlyList<ShardId> Lowered { get; init; } = [];

    /// <summary>The same without a safety margin, and without peaks that may or may not come; null if this has neither.</summary>
    public Lazy<Outlook>? Likely { get; init; }

    /// <summary>How long measured load that no forecast explains is assumed to last.</summary>
    public TimeSpan MeasuredLasts { get; init; }
}
