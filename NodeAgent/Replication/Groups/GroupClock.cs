namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// The time of a shard's group while it is ahead of this node's clock. A leader whose clock was ahead, if only for a moment, leaves its time in the log; if the group's time stood still
/// until all clocks have caught up, no key would expire until then. So it goes on, a little slower than real time, until the clock is there. One thread calls <see cref="Tick"/> and <see cref="Raise"/>, any may read.
/// </summary>
internal sealed class GroupClock
{
    // What expires in ten seconds lasts eleven meanwhile, and an hour is caught up in ten.
    private const int Slower = 10;

    private long aheadMs;
    private long tickedAt;

    /// <summary>The group's time, Unix milliseconds.</summary>
    /// <param name="seenMs">The latest that was seen in an applied entry.</param>
    public long At(long seenMs) => Math.Max(seenMs, Volatile.Read(ref aheadMs));

    /// <summary>The time is never before this one again: that of another group, whose clients have seen it.</summary>
    public void Raise(long toMs) => Volatile.Write(ref aheadMs, Math.Max(aheadMs, toMs));

    /// <summary>Time has passed.</summary>
    /// <param name="seenMs">The latest that was seen in an applied entry, Unix milliseconds.</param>
    /// <param name="clockMs">What this node's clock says, Unix milliseconds.</param>
    /// <param name="now">Milliseconds of a clock that nobody sets.</param>
    public void Tick(long seenMs, long clockMs, long now)
    {
        var passed = now - tickedAt;
        var goneOn = aheadMs == 0 ? seenMs : Math.Max(seenMs, aheadMs + passed - (passed / Slower));
        Volatile.Write(ref aheadMs, goneOn > clockMs ? goneOn : 0);
        tickedAt = now;
    }
}
