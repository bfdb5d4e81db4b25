namespace ShardConsole.NodeAgent.Coordination.Migration;

/// <summary>
/// The bytes of buckets that a node may have unconfirmed. They become one commit at the target, and a cut-over queues behind them, so
/// the window is small while there are clients. Without clients it grows to what the targets confirm in <see cref="PeriodMs"/>:
/// a fast copy then needs fewer commits, and a slow link or disk still finishes a cut-over in time.
/// </summary>
/// <param name="leastBytes">The window while there are clients.</param>
internal sealed class CopyWindow(long leastBytes)
{
    public const int PeriodMs = 100;

    private const int MostTimes = 8;

    private long measuredAtMs;
    private long confirmedBefore;
    private long idleBytesPerPeriod;

    public long Bytes => Math.Clamp(idleBytesPerPeriod, leastBytes, MostTimes * leastBytes);

    /// <summary>Measures once a period; shrinks at once when clients appear.</summary>
    /// <param name="confirmedBytes">All bytes that were confirmed so far.</param>
    public void Update(long nowMs, long confirmedBytes, bool isIdle)
    {
        if (nowMs - measuredAtMs >= PeriodMs)
        {
            idleBytesPerPeriod = (confirmedBytes - confirmedBefore) * PeriodMs / (nowMs - measuredAtMs);
            (measuredAtMs, confirmedBefore) = (nowMs, confirmedBytes);
        }

        idleBytesPerPeriod = isIdle ? idleBytesPerPeriod : 0;
    }
}
