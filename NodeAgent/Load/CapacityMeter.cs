using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Load;

/// <summary>Feeds <see cref="ThreadLimit"/> and <see cref="DiskLimit"/> from the operating system and the store.</summary>
/// <param name="commits">The store's commits since the start, and the time that they took.</param>
internal sealed class CapacityMeter(Func<(long Count, double Seconds)> commits, TimeProvider time) : BackgroundService, IMetricsSource
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly ServingThreads threads = new("/proc/self/task");
    private readonly ThreadLimit cpu = new();
    private readonly DiskLimit disk = new();
    private volatile MeasuredCapacity latest = new(0, 0, true);
    private volatile int busiestMillicores;

    /// <summary>Safe to read from any thread.</summary>
    public MeasuredCapacity Latest => latest;

    /// <inheritdoc/>
    public IEnumerable<Metric> Metrics() =>
    [
        Metric.Gauge("shardconsole_busiest_thread_millicores", "CPU use of the busiest thread that serves requests.", busiestMillicores),
        Metric.Gauge(
            "shardconsole_disk_capacity_bytes_per_second", "Measured disk I/O capacity; 0 while unknown.", latest.DiskBytesPerSecond),
    ];

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        var before = Read();
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            var after = Read();
            Add(before, after);
            before = after;
        }
    }

    private Reading Read() =>
        new(time.GetTimestamp(), OperatingSystemUse.Read(0), commits(), HostSystem.IsLinux ? threads.Read() : []);

    private void Add(Reading before, Reading after)
    {
        // A timer that was held up fires twice in a row.
        var seconds = time.GetElapsedTime(before.At, after.At).TotalSeconds;
        if (seconds < Interval.TotalSeconds / 2)
        {
            return;
        }

        busiestMillicores = (int)(1000 * after.Threads.Select(t => t.RunSeconds).DefaultIfEmpty().Max() / seconds);
        cpu.Add(after.Process.Since(before.Process, seconds).CpuMillicores, busiestMillicores);

        var writer = after.Threads.Find(t => t.Name == ServingThreads.StoreWriter);
        var committing = after.Commits.Seconds - before.Commits.Seconds;
        disk.Add(new DiskInterval(
            seconds, after.Process.DiskBytes - before.Process.DiskBytes, after.Commits.Count - before.Commits.Count, committing,
            committing - writer.RunSeconds - writer.QueuedSeconds));
        latest = new MeasuredCapacity(cpu.Millicores, disk.BytesPerSecond, disk.IsEstimated);
    }

    private sealed record Reading(long At, ProcessTotals Process, (long Count, double Seconds) Commits, List<ThreadTime> Threads);
}
