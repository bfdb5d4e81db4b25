using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Sharding.Capacity.Core;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Scaling.Core;

/// <summary>All that the decision to resize rests on. Times are model time, and a name or a reason is null where there is none.</summary>
/// <param name="Steps">The demand of the next day; at least one step.</param>
/// <param name="Size">The present size, the minimum and the lead time.</param>
internal sealed record ResizeFacts(
    DateTimeOffset Now, SettingsValues Settings, IReadOnlyList<StepDemand> Steps, SizeRules Size, LoadEvidence Evidence)
{
    public NodeNouns Nouns { get; init; } = NodeNouns.Of(hasPrimaries: true);

    /// <summary>The steps without bursts and assumed demand, from which a scale-out follows; null if they are the same.</summary>
    public IReadOnlyList<StepDemand>? SustainedSteps { get; init; }

    /// <summary>The steps rest on a forecast from at least a day of history.</summary>
    public bool HasForecast { get; init; }

    /// <summary>The share of the load whose forecast has been unreliable, 0..1.</summary>
    public double ForecastDoubt { get; init; }

    /// <summary>Why the cluster accepts no moves from ShardConsole.</summary>
    public string? AdviceOnly { get; init; }

    public string? ProvisionerFault { get; init; }

    /// <summary>The owner that would be called is still moving slots, or has left a slot open.</summary>
    public bool IsOwnerBusy { get; init; }

    /// <summary>A Valkey or Redis primary that is down.</summary>
    public string? DownPrimary { get; init; }

    public string? DownServer { get; init; }

    /// <summary>A server whose memory limit is not known.</summary>
    public string? UnlimitedServer { get; init; }

    public long DataBytes { get; init; }

    public bool IsDraining { get; init; }

    /// <summary>The most primaries that ShardConsole may remove.</summary>
    public int Removable { get; init; }

    /// <summary>Newest first.</summary>
    public IReadOnlyList<EndedResize> Ended { get; init; } = [];

    public FailedResizes? Failures { get; init; }

    public FailedResizes? ScaleInFailures { get; init; }

    /// <summary><see cref="ResizeDecision.Fits"/> of the previous decision.</summary>
    public IReadOnlyList<SizeFit> Fits { get; init; } = [];

    /// <summary>Why the planner's trial of the scale-out failed. It is known only after a first decision, as is the next.</summary>
    public string? FillObstacle { get; init; }

    public string? DrainObstacle { get; init; }
}

/// <summary>A resize whose plan has ended.</summary>
/// <param name="At">When it ended.</param>
/// <param name="IsRefused">A person rejected or stopped it.</param>
/// <param name="WasDue">Its start had come when it ended.</param>
internal sealed record EndedResize(
    string Id, PlanResize Size, PlanState State, DateTimeOffset At, bool HasRun, bool IsRefused, bool WasDue);

/// <summary>The smallest size that was known to carry the load with the margin of a scale-in, at one time.</summary>
internal readonly record struct SizeFit(DateTimeOffset At, int Primaries)
{
    public Surprise? Surprise { get; init; }
}
