namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>The situation in which a plan was approved. Persisted as JSON: add fields, never rename one.</summary>
internal sealed record ApprovalTerms
{
    /// <summary>ShardConsole could not move slots at the time. Null in approvals of version 0.5 and older.</summary>
    public bool? IsAdvice { get; init; }

    /// <summary>The plan was scheduled for a maintenance window. Null if a time zone was missing, and in version 0.5 and older.</summary>
    public bool? IsForWindow { get; init; }

    /// <summary>The person who approved it alone; null if two people did, or a policy.</summary>
    public string? SoleApprover { get; init; }

    /// <summary>When the windows first allowed a scheduled plan to start. Recorded only if it then had to wait.</summary>
    public DateTimeOffset? OpenedAt { get; init; }

    /// <summary>Null if a person approved it.</summary>
    public PolicyTerms? Policy { get; init; }
}

/// <summary>The figures that a policy accepted. Those of the plan follow the forecast, or describe only the part that was due.</summary>
/// <param name="SpentBytes">What the policy had approved in the 24 hours before.</param>
internal sealed record PolicyTerms(string Name, double Confidence, double GainMinutes, long SpentBytes);
