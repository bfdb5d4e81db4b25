namespace ShardConsole.NodeAgent.Replication.Groups;

internal enum DiskState
{
    Healthy,

    /// <summary>A write was late recently. The node keeps its groups, but is given no others.</summary>
    Slow,

    /// <summary>Writes keep being late. The node hands its groups over.</summary>
    Stalled,

    /// <summary>One write does not return. The node refuses new writes.</summary>
    Hung,
}

/// <param name="Number">Of the write in progress, or of the last one. It never decreases.</param>
/// <param name="Bytes">A larger write may take longer.</param>
internal readonly record struct DiskWrite(long Number, bool IsPending, long Bytes);

/// <summary>
/// Rates a disk by how late its writes are. It counts ticks instead of reading a clock, so a paused process does not blame its disk.
/// Lateness fills a leaky bucket: a busy disk with an occasional late write never reaches <see cref="DiskState.Stalled"/>.
/// </summary>
internal sealed class DiskWatch(int tickMs)
{
    private const int GraceMs = 500;
    private const int GraceBytesPerMs = 10_000;
    private const int StalledAtMs = 2000;
    private const int HungAtMs = 4500;
    private const int LeakDivisor = 5;
    private long current;
    private long lastLate;
    private long waitedMs;
    private double latenessMs;

    public DiskState State { get; private set; }

    public void Tick(DiskWrite write)
    {
        waitedMs = write.IsPending && write.Number == current ? waitedMs + tickMs : 0;
        current = write.Number;
        var overdueMs = waitedMs - GraceMs - (write.Bytes / GraceBytesPerMs);
        var lastFinished = write.IsPending ? write.Number - 1 : write.Number;
        if (overdueMs > 0)
        {
            (lastLate, latenessMs) = (current, Math.Min(latenessMs + tickMs, StalledAtMs));
        }
        else if (lastFinished > lastLate)
        {
            // Only a timely write shows a recovery. Idleness does not.
            latenessMs = Math.Max(latenessMs - ((double)tickMs / LeakDivisor), 0);
        }

        State = overdueMs >= HungAtMs ? DiskState.Hung
            : latenessMs <= 0 ? DiskState.Healthy
            : latenessMs >= StalledAtMs || State >= DiskState.Stalled ? DiskState.Stalled
            : DiskState.Slow;
    }
}
