using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Scaling;

/// <summary>A resize that can be carried out, and what it is expected to do.</summary>
internal sealed record ResizeTrial(PlanResize Resize, PlanFindings Findings);

/// <summary>Finds out what one way to resize can do. One caller at a time, and no resize may be running.</summary>
internal interface IResizeTrials
{
    /// <summary>What cannot be compared between new servers and the members; null if there is nothing.</summary>
    string? Caveat { get; }

    /// <summary>Adds the facts that depend on the way.</summary>
    Task<ResizeSituation> CompleteAsync(ResizeSituation situation, CancellationToken cancellation);

    /// <summary>Returns either the trial, or why the resize cannot be carried out.</summary>
    Task<(ResizeTrial? Trial, string? Obstacle)> RunAsync(ResizeSituation situation, SizeChange change, CancellationToken cancellation);
}
