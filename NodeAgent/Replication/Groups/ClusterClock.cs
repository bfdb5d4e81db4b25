using ShardConsole.NodeAgent.Coordination.Clocks;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// The node's <see cref="TimeProvider"/>. <see cref="GetUtcNow"/> returns cluster time (see <see cref="ClockCore"/>), and the system clock
/// only until that is known. Timestamps and timers are the system's. One thread publishes; any thread may read.
/// </summary>
internal sealed class ClusterClock(TimeProvider system) : TimeProvider
{
    private readonly long start = system.GetTimestamp();
    private volatile Published published = new(ClockStatus.Unknown, 0, long.MaxValue);

    public ClockStatus Status => published.Status;

    /// <inheritdoc cref="ClockCore.CeilingMs"/>
    public long CeilingMs => published.CeilingMs;

    /// <summary>The monotonic clock that cluster time is anchored to.</summary>
    public long MonotonicMicros => system.GetElapsedTime(start).Ticks / TimeSpan.TicksPerMicrosecond;

    /// <summary>The system clock, Unix microseconds.</summary>
    public long WallMicros => (system.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;

    /// <summary>Cluster time in Unix microseconds if it is verified, otherwise 0.</summary>
    public long VerifiedMicros => published is { Status: ClockStatus.Verified } time ? MonotonicMicros + time.OffsetMicros : 0;

    /// <inheritdoc/>
    public override long TimestampFrequency => system.TimestampFrequency;

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => published is { Status: not ClockStatus.Unknown } time
        ? DateTimeOffset.UnixEpoch.AddTicks((MonotonicMicros + time.OffsetMicros) * TimeSpan.TicksPerMicrosecond)
        : system.GetUtcNow();

    /// <inheritdoc/>
    public override long GetTimestamp() => system.GetTimestamp();

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        system.CreateTimer(callback, state, dueTime, period);

    /// <summary>Makes the core's latest result visible to all threads.</summary>
    public void Publish(ClockCore core) => published = new Published(core.Status, core.OffsetMicros, core.CeilingMs(MonotonicMicros));

    private sealed record Published(ClockStatus Status, long OffsetMicros, long CeilingMs);
}
