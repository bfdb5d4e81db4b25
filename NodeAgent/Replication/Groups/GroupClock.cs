namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// The lower bound of a shard's time. The previous leader, or a segment's previous owner, may have been slightly ahead of this node; the
/// shard's time then advances slower than real time until the node's clock has caught up. A time above the ceiling came from a wrong clock
/// and is ignored. All times are Unix milliseconds. One thread writes; any thread may call <see cref="At"/>.
/// </summary>
internal sealed class GroupClock
{
    // While catching up, a TTL of ten seconds lasts eleven.
    private const int Slower = 10;

    private long aheadMs;
    private long stampedMs;
    private long tickedAt;

    /// <summary>The lower bound.</summary>
    /// <param name="seenMs">The time of the last applied entry.</param>
    /// <param name="ceilingMs">The latest plausible time.</param>
    public long At(long seenMs, long ceilingMs) => Math.Max(Plausible(seenMs, ceilingMs), Plausible(Volatile.Read(ref aheadMs), ceilingMs));

    /// <summary>Raises the bound to another shard's time, which its clients may have observed.</summary>
    public void Raise(long toMs, long ceilingMs) => Volatile.Write(ref aheadMs, At(toMs, ceilingMs));

    /// <summary>Returns the time for a new entry.</summary>
    public long Stamp(long seenMs, long clockMs, long ceilingMs) =>
        stampedMs = Math.Max(Math.Max(Plausible(stampedMs, ceilingMs), At(seenMs, ceilingMs)), clockMs);

    /// <summary>Advances the bound while it is ahead of the node's clock.</summary>
    /// <param name="seenMs">The time of the last applied entry.</param>
    /// <param name="clockMs">The node's cluster time.</param>
    /// <param name="ceilingMs">The latest plausible time.</param>
    /// <param name="now">Monotonic milliseconds.</param>
    public void Tick(long seenMs, long clockMs, long ceilingMs, long now)
    {
        var passed = now - tickedAt;
        var ahead = Plausible(aheadMs, ceilingMs);
        var advanced = Math.Max(Plausible(seenMs, ceilingMs), ahead == 0 ? 0 : ahead + passed - (passed / Slower));
        Volatile.Write(ref aheadMs, advanced > clockMs ? advanced : 0);
        tickedAt = now;
    }

    private static long Plausible(long timeMs, long ceilingMs) => timeMs <= ceilingMs ? timeMs : 0;
}
