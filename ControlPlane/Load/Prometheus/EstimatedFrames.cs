using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Prometheus.Core;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Load.Prometheus;

/// <summary>Turns the history of shards into frames of segments. CPU gets five-minute and hourly frames, the rest hourly ones.</summary>
internal sealed class EstimatedFrames(FrameTable table, IReadOnlyList<int> owners)
{
    private const int Hour = 3600, Day = 24 * Hour, ComparedSteps = 3;
    private const double MinCoverage = 0.9;

    private static readonly LoadMetric[] Metrics =
        [LoadMetric.Cpu, LoadMetric.FollowerCpu, LoadMetric.BytesIn, LoadMetric.BytesOut, LoadMetric.DataBytes, LoadMetric.Keys];

    /// <summary>Divides the history by the shares of the last measured day, or of as much of it as there is.</summary>
    /// <exception cref="PrometheusException">Nothing was measured.</exception>
    public async Task<List<FrameRow>> DivideAsync(ShardHistory history, DateTimeOffset now, CancellationToken cancellation)
    {
        var rows = new List<FrameRow>();
        foreach (var metric in Metrics)
        {
            var isLevel = metric is LoadMetric.DataBytes or LoadMetric.Keys;
            var hours = await MeasuredHoursAsync(metric, now, cancellation);
            if (metric == LoadMetric.Cpu && hours.Count == 0)
            {
                throw new PrometheusException(
                    "No load was measured in the last day, and the import divides history by it. Let the control plane run for a minute.");
            }

            var weights = Mean(hours.Select(hour => hour.Values).TakeLast(isLevel ? 1 : 24));
            var steps = history.Steps.Where(step => step.Values.GetValueOrDefault(metric)?.All(double.IsFinite) == true).ToList();

            // used_memory includes buffers and the server's own structures, which the measured size of the data does not.
            var overhead = metric == LoadMetric.DataBytes && steps is [.., var last] && hours.Count > 0
                ? (last.Values[metric].Sum() - SlotSplit.Sum(weights, owners, 1)[0]) : 0;
            var columns = steps.Select(step => (step.At, SlotSplit.Divide(
                [.. step.Values[metric].Select(value => Math.Max(0, value - (overhead / step.Values[metric].Length)))], owners, weights)));
            rows.AddRange(Encode(metric, columns, 0));
        }

        return rows;
    }

    /// <summary>The CPU of each shard in the last steps of the past day in which nearly all segments were measured.</summary>
    public async Task<List<ShardStep>> LastMeasuredAsync(DateTimeOffset now, CancellationToken cancellation)
    {
        var end = now.ToUnixTimeSeconds() + 1;
        var frames = await table.ReadAsync(HistoryTier.FiveMinutes, LoadMetric.Cpu, end - Day, end, cancellation);
        var measured = frames.Where(frame => frame.Source == HistoryColumns.Measured).OrderBy(frame => frame.Start).TakeLast(ComparedSteps);
        return
        [
            .. Decode(measured, HistoryTier.FiveMinutes).Where(column => column.Values.Count(float.IsFinite) >= MinCoverage * owners.Count)
                .Select(column => new ShardStep(
                    column.At,
                    new Dictionary<LoadMetric, double[]> { [LoadMetric.Cpu] = SlotSplit.Sum(column.Values, owners, owners.Max() + 1) })),
        ];
    }

    /// <summary>Divides the CPU again, each hour by the shares of that hour of the last day. Null until a whole day was measured.</summary>
    public async Task<List<FrameRow>?> RefineAsync(Estimate estimate, DateTimeOffset now, CancellationToken cancellation)
    {
        var hours = await MeasuredHoursAsync(LoadMetric.Cpu, now, cancellation);
        if (hours.Count < 24)
        {
            return null;
        }

        var weights = hours.GroupBy(hour => hour.At % Day / Hour).ToDictionary(same => same.Key, same => Mean(same.Select(h => h.Values)));
        var (allDay, shards) = (Mean(weights.Values), owners.Max() + 1);
        var frames = await table.ReadAsync(HistoryTier.FiveMinutes, LoadMetric.Cpu, 0, estimate.To.ToUnixTimeSeconds(), cancellation);
        var columns = Decode(frames.Where(frame => frame.Source == estimate.Import), HistoryTier.FiveMinutes).Select(column => (
            column.At,
            SlotSplit.Divide(
                SlotSplit.Sum(column.Values, owners, column.At < estimate.LayoutSince ? 1 : shards), owners,
                weights.GetValueOrDefault(column.At % Day / Hour, allDay))));
        return [.. Encode(LoadMetric.Cpu, columns, estimate.Import)];
    }

    private async Task<List<(long At, float[] Values)>> MeasuredHoursAsync(
        LoadMetric metric, DateTimeOffset now, CancellationToken cancellation)
    {
        var end = now.ToUnixTimeSeconds() + 1;
        var frames = await table.ReadAsync(HistoryTier.Hour, metric, HistoryTier.Hour.StartOf(end - Day), end, cancellation);
        return [.. Decode(frames.Where(frame => frame.Source == HistoryColumns.Measured), HistoryTier.Hour)];
    }

    private IEnumerable<(long At, float[] Values)> Decode(IEnumerable<FrameRow> rows, HistoryTier tier) =>
        from row in rows
        let frame = MetricFrame.Decode(row.Data, owners.Count)
        where frame is not null
        select (row.Start, owners.Select((_, segment) => frame.Mean(segment, (LoadMetric)row.Metric, tier.Seconds())).ToArray());

    private float[] Mean(IEnumerable<float[]> columns) => columns.ToList() is var all
        ? [.. owners.Select((_, segment) => all.Select(column => column[segment]).Where(float.IsFinite).DefaultIfEmpty().Average())] : [];

    private IEnumerable<FrameRow> Encode(LoadMetric metric, IEnumerable<(long At, float[] Values)> columns, long source)
    {
        FrameRow Row(HistoryTier tier, long start, MetricFrame frame) =>
            new() { Tier = (byte)tier, Metric = (byte)metric, Start = start, Source = source, Data = frame.Encode(metric) };

        (long Start, MetricFrame Frame)? hour = null;
        foreach (var (at, values) in columns)
        {
            if (hour is { } full && full.Start != HistoryTier.Hour.StartOf(at))
            {
                yield return Row(HistoryTier.Hour, full.Start, full.Frame);
                hour = null;
            }

            var frame = new MetricFrame(owners.Count);
            for (var segment = 0; segment < values.Length; segment++)
            {
                frame.Add(segment, values[segment], ExporterHistory.StepSeconds, covers: true);
            }

            (hour ??= (HistoryTier.Hour.StartOf(at), new MetricFrame(owners.Count))).Frame.Add(frame);
            if (metric == LoadMetric.Cpu)
            {
                yield return Row(HistoryTier.FiveMinutes, at, frame);
            }
        }

        if (hour is { } rest)
        {
            yield return Row(HistoryTier.Hour, rest.Start, rest.Frame);
        }
    }
}
