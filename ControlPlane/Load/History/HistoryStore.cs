using System.Data.Common;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Load.History;

/// <summary>
/// Measured, imported and generated load, by frames of all segments. What is recorded goes into all tiers at once, is readable at once, and
/// is written with the intake's state in one transaction. Safe for concurrent use.
/// </summary>
internal sealed class HistoryStore(FrameTable table, HistoryOptions options, ModelClock clock) : IHistoryReader, IDisposable
{
    private readonly SemaphoreSlim writing = new(1);
    private readonly Lock gate = new();

    // Per tier, the start of the newest frame that this run has held; an earlier run's are not after began. Guarded by writing.
    private readonly Dictionary<HistoryTier, long> newestHeld = [];
    private readonly long began = clock.GetUtcNow().ToUnixTimeSeconds();
    private OpenFrames? open;
    private long? oldest;
    private long notedVersion;

    private enum View
    {
        Load,
        Demand,
        Measured,
    }

    /// <summary>Raised with tier and start (Unix seconds) of a frame that is added to from now on. Handlers must not block, nor ask the store.</summary>
    public event Action<HistoryTier, long>? Opened;

    /// <inheritdoc/>
    public int SegmentCount { get; private set; }

    /// <inheritdoc/>
    public DateTimeOffset? Oldest
    {
        get
        {
            lock (gate)
            {
                return oldest is { } seconds ? DateTimeOffset.FromUnixTimeSeconds(seconds) : null;
            }
        }
    }

    /// <summary>The finest tier that is kept at this pace of the clock and of the reports.</summary>
    public HistoryTier Finest { get; private set; } = HistoryTiers.Finest(clock.Factor);

    /// <summary>Frames of this many segments from now on; those of another number are not read. Called once, when the cluster is known.</summary>
    public Task StartAsync(int segmentCount, CancellationToken cancellation) => StartAsync(segmentCount, 1, cancellation);

    /// <inheritdoc cref="StartAsync(int, CancellationToken)"/>
    /// <param name="reportSeconds">Real seconds between two reports of a node, at least 1: finer frames would only repeat what a report says.</param>
    public async Task StartAsync(int segmentCount, int reportSeconds, CancellationToken cancellation)
    {
        var first = await table.OldestAsync(cancellation);
        lock (gate)
        {
            if (open is null)
            {
                SegmentCount = segmentCount;
                Finest = HistoryTiers.Finest(clock.Factor * reportSeconds);
                open = new OpenFrames(segmentCount, Finest);
                oldest = first;
            }
        }
    }

    /// <summary>Adds a report's slice. <see cref="StartAsync(int, CancellationToken)"/> was called.</summary>
    public async Task RecordAsync(LoadSlice slice, CancellationToken cancellation)
    {
        var from = slice.From.ToUnixTimeMilliseconds() / 1000.0;
        var to = slice.To.ToUnixTimeMilliseconds() / 1000.0;
        await writing.WaitAsync(cancellation);
        try
        {
            await HoldAsync(from, to, cancellation);
            lock (gate)
            {
                foreach (var (metric, rates) in slice.Metrics)
                {
                    open!.Add(metric, from, to, rates);
                }

                oldest = Math.Min(oldest ?? long.MaxValue, Finest.StartOf((long)Math.Floor(from)));
            }
        }
        finally
        {
            writing.Release();
        }
    }

    /// <summary>Writes what has changed, and the intake's state with it. <paramref name="takeIntakes"/> is called when no slice is being recorded.</summary>
    public async Task FlushAsync(Func<IReadOnlyCollection<IntakeRow>> takeIntakes, CancellationToken cancellation)
    {
        await writing.WaitAsync(cancellation);
        try
        {
            List<FrameRow> dirty;
            IReadOnlyCollection<IntakeRow> intakes;
            lock (gate)
            {
                dirty = open?.TakeDirty() ?? [];
                intakes = takeIntakes();
            }

            if (dirty.Count + intakes.Count > 0)
            {
                await WriteAsync(dirty, intakes, cancellation);
            }

            lock (gate)
            {
                open?.Forget(clock.GetUtcNow().ToUnixTimeSeconds(), 10 * clock.Factor);
            }
        }
        finally
        {
            writing.Release();
        }
    }

    /// <summary>Grows whenever frames of a source other than the measured one came or went, by this program or another one: what was learnt before may not hold any more.</summary>
    public long ReadSourcesVersion() => table.ReadSourcesVersion();

    /// <summary>Writes whole frames of a source other than the measured one, over those of the same key.</summary>
    public async Task WriteSourceAsync(IReadOnlyCollection<FrameRow> frames, CancellationToken cancellation)
    {
        await table.WriteAsync(frames, [], cancellation);
        lock (gate)
        {
            oldest = frames.Count == 0 ? oldest : Math.Min(oldest ?? long.MaxValue, frames.Min(f => f.Start));
        }
    }

    /// <summary>Takes an import, or what was generated, out of the history again.</summary>
    public async Task RemoveSourceAsync(long source, CancellationToken cancellation)
    {
        await table.RemoveAsync(source, cancellation);
        await NoteSourcesAsync(cancellation);
    }

    /// <summary>Where frames came or went beside this store, as an import from the command line leaves them: looks again how far back they reach.</summary>
    public async Task NoteSourcesAsync(CancellationToken cancellation)
    {
        var version = ReadSourcesVersion();
        if (version != Interlocked.Read(ref notedVersion))
        {
            await LookForOldestAsync(cancellation);
            Interlocked.Exchange(ref notedVersion, version);
        }
    }

    /// <summary>Deletes what is older than its tier is kept. Number of frames deleted.</summary>
    public async Task<int> TrimAsync(CancellationToken cancellation)
    {
        var deleted = 0;
        foreach (var tier in HistoryTiers.All)
        {
            deleted += await table.TrimAsync(tier, (clock.GetUtcNow() - options.Retention(tier)).ToUnixTimeSeconds(), cancellation);
        }

        await LookForOldestAsync(cancellation);
        return deleted;
    }

    /// <summary>The tier whose frames make columns of so many seconds.</summary>
    public HistoryTier TierOf(int stepSeconds) => BaseTier(stepSeconds) is var tier && tier < Finest ? Finest : tier;

    /// <summary>Until when columns of so many seconds are not added to at the moment, Unix seconds.</summary>
    public long SettledUntil(int stepSeconds)
    {
        lock (gate)
        {
            return open?.OldestOf(TierOf(stepSeconds)) ?? long.MaxValue;
        }
    }

    /// <summary>First and last (exclusive) moment of the columns that are asked for, and the length of one; Unix seconds.</summary>
    /// <exception cref="ArgumentException">The step is not a multiple of 10 s, or the span has more columns than a read may ask for.</exception>
    public (long First, long Last, int StepSeconds) Span(DateTimeOffset from, DateTimeOffset to, TimeSpan step)
    {
        var stepSeconds = (int)step.TotalSeconds;
        if (stepSeconds < 10 || stepSeconds % 10 != 0 || step != TimeSpan.FromSeconds(stepSeconds))
        {
            throw new ArgumentException($"A step of {step} is not a multiple of 10 s.", nameof(step));
        }

        var first = Floor(from.ToUnixTimeSeconds(), stepSeconds);
        var last = first + ((long)Math.Ceiling(Math.Max(0, to.ToUnixTimeMilliseconds() / 1000.0 - first) / stepSeconds) * stepSeconds);
        if ((last - first) / stepSeconds > options.MaxColumns)
        {
            throw new ArgumentException($"{(last - first) / stepSeconds} columns of {step} exceed the limit of {options.MaxColumns}; use a larger step or a shorter time range.", nameof(step));
        }

        return (first, last, stepSeconds);
    }

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">The step is not a multiple of 10 s, or the span has more columns than a read may ask for.</exception>
    public Task<SegmentMatrix> ReadAsync(LoadMetric metric, DateTimeOffset from, DateTimeOffset to, TimeSpan step, CancellationToken cancellation) =>
        ReadAsync(metric, from, to, step, isPart: false, cancellation);

    /// <inheritdoc cref="ReadAsync(LoadMetric, DateTimeOffset, DateTimeOffset, TimeSpan, CancellationToken)"/>
    /// <param name="isPart">Who asks has the columns beside these: where nothing was measured finely here, it was there, and what is missing is a gap.</param>
    public Task<SegmentMatrix> ReadAsync(LoadMetric metric, DateTimeOffset from, DateTimeOffset to, TimeSpan step, bool isPart, CancellationToken cancellation) =>
        ReadAsync(metric, from, to, step, isPart, View.Load, cancellation);

    /// <summary>Reads CPU demand: the CPU history, with saturated time raised by <see cref="UnservedCpu"/>.</summary>
    public Task<SegmentMatrix> ReadDemandAsync(DateTimeOffset from, DateTimeOffset to, TimeSpan step, CancellationToken cancellation) =>
        ReadAsync(LoadMetric.Cpu, from, to, step, isPart: false, View.Demand, cancellation);

    /// <summary>Reads only what the cluster reported, without imported or generated history.</summary>
    public Task<SegmentMatrix> ReadMeasuredAsync(LoadMetric metric, DateTimeOffset from, DateTimeOffset to, TimeSpan step, CancellationToken cancellation) =>
        ReadAsync(metric, from, to, step, isPart: true, View.Measured, cancellation);

    /// <inheritdoc/>
    public void Dispose() => writing.Dispose();

    private async Task<SegmentMatrix> ReadAsync(
        LoadMetric metric, DateTimeOffset from, DateTimeOffset to, TimeSpan step, bool isPart, View view, CancellationToken cancellation)
    {
        var (first, last, stepSeconds) = Span(from, to, step);
        if (SegmentCount == 0)
        {
            return new SegmentMatrix([], [], []);
        }

        var columns = new HistoryColumns(metric, first, last, stepSeconds, SegmentCount);
        var scales = table.ReadScales();
        var measuredBefore = long.MaxValue;
        foreach (var tier in HistoryTiers.All.Where(t => t >= BaseTier(stepSeconds)))
        {
            if (!columns.HasEmpty)
            {
                break;
            }

            // A coarser tier may speak only for the time before the finer one was kept: later it would paint over the finer one's gaps.
            if (await ReadTierAsync(columns, tier, metric, first, last, measuredBefore, view, scales, cancellation) || (isPart && tier == TierOf(stepSeconds)))
            {
                measuredBefore = Math.Min(measuredBefore, (clock.GetUtcNow() - options.Retention(tier)).ToUnixTimeSeconds());
            }
        }

        return columns.ToMatrix();
    }

    /// <summary>The coarsest tier of which a step is a multiple: the fewest frames that give it exactly.</summary>
    private static HistoryTier BaseTier(int stepSeconds) => HistoryTiers.All.Last(t => stepSeconds % t.Seconds() == 0);

    private static long Floor(long value, long step) => value - (((value % step) + step) % step);

    /// <summary>Adds the frames of a tier. True when some of them were measured.</summary>
    private async Task<bool> ReadTierAsync(
        HistoryColumns columns, HistoryTier tier, LoadMetric metric, long first, long last, long measuredBefore, View view,
        Dictionary<long, SourceScale> scales, CancellationToken cancellation)
    {
        var start = tier.StartOf(first);
        var live = new HashSet<long>();
        lock (gate)
        {
            foreach (var (at, frame) in open?.Of(tier, metric, start, last) ?? [])
            {
                live.Add(at);
                columns.Add(tier, at, HistoryColumns.Measured, view == View.Demand ? Demand_NeedsLock(tier, at, frame) : frame, measuredBefore);
            }
        }

        // These frames are few and stay compressed until their CPU frame is read.
        var unserved = (view == View.Demand ? await table.ReadAsync(tier, UnservedCpu.Metric, start, last, cancellation) : [])
            .ToDictionary(row => (row.Start, row.Source), row => row.Data);
        MetricFrame? extra = null;
        var measured = live.Count > 0;
        MetricFrame? stored = null;
        await table.ScanAsync(tier, metric, start, last, row =>
        {
            measured |= row.Source == HistoryColumns.Measured;
            columns.FinishUntil(row.Start);
            if ((row.Source == HistoryColumns.Measured ? !live.Contains(row.Start) : view != View.Measured)
                && columns.Wants(tier, row.Start, row.Source, measuredBefore)
                && (stored ??= new MetricFrame(SegmentCount)).TryLoad(row.Data))
            {
                if (unserved.TryGetValue((row.Start, row.Source), out var data) && (extra ??= new MetricFrame(SegmentCount)).TryLoad(data))
                {
                    stored.Add(extra);
                }

                if (scales.TryGetValue(row.Source, out var scale))
                {
                    stored.Scale((float)scale.FactorOf(metric));
                }

                columns.Add(tier, row.Start, row.Source, stored, measuredBefore);
            }
        }, cancellation);
        columns.EndTier();
        return measured;
    }

    private MetricFrame Demand_NeedsLock(HistoryTier tier, long start, MetricFrame cpu)
    {
        if (open!.Of(tier, UnservedCpu.Metric, start, start + 1).FirstOrDefault().Frame is not { } unserved)
        {
            return cpu;
        }

        var demand = new MetricFrame(SegmentCount);
        demand.Add(cpu);
        demand.Add(unserved);
        return demand;
    }

    private async Task HoldAsync(double from, double to, CancellationToken cancellation)
    {
        List<(HistoryTier Tier, long Start)> missing;
        lock (gate)
        {
            missing = [.. open!.Missing(from, to)];
        }

        foreach (var (tier, start) in missing)
        {
            var kept = new Dictionary<LoadMetric, MetricFrame>();
            try
            {
                foreach (var (metric, data) in await table.ReadMeasuredAsync(tier, start, cancellation))
                {
                    if (MetricFrame.Decode(data, SegmentCount) is { } frame)
                    {
                        kept[metric] = frame;
                    }
                }
            }
            catch (DbException) when (start > newestHeld.GetValueOrDefault(tier, began))
            {
                // Nothing of a new frame is stored yet, and polled load cannot be fetched again. The next flush reports the outage.
            }

            newestHeld[tier] = Math.Max(start, newestHeld.GetValueOrDefault(tier, began));
            lock (gate)
            {
                open.Hold(tier, start, kept);
                Opened?.Invoke(tier, start);
            }
        }
    }

    private async Task WriteAsync(List<FrameRow> frames, IReadOnlyCollection<IntakeRow> intakes, CancellationToken cancellation)
    {
        try
        {
            await table.WriteAsync(frames, intakes, cancellation);
        }
        catch
        {
            // Tried again with the next flush, all together: frames and intake state must not come apart.
            lock (gate)
            {
                open?.MarkAllDirty();
            }

            throw;
        }
    }


    private async Task LookForOldestAsync(CancellationToken cancellation)
    {
        var first = await table.OldestAsync(cancellation);
        lock (gate)
        {
            oldest = first;
        }
    }
}
