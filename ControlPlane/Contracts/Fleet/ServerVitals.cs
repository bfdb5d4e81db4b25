namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>The counters of a server that show a loss of data, a leak or a full sync.</summary>
/// <param name="At">The poll, in real time.</param>
/// <param name="ExpiringKeys">The keys with a TTL.</param>
internal sealed record ServerVitals(DateTimeOffset At, long Keys, long ExpiringKeys)
{
    public long EvictedKeys { get; init; }

    /// <summary>The full syncs that it has served since its start.</summary>
    public long FullSyncs { get; init; }

    /// <summary>The calls of FLUSHALL, FLUSHDB and CLUSTER FLUSHSLOT since its start.</summary>
    public long Flushes { get; init; }

    /// <summary>It has no AOF, and has loaded no key from a file or from a primary.</summary>
    public bool StartedEmpty { get; init; }

    /// <summary>It has a maxmemory, and may evict only keys with a TTL.</summary>
    public bool EvictsOnlyExpiring { get; init; }

    /// <summary>It stores each write before the reply. Its keys are those of several shards, so they compare only with its own.</summary>
    public bool IsDurable { get; init; }

    /// <summary>The keys that have expired since its start, or were found expired when it loaded.</summary>
    public long ExpiredKeys { get; init; }

    /// <summary>Null if the limit is unknown, as is the next.</summary>
    public LimitUse? Connections { get; init; }

    public LimitUse? DiskBytes { get; init; }

    /// <summary>Hashes that may vanish with their last field. Some may have a TTL too.</summary>
    public long KeysWithExpiringFields { get; init; }

    public long PermanentKeys => Math.Max(0, Keys - ExpiringKeys - KeysWithExpiringFields);
}

internal sealed record LimitUse(long Used, long Limit);
