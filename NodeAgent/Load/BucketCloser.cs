using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Load;

/// <summary>
/// Closes a bucket every second: takes the counts, reads the process's use, hands a report to the buffer. The query log is open for one stretch of each bucket
/// that begins at a random moment, so that it holds whole chains of commands and does not prefer the beginning of a second.
/// </summary>
internal sealed class BucketCloser : BackgroundService, ILoadView, IMetricsSource
{
    private readonly LoadOptions options;
    private readonly LoadRecorder recorder;
    private readonly LoadTally tally;
    private readonly ReportComposer composer;
    private readonly ReportBuffer buffer;
    private readonly IStatusSource status;
    private readonly NetworkCounter peers;
    private readonly TimeProvider time;
    private readonly Random random;
    private readonly LatencyTotals latencies = new();
    private LoadView last = LoadView.None;
    private long clientBytes;
    private long commands;

    public BucketCloser(
        LoadOptions options, LoadRecorder recorder, ReportBuffer buffer, IStatusSource status, NetworkCounter peers, TimeProvider time, Random random)
    {
        this.options = options;
        this.recorder = recorder;
        this.buffer = buffer;
        this.status = status;
        this.peers = peers;
        this.time = time;
        this.random = random;
        tally = new LoadTally(recorder);

        // Drawn at every start; a JSON number holds 53 bits exactly.
        Boot = (ulong)random.NextInt64(1, 1L << 53);
        composer = new ReportComposer(options, Boot);
    }

    /// <summary>Drawn at every start of the process.</summary>
    public ulong Boot { get; }

    /// <inheritdoc/>
    public LoadView Last => Volatile.Read(ref last);

    /// <inheritdoc/>
    public IEnumerable<Metric> Metrics()
    {
        var view = Last;
        yield return Metric.Counter("shardconsole_commands_total", "Commands served as leader.", Volatile.Read(ref commands));
        yield return Metric.Counter("shardconsole_client_bytes_total", "Request and reply bytes of served commands.", Volatile.Read(ref clientBytes));
        yield return Metric.Gauge("shardconsole_commands_per_second", "Commands served as leader in the last second.", view.CommandsPerSecond);
        yield return latencies.ToMetric();
        yield return Metric.Gauge("shardconsole_cpu_millicores", "CPU use of the process in the last second.", view.Use.CpuMillicores);
        yield return Metric.Gauge("shardconsole_memory_bytes", "Resident memory of the process.", view.Use.MemoryBytes);
        yield return Metric.Gauge("shardconsole_disk_bytes_per_second", "Disk I/O of the process in the last second.", view.Use.DiskBytesPerSecond);
        yield return Metric.Gauge("shardconsole_network_bytes_per_second", "Network I/O of the node's ports in the last second.", view.Use.NetworkBytesPerSecond);
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await Task.Yield();
        var (start, began, before) = (time.GetUtcNow(), time.GetTimestamp(), OperatingSystemUse.Read(NetworkBytes()));
        try
        {
            while (true)
            {
                // The clock says when the bucket is to end, but not that it has: somebody may set it meanwhile.
                var length = EndAfter(start, options.BucketMs) - start;
                await PassAsync(began, length * random.NextDouble() * 0.8, stoppingToken);
                recorder.OpenSampling(buffer.RefusesSamples ? 0 : options.SamplesPerBucket);
                await PassAsync(began, length, stoppingToken);
                var (now, ended) = (time.GetUtcNow(), time.GetTimestamp());
                var counts = tally.Take();
                Count(counts);
                var after = OperatingSystemUse.Read(NetworkBytes());
                Close(now - time.GetElapsedTime(began, ended), now, counts, before, after);
                (start, began, before) = (now, ended, after);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Asked to stop; the open bucket is a gap.
        }
    }

    private void Close(DateTimeOffset start, DateTimeOffset now, BucketTally counts, ProcessTotals before, ProcessTotals after)
    {
        var (keyless, slow) = recorder.Work.Take();
        keyless.Add(new KeylessTally(NodeWork.Compiling, after.CompileMicros - before.CompileMicros, 0));
        var input = new BucketInput(
            start.ToUnixTimeMilliseconds(), Math.Max(1, (int)(now - start).TotalMilliseconds), counts, before, after, status.Holdings(),
            [.. recorder.CloseSampling().Samples()])
        {
            Keyless = keyless,
            WritePathMicros = recorder.Work.TakeWritePathMicros(),
        };
        var (view, segments) = composer.Close(input);
        Volatile.Write(ref last, view);
        if (status.ClusterId.Length == 0)
        {
            return;
        }

        var withholdsKeys = buffer.RefusesSamples || options.SamplesPerBucket == 0;
        var account = status.Account(view, withholdsKeys ? slow.ConvertAll(call => call with { Key = [] }) : slow);
        var report = composer.Report(status.ClusterId, status.Node, input, segments, status.Status() with { Use = view.Use, Account = account });

        // A process that was stopped for longer, by a debugger or with its container, has nothing to say of that time: its number is missing, which is a gap.
        if (report.BucketMs <= LoadReport.LongestBucketMs)
        {
            buffer.Add(report);
        }
    }

    private void Count(BucketTally counts)
    {
        latencies.Add(tally.Latencies);
        Volatile.Write(ref commands, commands + counts.Segments.Sum(s => s.Commands));
        Volatile.Write(ref clientBytes, clientBytes + counts.Segments.Sum(s => s.BytesIn + s.BytesOut));
    }

    private long NetworkBytes() => clientBytes + peers.Total;

    /// <summary>
    /// When a bucket ends that begins at <paramref name="start"/>: at a whole multiple of the length, so that those of all nodes lie together, and after half of one at least. A timer
    /// may ring a moment early, and what is left of a bucket then would be judged as a whole one: nobody served, and a core in use. A clock that was set anew begins at the next one.
    /// </summary>
    internal static DateTimeOffset EndAfter(DateTimeOffset start, int lengthMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds((((start.ToUnixTimeMilliseconds() + (lengthMs / 2)) / lengthMs) + 1) * lengthMs);

    private async Task PassAsync(long began, TimeSpan length, CancellationToken stopping)
    {
        var rest = length - time.GetElapsedTime(began);
        if (rest > TimeSpan.Zero)
        {
            await Task.Delay(rest, time, stopping);
        }
    }
}
