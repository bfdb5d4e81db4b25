namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;

/// <summary>What was seen of a job from close up, around its handover. Persisted as JSON: add fields, never rename one.</summary>
internal sealed record JobReport
{
    /// <summary>The last count while the source owned the slots.</summary>
    public KeyCount? Source { get; init; }

    /// <summary>The source's counters once it had given up the slots.</summary>
    public KeyActivity? SourceAfter { get; init; }

    /// <summary>The target's last counters before it owned the slots.</summary>
    public KeyActivity? TargetBefore { get; init; }

    /// <summary>The first count once the target owned the slots.</summary>
    public KeyCount? Target { get; init; }

    /// <summary>For how long the source's writes were held; null if they were not.</summary>
    public double? HeldMs { get; init; }

    /// <summary>The source accepted no write between its count and the handover.</summary>
    public bool WasHeldThroughout { get; init; }

    /// <summary>The job did not hand over within its hold's deadline.</summary>
    public bool OutlastedHold { get; init; }

    /// <summary>The source ran something that needs a hold while it had none, as a predicate of the source.</summary>
    public string? Exposure { get; init; }
}
