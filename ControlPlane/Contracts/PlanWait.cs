namespace ShardConsole.ControlPlane.Contracts;

/// <summary>What a plan is waiting for.</summary>
/// <remarks>Persisted by number, append-only.</remarks>
internal enum PlanWaitKind
{
    Approval,
    StartTime,
    AdviceOnly,
    RebalancingPaused,
    FreezeWindow,
    MaintenanceWindow,
    NodeDown,
    ClientLatency,
    ClusterUnreachable,
    Refused,
    ConcurrencyLimit,
    RollbackWindow,
    LeaderTransfer,
    MigrationPaused,
    MigrationQueued,
    MigrationBlocked,
    RetryDelay,
    ReplicaChange,
    ResizeStep,
    NotMeasured,
    TargetBusy,
    ClientTrouble,
}

/// <summary>Why a plan is not making progress.</summary>
/// <param name="Detail">The same for people. Scripts decide on the kind.</param>
internal sealed record PlanWait(PlanWaitKind Kind, string Detail)
{
    /// <summary>For the kind Refused, the cluster's error code, such as "over-comfort"; otherwise null.</summary>
    public string? Refusal { get; init; }

    /// <summary>When the wait ends, in model time; null if that is unknown.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>The moves that began before a freeze, a closed window or a lapsed approval, and may still finish.</summary>
    public int MovesInFlight { get; init; }

    /// <summary>The gate decides this kind anew at every moment, so a stored one may be outdated.</summary>
    internal bool IsOfGate => Kind is PlanWaitKind.Approval or PlanWaitKind.AdviceOnly or PlanWaitKind.RebalancingPaused
        or PlanWaitKind.FreezeWindow or PlanWaitKind.MaintenanceWindow or PlanWaitKind.ClientTrouble;

    /// <summary>An obstacle, as opposed to an ordinary step of a plan.</summary>
    internal bool IsHold => Kind is PlanWaitKind.AdviceOnly or PlanWaitKind.RebalancingPaused or PlanWaitKind.FreezeWindow
        or PlanWaitKind.MaintenanceWindow or PlanWaitKind.NodeDown or PlanWaitKind.ClientLatency or PlanWaitKind.ClusterUnreachable
        or PlanWaitKind.Refused or PlanWaitKind.MigrationPaused or PlanWaitKind.MigrationBlocked or PlanWaitKind.ClientTrouble;

    internal PlanWait WithInFlight(int moves) => moves == 0 ? this
        : this with { Detail = $"{Detail.TrimEnd('.')}; {Show.Of(moves, "move")} in flight may finish", MovesInFlight = moves };

    public static PlanWait ForStart(string subject, DateTimeOffset at) =>
        new(PlanWaitKind.StartTime, $"{subject} starts at {at:u}") { Until = at };
}
