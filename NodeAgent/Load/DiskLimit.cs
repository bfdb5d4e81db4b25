namespace ShardConsole.NodeAgent.Load;

/// <summary>The store's work in one interval.</summary>
/// <param name="Bytes">The process's disk I/O.</param>
/// <param name="CommitSeconds">Time inside commits.</param>
/// <param name="WaitSeconds">The part of it in which the writer neither ran nor waited for a core.</param>
internal readonly record struct DiskInterval(double Seconds, long Bytes, long Commits, double CommitSeconds, double WaitSeconds);

/// <summary>
/// Learns the disk I/O at which the node would wait for its disk all the time. Busy time alone misleads: with group commit, a single
/// client keeps the writer busy, and more load only makes the commits larger. So only waits for large commits measure the disk, and the
/// best of them counts, because a neighbour's I/O slows some down. Not safe for concurrent use.
/// </summary>
internal sealed class DiskLimit
{
    /// <summary>From this size on, the transfer takes longer than the sync.</summary>
    private const double LargeCommitBytes = 1 << 20;

    private const double MinWaitRatio = 0.25;
    private const double MinBusyRatio = 0.1;
    private const int MinCommits = 100;
    private const int MinSamples = 3;
    private const int MaxSamples = 300;

    private readonly Queue<double> throughputs = new();
    private double estimate;
    private long commits;

    /// <summary>True until the disk has been under heavy load.</summary>
    public bool IsEstimated => throughputs.Count < MinSamples;

    /// <summary>0 while unknown, and where the system counts no disk I/O (tmpfs).</summary>
    public long BytesPerSecond => (long)(!IsEstimated ? throughputs.Max() : commits >= MinCommits ? estimate : 0);

    public void Add(DiskInterval interval)
    {
        if (interval is not { Bytes: > 0, Commits: > 0, CommitSeconds: > 0 })
        {
            return;
        }

        // The optimistic guess: a large commit takes no longer than the quickest small ones.
        var commitBytes = (double)interval.Bytes / interval.Commits;
        commits += interval.Commits;
        estimate = Math.Max(estimate, Math.Max(commitBytes, LargeCommitBytes) * interval.Commits / interval.CommitSeconds);

        // What the disk has just done, it can do. Small commits leave room for as much again, so they never make it more than half busy.
        var proven = (commitBytes < LargeCommitBytes / 4 ? 2 : 1) * interval.Bytes / interval.CommitSeconds;
        if (commitBytes >= LargeCommitBytes && interval.WaitSeconds >= MinWaitRatio * interval.Seconds)
        {
            Keep(interval.Bytes / interval.WaitSeconds);
        }
        else if (!IsEstimated && interval.CommitSeconds >= MinBusyRatio * interval.Seconds && proven > BytesPerSecond)
        {
            Keep(proven);
        }
    }

    private void Keep(double throughput)
    {
        throughputs.Enqueue(throughput);
        if (throughputs.Count > MaxSamples)
        {
            throughputs.Dequeue();
        }
    }
}
