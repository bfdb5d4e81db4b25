using System.Text.Json;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.ControlPlane.Load.Prometheus.Core;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Load.Prometheus;

/// <summary>A history that was read and divided, and is not stored yet.</summary>
internal sealed record PreparedImport(string Name, PrometheusPreview Preview, Estimate Estimate, List<FrameRow> Frames);

/// <summary>Imports the history of redis_exporter in two steps, so that a preview can come between them.</summary>
internal sealed class PrometheusImport(EstimateStore store, FrameTable table)
{
    private const double ShorterShare = 0.75;

    /// <summary>The limit for one query.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <param name="clockFactor">Model seconds per real second.</param>
    /// <exception cref="PrometheusException">There is nothing to import.</exception>
    public async Task<PreparedImport> PrepareAsync(
        PrometheusSource source, DateTimeOffset now, double clockFactor, CancellationToken cancellation)
    {
        var selector = ExporterQueries.Selector(source.Selector?.Trim() ?? "") is { Length: <= 2000 } valid ? valid
            : throw new PrometheusException("The selector is not a list of label matchers. Write it as {job=\"valkey\"}.");
        var days = (source.Days ?? PrometheusSource.DefaultDays) is >= 1 and <= PrometheusSource.MaxDays and var given ? given
            : throw new PrometheusException($"{source.Days} days is outside 1..{PrometheusSource.MaxDays}.");
        using var client = new PrometheusClient(source, Timeout);
        var cluster = await store.ReadClusterAsync(cancellation) ?? throw new PrometheusException(
            "This control plane has not seen a Valkey or Redis Cluster. Start it with --redis HOST:PORT, and let it run for a minute.");
        if (clockFactor != 1)
        {
            throw new PrometheusException(
                $"This control plane's clock runs {clockFactor} times as fast as that of Prometheus. Use --clock 1.");
        }

        // Matching comes first, so that a wrong selector costs Prometheus one small query.
        var current = await client.InstantAsync(ExporterQueries.Current(selector), cancellation);
        _ = new ServerMatch(current, cluster, selector);
        var (steps, series) = (days * 86_400 / ExporterHistory.StepSeconds, new Dictionary<Signal, IReadOnlyList<ExporterSeries>>());
        var from = HistoryTier.FiveMinutes.StartOf(now.AddDays(-days).ToUnixTimeSeconds());
        foreach (var signal in Enum.GetValues<Signal>())
        {
            series[signal] = await client.RangeAsync(ExporterQueries.Of(signal, selector), from, steps, cancellation);
        }

        var history = ShardHistory.Of(new ExporterHistory(from, steps, current, series), cluster, selector);
        if (await store.FindOverlapAsync(history.Preview, cancellation) is { } log)
        {
            throw new PrometheusException(
                $"The imported log {log} covers some of these days, and the two would add up. Delete that import first.");
        }

        var (frames, preview) = (new EstimatedFrames(table, cluster.Owners), history.Preview);
        var doubts = LoadComparison.Doubts(history.Steps, await frames.LastMeasuredAsync(now, cancellation), cluster);
        string[] warnings =
        [
            .. HistoryDoubt.Warnings(doubts, cluster.CapacityMillicores), .. preview.Warnings,
            .. await store.ReadSpanAsync(cancellation) is { } replaced && preview.To - preview.From < ShorterShare * replaced
                ? [$"This import replaces a longer one of {Show.Number(replaced.TotalDays)} days. Check the days and the retention."]
                : Array.Empty<string>(),
        ];
        return new PreparedImport(
            source.ToString(), preview with { Warnings = warnings },
            new Estimate(0, preview.To, cluster.Owners, history.LayoutSince, IsRefined: false),
            await frames.DivideAsync(history, now, cancellation));
    }

    public async Task<PrometheusPreview> KeepAsync(PreparedImport import, string by, DateTimeOffset now, CancellationToken cancellation)
    {
        var preview = import.Preview;
        var row = new ImportLogRow
        {
            FileName = import.Name,
            State = ImportStore.Done,
            Settings = JsonSerializer.Serialize(new { preview.Summary, preview.Warnings, IsEstimated = true }),
            By = by,
            CreatedAt = now,
            From = preview.From,
            To = preview.To,
        };
        return preview with { Id = await store.AddAsync(row, import.Estimate, import.Frames, cancellation) };
    }
}
