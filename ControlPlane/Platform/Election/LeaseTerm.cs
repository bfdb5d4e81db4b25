using ShardConsole.ControlPlane.Platform.Election.Core;

namespace ShardConsole.ControlPlane.Platform.Election;

/// <summary>
/// This instance's time as the lease holder. The database fences its writes; whatever acts elsewhere (nodes, Valkey, webhooks) checks
/// <see cref="IsHeld"/> immediately before. Safe for concurrent use.
/// </summary>
internal sealed class LeaseTerm(Lease lease, TimeProvider time)
{
    private readonly CancellationTokenSource ended = new();
    private volatile Moment? renewed;

    public Lease Lease => lease;

    /// <summary>Cancelled when another instance has taken over, or this one has resigned.</summary>
    public CancellationToken Ended => ended.Token;

    /// <summary>
    /// No other instance can be active now. It needs no running thread to turn false, so it is right on waking from a pause. Both clocks
    /// count, because the monotonic one stands still while a machine is suspended.
    /// </summary>
    public bool IsHeld => !ended.IsCancellationRequested && renewed is { } last
        && time.GetElapsedTime(last.Timestamp) < Lease.Validity && time.GetUtcNow() - last.Time < Lease.Validity;

    /// <param name="sent">When the renewal was sent: its response may have waited through a pause.</param>
    public void Renew(Moment sent) => renewed = sent;

    /// <summary>Callbacks run on the thread pool, so that none delays a heartbeat.</summary>
    public void End() => _ = ended.CancelAsync();

    /// <summary>A reading of the monotonic clock and of the wall clock.</summary>
    internal sealed record Moment(long Timestamp, DateTimeOffset Time)
    {
        public static Moment Now(TimeProvider time) => new(time.GetTimestamp(), time.GetUtcNow());
    }
}
