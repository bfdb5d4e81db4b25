using System.Collections.Concurrent;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>Reads what a view needs and keeps, per view, the scale and the rows, so that neither jumps from one frame to the next. Safe for concurrent use.</summary>
internal sealed class HeatmapSource(
    IClusterQueries queries, IHistoryReader history, IMapHistory maps, IForecastReader forecasts, IPlanDesk plans,
    IImportDesk? imports = null)
{
    private const int KeptViews = 64;

    /// <summary>Real seconds that a frame holds at least: each new one is made of all segments.</summary>
    private const int LeastSeconds = 5;

    /// <summary>Cells of the frames that are kept for deltas, over all views: 64 MiB.</summary>
    private const long KeptCells = 64L << 20;

    private readonly ConcurrentDictionary<string, HeatmapScale> scales = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, IReadOnlyList<HeatmapPattern>> patterns = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, HeatmapFold?> folds = new(StringComparer.Ordinal);
    private readonly Lock gate = new();
    private readonly Dictionary<ulong, HeatmapFrame> sent = [];
    private readonly Queue<ulong> oldest = new();
    private long keptCells;

    /// <summary>The patterns of the last four days; found once an hour of model time and metric.</summary>
    public async Task<IReadOnlyList<HeatmapPattern>> PatternsAsync(LoadMetric metric, CancellationToken cancellation)
    {
        var hour = TimeSpan.FromHours(1);
        var now = queries.Summary().Now.UtcDateTime;
        var to = new DateTimeOffset(now.Ticks - (now.Ticks % hour.Ticks), TimeSpan.Zero);
        var key = $"{metric}|{to.ToUnixTimeSeconds()}";
        if (!patterns.TryGetValue(key, out var found))
        {
            found = HeatmapPatterns.Find(await history.ReadAsync(metric, to - (HeatmapPatterns.Hours * hour), to, hour, cancellation));
            Keep(patterns, key, found);
        }

        return found;
    }

    /// <summary>What a frame of this view depends on at this moment; the same tag means the same frame.</summary>
    public string Tag(HeatmapView view, int maxRows)
    {
        var made = forecasts.Latest(view.Metric)?.MadeAt.ToUnixTimeSeconds() ?? 0;

        // Scores follow a new forecast a moment later, and they decide where hot spots are marked.
        var hot = string.Join(',', JudgedShards().Where(s => s.CrossesAt is not null).Select(s => $"{s.Id}@{s.PeakAt?.UtcTicks}"));

        // A plan's new time changes its effect.
        hot += view.Mode == HeatmapMode.AfterPlan ? string.Join(',', queries.Shards().Select(s => Math.Round(s.PerStepAfterPlan.Sum()))) : "";

        // A failover changes no epoch.
        var map = $"{queries.Map().Epoch}.{maps.Timeline.ChangedAt?.ToUnixTimeMilliseconds()}";
        return $"{SequenceOf(view, queries.Summary().Now, queries.Summary().ClockFactor)}-{map}-{made}-{maxRows}-"
            + $"{StringComparer.Ordinal.GetHashCode(view.ToQuery() + hot):x8}";
    }

    /// <summary>Keeps a frame that is sent, so that the reader's next one can build on it.</summary>
    public void Remember(HeatmapFrame frame)
    {
        var id = HeatmapDelta.IdOf(frame);
        lock (gate)
        {
            if (frame.Cells.Length > KeptCells / 2 || !sent.TryAdd(id, frame))
            {
                return;
            }

            oldest.Enqueue(id);
            keptCells += frame.Cells.Length;
            while (keptCells > KeptCells)
            {
                sent.Remove(oldest.Dequeue(), out var forgotten);
                keptCells -= forgotten!.Cells.Length;
            }
        }
    }

    /// <summary>What changed since the frame of an id; null where that one is not kept any more or the whole frame is needed.</summary>
    public HeatmapDelta? Since(ulong id, HeatmapFrame next)
    {
        HeatmapFrame? before;
        lock (gate)
        {
            before = sent.GetValueOrDefault(id);
        }

        return before is null ? null : HeatmapDelta.Of(before, next);
    }

    /// <summary>The frame, or why there is none ("unavailable" before the cluster was founded, "not-found" for an unknown node, shard or plan).</summary>
    public async Task<(HeatmapFrame? Frame, Outcome Outcome)> ReadAsync(HeatmapView view, int maxRows, CancellationToken cancellation)
    {
        if (queries.Map().SegmentCount == 0)
        {
            return (null, new Outcome("unavailable", "The cluster has no shard map yet. Retry once it has been bootstrapped."));
        }

        if (view.Node is not null && queries.Nodes().All(n => n.Name != view.Node) && !OnceHad(s => s.LeaderName == view.Node))
        {
            return (null, new Outcome("not-found", $"Node {view.Node} was not found. Use node= for a node name and shard= for a shard number."));
        }

        if (view.Shard > 0 && queries.Map().Find(new ShardId((ushort)view.Shard)) is null && !OnceHad(s => s.Id.Value == view.Shard))
        {
            return (null, new Outcome("not-found", $"Shard {new ShardId((ushort)view.Shard)} was not found."));
        }

        PlanDetail? plan = null;
        if (view.Mode == HeatmapMode.AfterPlan)
        {
            plan = view.Plan is null ? null : await plans.FindAsync(view.Plan, cancellation);
            if (plan is null)
            {
                return (null, new Outcome("not-found", $"{(view.Plan is null ? "" : $"Plan {view.Plan} was not found. ")}mode=ap requires plan= with a plan id, or at least its first four characters."));
            }
        }

        var scaleKey = view.Unzoomed with { Plan = null, Mode = view.Mode == HeatmapMode.Error ? HeatmapMode.Error : HeatmapMode.ActualAndForecast, Order = HeatmapOrder.Keyspace, Node = null, Shard = 0 };
        HeatmapScale? scale = null;
        if (view.IsZoomed)
        {
            if (!scales.TryGetValue(scaleKey.ToQuery(), out var kept))
            {
                kept = HeatmapBuilder.Build(await GatherAsync(scaleKey, maxRows, null, cancellation)).Scale;
                Keep(scales, scaleKey.ToQuery(), kept);
            }

            scale = kept;
        }

        var input = await GatherAsync(view, maxRows, plan, cancellation) with { Scale = scale, LastScale = scales.TryGetValue(scaleKey.ToQuery(), out var last) ? last : null };
        var foldKey = $"{(view with { Brightness = 0, Pin = null }).ToQuery()}|{maxRows}";
        input = input with { Fold = folds.GetValueOrDefault(foldKey) };
        var frame = HeatmapBuilder.Build(input, out var rows);
        var (estimated, generated) = (ImportedUntil(frame, isGenerated: false), ImportedUntil(frame, isGenerated: true));
        frame = frame with { Marks = frame.Marks with { EstimatedUntil = estimated, GeneratedUntil = generated } };
        Keep(folds, foldKey, rows);
        if (!view.IsZoomed && !view.IsFiltered)
        {
            Keep(scales, scaleKey.ToQuery(), frame.Scale);
        }

        return (frame, new Outcome(null, ""));
    }

    /// <summary>The shards that owned some segments at a time, with their leaders. Without segments, it is the one shard.</summary>
    public IReadOnlyList<ShardPlacement> OwnersAt(DateTimeOffset time, IReadOnlyList<int> segments, ShardId shard)
    {
        var map = maps.Timeline.At(time);
        var wanted = segments.Select(segment => map.Owners.ElementAtOrDefault(segment)).DefaultIfEmpty(shard).ToHashSet();
        return [.. map.Shards.Where(placement => wanted.Contains(placement.Id))];
    }

    private List<ShardRow> JudgedShards()
    {
        var shards = queries.Shards();
        return [.. shards.Select(new HotSpots(queries.Nodes(), shards).Judged)];
    }

    private bool OnceHad(Func<ShardPlacement, bool> isMeant) =>
        new MapPeriod(maps.Timeline, DateTimeOffset.MinValue, DateTimeOffset.MaxValue).Placements.Any(isMeant);

    private long ImportedUntil(HeatmapFrame frame, bool isGenerated) => frame.FirstForecastColumn == 0 ? 0 : imports?.List()
        .Where(row => row.State == "done" && row.IsGenerated == isGenerated)
        .Where(row => row.To > frame.Columns[0].Start && row.From <= frame.Columns[frame.FirstForecastColumn - 1].Start)
        .Max(row => row.To)?.ToUnixTimeMilliseconds() ?? 0;

    private async Task<HeatmapInput> GatherAsync(HeatmapView view, int maxRows, PlanDetail? plan, CancellationToken cancellation)
    {
        var summary = queries.Summary();
        var (columns, values, forecasted) = (new List<HeatmapColumn>(), new List<float[]>(), new List<float[]>());
        var tiers = HeatmapTiers.Of(view, summary.Now);
        for (var t = 0; t < tiers.Count; t++)
        {
            var matrix = await history.ReadAsync(view.Metric, tiers[t].From, tiers[t].To, tiers[t].Step, cancellation);
            for (var c = 0; c < matrix.Starts.Count; c++)
            {
                columns.Add(new HeatmapColumn(matrix.Starts[c], matrix.Spans[c], (byte)t, 0));
                values.Add(matrix.Values[c]);
            }
        }

        if (view.Mode == HeatmapMode.Error && columns.Count > 0)
        {
            forecasted = await ForecastedAsync(view, columns, cancellation);
        }

        var first = columns.Count;
        var (low, high) = (new List<float[]>(), new List<float[]>());
        var newest = view.Mode == HeatmapMode.Error || view.AheadHours == 0 ? null : forecasts.Latest(view.Metric);
        var end = view.To ?? summary.Now.AddHours(view.AheadHours);
        var ahead = AheadOf(newest).Where(step => step.Start + step.Span > summary.Now && !(step.Start + step.Span <= view.From));
        foreach (var step in ahead.TakeWhile(step => step.Start < end && columns.Count < HeatmapTiers.MaxColumns))
        {
            columns.Add(new HeatmapColumn(step.Start, step.Span, (byte)(tiers.Count + (step.Span > ForecastInput.Bucket ? 1 : 0)), 1));
            values.Add(step.Values);
            low.Add(step.Low);
            high.Add(step.High);
        }

        return new HeatmapInput(
            view, Math.Clamp(maxRows, 1, HeatmapInput.MaxHeight), summary.Now, SequenceOf(view, summary.Now, summary.ClockFactor), queries.Map(),
            [.. queries.Nodes().OrderBy(n => n.Name, StringComparer.Ordinal)], JudgedShards(), columns, first, values, low, high,
            newest?.MadeAt, view.Mode == HeatmapMode.Error ? forecasted : null, null, null, plan)
        {
            Maps = maps.Timeline,
            Layout = queries.OwnLayout(),
            Capabilities = summary.Capabilities,
            Terms = summary.Terms,
        };
    }

    // The heading names the likely peak, so the cells show that load, unless the planning horizon is shorter than the forecast.
    private IEnumerable<ForecastColumn> AheadOf(ForecastFrame? frame)
    {
        if (frame is null)
        {
            return [];
        }

        var likely = frame.Metric == LoadMetric.Cpu ? queries.LikelyLoad() : null;
        var isWhole = likely?.SegmentCount == frame.Mean[0].Length && likely.Starts[^1] + likely.Spans[^1] > frame.Starts[^1];
        return isWhole ? ForecastColumn.Of(likely!) : ForecastColumn.Of(frame);
    }

    // About a day at a time: weeks of forecasts an hour ahead are thousands of columns of all segments.
    private async Task<List<float[]>> ForecastedAsync(HeatmapView view, List<HeatmapColumn> columns, CancellationToken cancellation)
    {
        var forecasted = new List<float[]>(columns.Count);
        foreach (var day in columns.GroupBy(c => c.Start.UtcTicks / TimeSpan.TicksPerDay).Select(g => g.ToList()))
        {
            // A step of an hour may have begun before the first of them.
            var kept = await forecasts.ForecastOfThePastAsync(view.Metric, view.Lead, day[0].Start.AddHours(-1), day[^1].Start + day[^1].Span, cancellation);
            forecasted.AddRange(day.Select(c => PastForecast.Of(kept, c.Start, c.Start + c.Span, history.SegmentCount)));
        }

        return forecasted;
    }

    /// <summary>Number of a view's frame at a moment: a whole view changes with the minute, a zoomed one with its ten-second columns, and on a fast clock neither more often than people look.</summary>
    internal static uint SequenceOf(HeatmapView view, DateTimeOffset now, double clockFactor) =>
        (uint)(now.ToUnixTimeSeconds() / Math.Max(view.IsZoomed || view.Range.TotalHours < 1 ? 10 : 60, (long)(LeastSeconds * clockFactor)));

    private static void Keep<T>(ConcurrentDictionary<string, T> kept, string key, T value)
    {
        if (kept.Count >= KeptViews && !kept.ContainsKey(key))
        {
            kept.Clear();
        }

        kept[key] = value;
    }
}
