namespace ShardConsole.NodeAgent.Platform.Probes;

/// <summary>Every path of a node that only a size, a count or an age triggers. The soaks count them, and fail if one never ran.</summary>
internal enum RarePath
{
    /// <summary>A shard's log has outgrown its data, and a checkpoint round begins.</summary>
    Checkpoint,

    /// <summary>A snapshot, or the removal of the replica, ends a running round.</summary>
    CheckpointAbandoned,

    /// <summary>A round waits because a snapshot is being installed.</summary>
    CheckpointDuringInstall,
    MetaCheckpoint,
    MetaCheckpointDuringInstall,
    LogCompacted,

    /// <summary>A follower needs entries that are only on disk.</summary>
    LogReadBack,

    /// <summary>The entries of one append take several rows.</summary>
    LogRowSplit,
    FreeLogDeleted,

    /// <summary>The chunks of replaced checkpoints are deleted.</summary>
    GarbageDeleted,
    WalCheckpoint,
    SnapshotInstalled,
    MetaSnapshotInstalled,

    /// <summary>A transfer stalls, is refused or loses its leader.</summary>
    SnapshotInterrupted,
    SnapshotPiecesRepeated,

    /// <summary>The node already sends as many snapshots as it may.</summary>
    SnapshotDeferred,
    SnapshotDuringInstall,

    /// <summary>The replica's log already has what a received snapshot holds.</summary>
    SnapshotIgnored,
    BucketSplit,
    TableCompacted,
    ArenaTrimmed,
    Eviction,

    /// <summary>The 32-bit clock of LRU and LFU wraps, which takes six years.</summary>
    UsageClockWrapped,

    /// <summary>A 32-bit bin of a segment's latency histogram wraps, which takes half a day at 100,000 requests a second.</summary>
    LatencyBinWrapped,
    ExpirySweep,

    /// <summary>Keys expire faster than the sweep deletes them, so it speeds up.</summary>
    ExpiryBacklog,

    /// <summary>A migration's target is so far behind that the copy starts again.</summary>
    EffectLogOverflow,
    RollbackWindowEnded,

    /// <summary>The meta group drops its oldest ended migration.</summary>
    MigrationForgotten,

    /// <summary>The meta group drops its oldest answer to a repeatable request.</summary>
    RequestForgotten,

    /// <summary>A segment drops its oldest change of owner.</summary>
    OwnerForgotten,
    ConsistencyCheck,
    Repair,
}
