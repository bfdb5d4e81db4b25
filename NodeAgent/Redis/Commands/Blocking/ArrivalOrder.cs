namespace ShardConsole.NodeAgent.Redis.Commands.Blocking;

/// <summary>
/// Gives one connection's blocking calls their place in line. Socket threads run in any order, and often the one woken last runs first,
/// so the place follows the time at which the kernel received the call.
/// </summary>
/// <param name="receivedAt">The kernel's timestamp of the last bytes read. Null or 0 if it is unknown, as with TLS.</param>
internal sealed class ArrivalOrder(Func<long>? receivedAt = null)
{
    private static long newest;
    private static long calls;

    private long notBefore;

    /// <summary>The place of a call that starts now. Lower ones are served first.</summary>
    public (long Time, long Call) Begin()
    {
        var seen = Volatile.Read(ref newest);
        var time = receivedAt?.Invoke() is > 0 and var stamp ? Math.Max(stamp, notBefore) : seen;
        while (time > seen)
        {
            seen = Interlocked.CompareExchange(ref newest, time, seen);
        }

        return (time, Interlocked.Increment(ref calls));
    }

    /// <summary>A pipelined call arrived long ago, but goes behind the clients that blocked while its predecessor waited.</summary>
    public void End() => notBefore = Volatile.Read(ref newest);
}
