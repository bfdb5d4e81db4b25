namespace ShardConsole.Bench;

/// <summary>The time of one run, in real seconds from the start of its measured part. The lead-in has negative times.</summary>
internal sealed class Timeline
{
    private readonly TimeProvider time = TimeProvider.System;

    public Timeline(DateTimeOffset start)
    {
        Start = start;
        Zero = time.GetTimestamp() + (long)((start - time.GetUtcNow()).TotalSeconds * time.TimestampFrequency);
    }

    /// <summary>The wall-clock time of time 0.</summary>
    public DateTimeOffset Start { get; }

    /// <summary>The timestamp of time 0.</summary>
    public long Zero { get; }

    public double Now => time.GetElapsedTime(Zero).TotalSeconds;

    public Task UntilAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(Math.Max(0, seconds - Now)));

    /// <summary>Measures the CPU use of each server in consecutive windows.</summary>
    public async Task<List<double[]>> MillicoresAsync(PeakCluster cluster, double from, int count, double windowSeconds)
    {
        var windows = new List<double[]>();
        await UntilAsync(from);
        var (at, used) = (Now, cluster.CpuSeconds());
        for (var window = 1; window <= count; window++)
        {
            await UntilAsync(from + (window * windowSeconds));
            var (earlier, before) = (at, used);
            (at, used) = (Now, cluster.CpuSeconds());
            windows.Add([.. used.Zip(before, (now, then) => 1000 * (now - then) / (at - earlier))]);
        }

        return windows;
    }
}
