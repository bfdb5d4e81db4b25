using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Coordination.Clocks;

/// <summary>
/// Derives cluster time from the members' system clocks, so that a minority of wrong clocks cannot move it. Cluster time is this node's
/// monotonic clock plus <see cref="OffsetMicros"/>: a jump of the system clock has no effect until a majority confirms it.
/// </summary>
/// <remarks>
/// Each clock reading is an interval as wide as its round trip. While a majority of clocks is right, every majority contains a right one.
/// True time is therefore no earlier than a time that a majority has reached, and no later than one that a majority has not passed.
/// Clamping the offset into those bounds never increases its error. All times are microseconds; "now" is the monotonic clock.
/// </remarks>
internal sealed class ClockCore(NodeId self)
{
    /// <summary>The node follows its own system clock while that is provably within this distance of true time.</summary>
    public const long ToleranceMicros = 250_000;

    /// <summary>Older readings are discarded.</summary>
    public const long MaxAgeMicros = 3_000_000;

    private const long PollMicros = 1_000_000;
    private const long AssumeAfterMicros = 1_000_000;

    // A stall of the whole process gives peers no chance to respond, so it counts as one short step.
    private const long MaxStepMicros = 100_000;

    private readonly Dictionary<NodeId, Reading> readings = [];
    private long polledAt = long.MinValue / 2;
    private long updatedAt;
    private long ledMicros;

    public ClockStatus Status { get; private set; }

    /// <summary>Cluster time minus the monotonic clock. While the status is unknown, the system clock stands in for cluster time.</summary>
    public long OffsetMicros { get; private set; }

    /// <summary>The system clock minus cluster time: positive if this node's clock is ahead.</summary>
    public long SkewMicros { get; private set; }

    /// <summary>Whether the latest update found a majority of clocks that agree.</summary>
    public bool HasMajority { get; private set; }

    /// <summary>
    /// The latest time that a correct leader can have written to a log, Unix milliseconds: its error and ours may add up.
    /// Unlimited until cluster time is verified, since the log may know better.
    /// </summary>
    public long CeilingMs(long now) => Status == ClockStatus.Verified ? (now + OffsetMicros + (2 * ToleranceMicros)) / 1000 : long.MaxValue;

    /// <summary>The request to send to every peer now, or null. Call once per tick.</summary>
    public ClockMessage? MaybePoll(long now)
    {
        if (Status != ClockStatus.Unknown && now - polledAt < PollMicros)
        {
            return null;
        }

        polledAt = now;
        return new ClockMessage(now, 0, 0);
    }

    /// <summary>Records a peer's response. It takes effect at the next <see cref="Update"/>.</summary>
    public void OnResponse(NodeId from, ClockMessage response, long now)
    {
        var sent = response.SentMicros;
        if (sent > now || (readings.TryGetValue(from, out var newest) && newest.SentAt > sent))
        {
            return;
        }

        Interval Offset(long time) => new(time - now, time - sent);
        Interval? cluster = response.ClusterMicros == 0 ? null : Offset(response.ClusterMicros);
        readings[from] = new Reading(sent, Offset(response.WallMicros), cluster);
    }

    /// <summary>Recomputes cluster time.</summary>
    /// <param name="now">The monotonic clock.</param>
    /// <param name="wall">The system clock at the same moment, Unix microseconds.</param>
    /// <param name="members">All members, reachable or not.</param>
    /// <param name="leads">Whether this node leads a shard, which needs a time to serve.</param>
    public void Update(long now, long wall, IReadOnlySet<NodeId> members, bool leads)
    {
        foreach (var (peer, reading) in readings)
        {
            if (now - reading.SentAt > MaxAgeMicros || !members.Contains(peer))
            {
                readings.Remove(peer);
            }
        }

        var own = wall - now;
        List<Interval> clocks = [new(own, own), .. readings.Values.Select(r => r.Wall)];
        var bounds = Bounds(clocks, members.Count + (members.Contains(self) ? 0 : 1));
        ledMicros = leads ? ledMicros + Math.Min(now - updatedAt, MaxStepMicros) : 0;
        updatedAt = now;
        HasMajority = bounds is { } found && (found.Confirms(own) || found.IsNarrow);
        (Status, OffsetMicros) = Choose(own, bounds, clocks);
        SkewMicros = own - OffsetMicros;
    }

    private (ClockStatus Status, long Offset) Choose(long own, Interval? bounds, List<Interval> clocks)
    {
        if (bounds?.Confirms(own) == true)
        {
            return (ClockStatus.Verified, own);
        }

        var previous = Status == ClockStatus.Unknown ? own : OffsetMicros;
        var offset = bounds?.Clamp(previous) ?? previous;
        if (Status == ClockStatus.Verified || HasMajority)
        {
            return (ClockStatus.Verified, offset);
        }

        // With one member down and one clock wrong, a restarted node finds no majority, but a peer may still hold verified time.
        if (readings.Values.Select(r => r.Cluster).FirstOrDefault(c => c is { IsNarrow: true }) is { } inherited)
        {
            return (ClockStatus.Verified, inherited.Clamp(own));
        }

        // The earliest clock: a late expiry is harmless compared with an early one.
        return Status == ClockStatus.Assumed ? (Status, offset)
            : ledMicros >= AssumeAfterMicros ? (ClockStatus.Assumed, clocks.Min(c => c.High))
            : (Status, own);
    }

    /// <summary>The offsets that can be true; null if fewer than a majority of the members' clocks were read.</summary>
    private static Interval? Bounds(List<Interval> clocks, int members)
    {
        var majority = (members / 2) + 1;
        return clocks.Count < majority ? null : new Interval(
            clocks.Select(c => c.Low).OrderDescending().ElementAt(majority - 1),
            clocks.Select(c => c.High).Order().ElementAt(majority - 1));
    }

    /// <summary>Invariant: Low &lt;= High. For bounds this holds because two majorities share a clock.</summary>
    private readonly record struct Interval(long Low, long High)
    {
        public bool IsNarrow => High - Low <= ToleranceMicros;

        public bool Confirms(long offset) => offset - Low <= ToleranceMicros && High - offset <= ToleranceMicros;

        public long Clamp(long offset) => Math.Clamp(offset, Low, High);
    }

    private readonly record struct Reading(long SentAt, Interval Wall, Interval? Cluster);
}
