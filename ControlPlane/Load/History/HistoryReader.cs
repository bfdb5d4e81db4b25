using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Load.History;

/// <summary>
/// Reads the history for pages and scripts. They ask for the same last day again and again, while only its end changes: columns that nothing is added to any more are kept, and of the history
/// only the others are read. Safe for concurrent use; what it answers is shared and not to be changed.
/// </summary>
internal sealed class HistoryReader : IHistoryReader
{
    /// <summary>Values that are kept in all, of all metrics and steps: 64 MiB.</summary>
    private const long MostValues = 16L << 20;

    private readonly HistoryStore history;
    private readonly Lock gate = new();
    private readonly Dictionary<(LoadMetric Metric, int Step), Kept> kept = [];
    private long opened;
    private long reads;

    public HistoryReader(HistoryStore history)
    {
        this.history = history;
        history.Opened += Forget;
    }

    /// <inheritdoc/>
    public int SegmentCount => history.SegmentCount;

    /// <inheritdoc/>
    public DateTimeOffset? Oldest => history.Oldest;

    /// <inheritdoc/>
    public async Task<SegmentMatrix> ReadAsync(LoadMetric metric, DateTimeOffset from, DateTimeOffset to, TimeSpan step, CancellationToken cancellation)
    {
        var (first, last, seconds) = history.Span(from, to, step);
        if (SegmentCount == 0)
        {
            return new SegmentMatrix([], [], []);
        }

        var known = new float[]?[(last - first) / seconds];
        var (version, before) = (history.ReadSourcesVersion(), 0L);
        lock (gate)
        {
            before = opened;
            var columns = Of(metric, seconds, version).Columns;
            for (var i = 0; i < known.Length; i++)
            {
                known[i] = columns.GetValueOrDefault(first + ((long)i * seconds));
            }
        }

        var (begin, end) = (Array.IndexOf(known, null), Array.LastIndexOf(known, null) + 1);
        if (begin >= 0)
        {
            var fresh = await history.ReadAsync(metric, At(begin), At(end), step, isPart: end - begin < known.Length, cancellation);
            fresh.Values.ToArray().CopyTo(known, begin);
            Keep(metric, seconds, version, before, first, known);
        }

        return new SegmentMatrix([.. known.Select((_, i) => At(i))], [.. known.Select(_ => step)], known!);

        DateTimeOffset At(int column) => DateTimeOffset.FromUnixTimeSeconds(first + ((long)column * seconds));
    }

    private void Keep(LoadMetric metric, int step, long version, long before, long first, float[]?[] columns)
    {
        var settled = history.SettledUntil(step);
        lock (gate)
        {
            // What came while it was read may be in it or not. What is too much to be kept beside others is not.
            if (opened != before || (long)columns.Length * SegmentCount > MostValues / 2)
            {
                return;
            }

            var own = Of(metric, step, version);
            for (var i = 0; i < columns.Length && first + ((i + 1L) * step) <= settled; i++)
            {
                own.Columns[first + ((long)i * step)] = columns[i]!;
            }

            while (kept.Values.Sum(k => (long)k.Columns.Count * SegmentCount) > MostValues)
            {
                kept.Remove(kept.MinBy(k => k.Value.ReadAt).Key);
            }
        }
    }

    private Kept Of(LoadMetric metric, int step, long version)
    {
        if (!kept.TryGetValue((metric, step), out var own) || own.Version != version)
        {
            own = kept[(metric, step)] = new Kept(version);
        }

        own.ReadAt = ++reads;
        return own;
    }

    // A frame is added to from now on: what was kept of its time is not all of it any more.
    private void Forget(HistoryTier tier, long start)
    {
        lock (gate)
        {
            opened++;
            foreach (var ((_, step), own) in kept.Where(k => history.TierOf(k.Key.Step) == tier))
            {
                for (var at = start - (start % step); at < start + tier.Seconds(); at += step)
                {
                    own.Columns.Remove(at);
                }
            }
        }
    }

    private sealed class Kept(long version)
    {
        public long Version { get; } = version;

        public Dictionary<long, float[]> Columns { get; } = [];

        public long ReadAt { get; set; }
    }
}
