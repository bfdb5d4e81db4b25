namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>Why a fleet refused a request. The name in kebab case is the code in REST and in the audit log: never rename one.</summary>
internal enum FleetRefusal
{
    /// <summary>A reason that this version does not know.</summary>
    Refused,

    /// <summary>The cluster could not be reached.</summary>
    Unavailable,

    /// <summary>The request may or may not have been executed. Repeat it to find out.</summary>
    Unknown,

    /// <summary>The fleet cannot do this at all.</summary>
    Unsupported,

    /// <summary>A member runs a version that does not know the request.</summary>
    Version,

    /// <summary>The request is malformed.</summary>
    Invalid,

    /// <summary>All migrations are halted.</summary>
    Halted,

    /// <summary>A queue or count is at its limit.</summary>
    Limit,

    /// <summary>The target is a new shard that does not have all its replicas yet.</summary>
    NotBorn,

    /// <summary>Another replica change of the shard is in progress.</summary>
    ReplicasUnderWay,

    /// <summary>The move would take the target's leader out of its comfort zone.</summary>
    OverComfort,

    /// <summary>The target has no majority of live replicas.</summary>
    DeadNode,

    /// <summary>The source does not own the segment.</summary>
    NotOwner,

    /// <summary>Source and target are the same shard.</summary>
    SameShard,

    /// <summary>Another migration of the segment has not ended.</summary>
    SegmentUnderWay,

    /// <summary>The target shard is being removed with its node.</summary>
    Retiring,

    /// <summary>The node is being drained.</summary>
    Draining,

    /// <summary>The change has passed the point where it can be paused or cancelled.</summary>
    TooLate,

    /// <summary>The migration is not in its rollback window.</summary>
    NotRetained,

    /// <summary>The request names a leader or replica set that has since changed.</summary>
    Stale,

    /// <summary>The requested replica set is impossible.</summary>
    Replicas,

    /// <summary>The member still holds replicas.</summary>
    NotEmpty,

    NotMember,
    NoOrphan,
    UnknownShard,
    UnknownMigration,
    UnknownChange,

    /// <summary>A freeze window is open.</summary>
    Freeze,

    /// <summary>An operator's constraint forbids the move.</summary>
    Constraint,
}
