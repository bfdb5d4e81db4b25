using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Load.History;

/// <summary>
/// Kept forecasts: the newest whole, in memory and in the database; of older ones what was said 1 h and 24 h ahead (<see cref="KeptStep"/>).
/// What is said of an hour a day ahead is kept once, not by each forecast anew. Safe for concurrent use; one writer.
/// </summary>
internal sealed class ForecastStore(IDbContextFactory<ControlPlaneDb> databases, HistoryOptions options) : IForecastReader
{
    // Per metric: begin of the newest hour that is kept a day ahead.
    private readonly Dictionary<LoadMetric, DateTimeOffset> dayAhead = [];
    private volatile Snapshot newest = new([], []);

    /// <summary>Raised after a forecast was stored. Handlers must not block.</summary>
    public event Action? Changed;

    /// <inheritdoc/>
    public ForecastFrame? Latest(LoadMetric metric) => newest.Frames.GetValueOrDefault(metric);

    /// <inheritdoc/>
    public ForecastResult? LatestResult(LoadMetric metric) => newest.Results.GetValueOrDefault(metric);

    /// <summary>Reads back the newest forecast of the last run.</summary>
    public async Task LoadAsync(CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        var rows = await db.Forecasts.AsNoTracking().Where(f => f.Lead == 0).ToListAsync(cancellation);
        var frames = new Dictionary<LoadMetric, ForecastFrame>();
        foreach (var row in rows)
        {
            if (ForecastCodec.Decode(row.MadeAt, (LoadMetric)row.Metric, row.Data) is { } frame)
            {
                frames[(LoadMetric)row.Metric] = frame;
            }
        }

        newest = new Snapshot(frames, []);
    }

    /// <summary>Stores the forecasts of one run, one per metric, all made at the same moment.</summary>
    public async Task SaveAsync(IReadOnlyCollection<ForecastResult> results, CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellation);
        foreach (var result in results)
        {
            var frame = result.Frame;
            await UpsertAsync(db, 0, frame, 0, ForecastCodec.Encode(frame), cancellation);
            foreach (var lead in new[] { 1, 24 })
            {
                if (StepBefore(frame, TimeSpan.FromHours(lead)) is { } step && (lead == 1 || IsDue(frame, step)))
                {
                    var data = KeptStep.Encode(result, step);
                    await UpsertAsync(db, (byte)lead, frame, frame.Starts[step].ToUnixTimeSeconds(), data, cancellation);
                }
            }
        }

        await transaction.CommitAsync(cancellation);
        newest = new Snapshot(results.ToDictionary(r => r.Frame.Metric, r => r.Frame), results.ToDictionary(r => r.Frame.Metric));
        Changed?.Invoke();
    }

    /// <inheritdoc/>
    public async Task<SegmentMatrix> ForecastOfThePastAsync(
        LoadMetric metric, TimeSpan lead, DateTimeOffset from, DateTimeOffset to, CancellationToken cancellation)
    {
        var hours = (byte)lead.TotalHours;
        if (hours is not (1 or 24) || lead != TimeSpan.FromHours(hours))
        {
            throw new ArgumentException($"Forecasts are kept 1 h and 24 h ahead, not {lead}.", nameof(lead));
        }

        var kept = await ReadAsync(metric, hours, from, to, cancellation);
        var span = hours == 1 ? TimeSpan.FromMinutes(5) : TimeSpan.FromHours(1);
        return new SegmentMatrix([.. kept.Select(r => r.At)], [.. kept.Select(_ => span)], [.. kept.Select(r => r.Mean)]);
    }

    /// <summary>What had been forecast for the steps that begin in [from, to), ascending.</summary>
    /// <param name="leadHours">1 or 24.</param>
    public async Task<IReadOnlyList<KeptStep>> KeptAsync(
        LoadMetric metric, int leadHours, DateTimeOffset from, DateTimeOffset to, CancellationToken cancellation)
    {
        var steps = await ReadAsync(metric, (byte)leadHours, from, to, cancellation);
        if (!steps.Exists(s => s.LacksBand))
        {
            return steps;
        }

        var cpu = (await ReadAsync(LoadMetric.Cpu, (byte)leadHours, from, to, cancellation)).ToDictionary(s => s.At);
        return [.. steps.Select(s => s.LacksBand ? s.WithBandOf(cpu.GetValueOrDefault(s.At)) : s).OfType<KeptStep>()];
    }

    /// <summary>Deletes what is older than it is kept.</summary>
    public async Task<int> TrimAsync(DateTimeOffset modelNow, CancellationToken cancellation)
    {
        var before = modelNow.AddDays(-options.ForecastDays).ToUnixTimeSeconds();
        await using var db = await databases.CreateDbContextAsync(cancellation);
        return await db.Forecasts.Where(f => f.Lead != 0 && f.Target < before).ExecuteDeleteAsync(cancellation);
    }

    private async Task<List<KeptStep>> ReadAsync(
        LoadMetric metric, byte lead, DateTimeOffset from, DateTimeOffset to, CancellationToken cancellation)
    {
        var (number, first, last) = ((byte)metric, from.ToUnixTimeSeconds(), to.ToUnixTimeSeconds());
        await using var db = await databases.CreateDbContextAsync(cancellation);
        var rows = await db.Forecasts.AsNoTracking()
            .Where(f => f.Lead == lead && f.Metric == number && f.Target >= first && f.Target < last)
            .OrderBy(f => f.Target).Take(options.MaxColumns).ToListAsync(cancellation);
        return [.. rows.Select(r => KeptStep.Decode(DateTimeOffset.FromUnixTimeSeconds(r.Target), r.Data)).OfType<KeptStep>()];
    }

    // Whether the next forecast would come too late for what follows on the hour that is kept: between two of them nothing is missing.
    private bool IsDue(ForecastFrame frame, int step)
    {
        var since = newest.Frames.TryGetValue(frame.Metric, out var before) && frame.MadeAt > before.MadeAt ? frame.MadeAt - before.MadeAt : TimeSpan.Zero;
        if (since > TimeSpan.Zero && dayAhead.TryGetValue(frame.Metric, out var kept) && frame.Starts[step] > kept && frame.Starts[step] + since <= kept + frame.Spans[step])
        {
            return false;
        }

        dayAhead[frame.Metric] = frame.Starts[step];
        return true;
    }

    /// <summary>The step that ends <paramref name="lead"/> after the forecast was made; null where none does.</summary>
    private static int? StepBefore(ForecastFrame frame, TimeSpan lead)
    {
        for (var step = 0; step < frame.Starts.Count; step++)
        {
            if (frame.Starts[step] < frame.MadeAt + lead && frame.Starts[step] + frame.Spans[step] >= frame.MadeAt + lead)
            {
                return step;
            }
        }

        return null;
    }

    private static Task<int> UpsertAsync(ControlPlaneDb db, byte lead, ForecastFrame frame, long target, byte[] data, CancellationToken cancellation)
    {
        var (metric, madeAt) = ((int)frame.Metric, frame.MadeAt.ToUnixTimeMilliseconds());
        return db.Database.ExecuteSqlAsync(
            $"""
            INSERT INTO forecasts ("Lead", "Metric", "Target", "MadeAt", "Data") VALUES ({(int)lead}, {metric}, {target}, {madeAt}, {data})
            ON CONFLICT ("Lead", "Metric", "Target") DO UPDATE SET "MadeAt" = excluded."MadeAt", "Data" = excluded."Data"
            """,
            cancellation);
    }

    private sealed record Snapshot(Dictionary<LoadMetric, ForecastFrame> Frames, Dictionary<LoadMetric, ForecastResult> Results);
}
