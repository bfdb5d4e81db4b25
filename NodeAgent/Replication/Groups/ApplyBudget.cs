namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// Limits the time that one round of the raft loop spends applying entries. A bulk load commits seconds of work at once, and
/// heartbeats that waited for all of it would cost leaders their terms. Pure.
/// </summary>
internal sealed class ApplyBudget
{
    /// <summary>Bytes of entries that are applied without a look at the budget.</summary>
    public const long ChunkBytes = 64 << 10;

    public const long RoundMicros = 50_000;

    /// <summary>Twice what a leader may have in flight. A follower with more catches up first, which slows its leader's appends.</summary>
    public const long MaxBacklogBytes = 128 << 20;

    private long spentMicros;

    /// <summary>Whether this round has left entries for the next one.</summary>
    public bool HasDeferred { get; private set; }

    public void BeginRound() => (spentMicros, HasDeferred) = (0, false);

    public void Spend(long micros) => spentMicros += micros;

    /// <summary>Whether a group leaves the rest of its committed entries for the next round.</summary>
    public bool Defers(long backlogBytes)
    {
        var defers = spentMicros >= RoundMicros && backlogBytes is > 0 and <= MaxBacklogBytes;
        HasDeferred |= defers;
        return defers;
    }
}
