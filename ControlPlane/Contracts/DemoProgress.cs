namespace ShardConsole.ControlPlane.Contracts;

/// <summary>How far the demo's story has come.</summary>
internal enum DemoStage
{
    Preparing,
    PlanWaiting,
    Scheduled,
    Migrating,
    AwaitingPeak,
    AtPeak,
    PeakPassed,
    Comparing,
    SaleAnnounced,
    ScaleOutWaiting,
    ResizeScheduled,
    Resizing,
    ScaledOut,
    ScaleInWaiting,
    Ended,
}

/// <summary>The state of the demo's story.</summary>
/// <param name="Plan">The plan that the stage is about, if any.</param>
/// <param name="PeakAt">The first peak, in model time.</param>
internal sealed record DemoProgress(DemoStage Stage, string? Plan = null, DateTimeOffset? PeakAt = null);

/// <summary>Registered only with <c>--demo</c>.</summary>
internal interface IDemoProgress
{
    DemoProgress Current { get; }
}
