namespace ShardConsole.ControlPlane.Contracts;

/// <summary>How far the demo's story has come.</summary>
internal enum DemoStage
{
    Preparing,
    PlanWaiting,
    Scheduled,
    Migrating,
    AwaitingSale,
    SaleOpen,
    Measured,
    Ended,
}

/// <summary>The state of the demo's story.</summary>
/// <param name="Plan">The plan that the stage is about, if any.</param>
/// <param name="OpensAt">When the sale opens, in model time.</param>
internal sealed record DemoProgress(DemoStage Stage, string? Plan = null, DateTimeOffset? OpensAt = null);

/// <summary>Registered only with <c>--demo</c>.</summary>
internal interface IDemoProgress
{
    DemoProgress Current { get; }

    /// <summary>Ends the tour. The load goes on.</summary>
    void Finish();
}
