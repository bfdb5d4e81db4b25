using System.Text.Json;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;

namespace ShardConsole.ControlPlane.Load.Import;

/// <summary>Compares recent imports with measured load, and stores each <see cref="ImportCorrection"/>. One caller at a time.</summary>
internal sealed partial class ImportCorrector(
    ImportStore store, FrameTable table, HistoryStore history, LoadIntake intake, EpisodeStore episodes, ILogger<ImportCorrector> log)
{
    private static readonly TimeSpan CheckedFor = TimeSpan.FromDays(7);

    private readonly MeasuredTotals measured = new(history);
    private Dictionary<long, ImportTotals> totals = [];

    /// <param name="now">Model time up to which load has been reported.</param>
    public async Task CheckAsync(DateTimeOffset now, CancellationToken cancellation)
    {
        var all = await ListAsync(cancellation);
        var recent = all.FindAll(i => now - i.CreatedAt <= CheckedFor);
        await CacheTotalsAsync(all.Where(i => recent.Exists(i.AddsTo)), cancellation);
        if (recent.Count == 0)
        {
            return;
        }

        // A surge says nothing about the level of a log, nor about the usual cost of a request.
        var isSurging = episodes.Log.Open.Any(e => e is { IsOfNodeCpu: true, Risen.Count: > 0 } && now - e.BeganAt < EpisodeTracker.Memory);
        await measured.UpdateAsync(recent.Min(i => i.CreatedAt), now, isSurging ? null : intake.Live, cancellation);
        var stored = table.ReadScales();
        var scales = all.ToDictionary(i => i.Source, i => stored.GetValueOrDefault(i.Source, SourceScale.None));
        var due = recent.FindAll(i => ImportCorrection.IsDue(scales[i.Source], now));
        var ratios = due.ToDictionary(
            i => i.Source, i => ImportCorrection.LoadRatio(SumOf(i, all, scales, s => s.Price * s.Volume), measured.AllSince(i.CreatedAt)));
        foreach (var (source, ratio) in ratios)
        {
            if (ImportCorrection.TypicalCost(scales[source], measured.Costs) is { } cost)
            {
                scales[source] = ImportCorrection.Reprice(scales[source], totals[source].Requests, cost, ratio);
            }
        }

        // All are decided before any is applied, so that logs that add up get the same factor.
        var changed = due.Select(i => (Import: i, Scale: scales[i.Source] with { Volume = VolumeOf(i, all, scales) }))
            .Where(c => c.Scale != stored.GetValueOrDefault(c.Import.Source, SourceScale.None)).ToList();
        if (changed.Count == 0)
        {
            return;
        }

        changed.ForEach(c => scales[c.Import.Source] = c.Scale with { Corrections = c.Scale.Corrections + 1, CorrectedAt = now });
        await table.WriteScalesAsync(scales.Where(s => s.Value.Corrections > 0).ToDictionary(), cancellation);
        changed.ForEach(c => Corrected(log, Math.Abs(c.Import.Source), c.Import.FileName, c.Scale.Price, c.Scale.Volume));
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Import {Id} ({File}) differed from measured load: its price is now scaled by {Price:G3} and its volume by {Volume:G3}")]
    private static partial void Corrected(ILogger logger, long id, string file, double price, double volume);

    private async Task<List<Imported>> ListAsync(CancellationToken cancellation) =>
    [
        .. (await store.ListLogsAsync(cancellation)).Select(row => new Imported(
            (JsonSerializer.Deserialize<ImportSettings>(row.Settings) ?? new ImportSettings()).SourceOf(row.Id),
            row.FileName, row.CreatedAt, row.From!.Value, row.To!.Value)),
    ];

    // The frames of a completed import never change.
    private async Task CacheTotalsAsync(IEnumerable<Imported> imports, CancellationToken cancellation)
    {
        var needed = new Dictionary<long, ImportTotals>();
        foreach (var import in imports)
        {
            needed[import.Source] = totals.GetValueOrDefault(import.Source)
                ?? await ImportTotals.ReadAsync(table, import.Source, import.From, import.To, history.SegmentCount, cancellation);
        }

        totals = needed;
    }

    private double VolumeOf(Imported import, List<Imported> all, Dictionary<long, SourceScale> scales) => ImportCorrection.Rescale(
        scales[import.Source].Volume, SumOf(import, all, scales, s => s.Price), SumOf(import, all, scales, s => s.Price * s.Volume),
        measured.Since(import.CreatedAt));

    private Dictionary<long, double> SumOf(
        Imported import, List<Imported> all, Dictionary<long, SourceScale> scales, Func<SourceScale, double> factor)
    {
        var parts = all.Where(import.AddsTo).Select(i => (totals[i.Source].Cpu, Factor: factor(scales[i.Source]))).ToList();
        return totals[import.Source].Cpu.Keys.ToDictionary(at => at, at => parts.Sum(p => p.Cpu.GetValueOrDefault(at) * p.Factor));
    }

    private sealed record Imported(long Source, string FileName, DateTimeOffset CreatedAt, DateTimeOffset From, DateTimeOffset To)
    {
        /// <summary>The history sums imports of the same time and precedence, such as one log per application server.</summary>
        public bool AddsTo(Imported other) => Math.Sign(Source) == Math.Sign(other.Source) && From <= other.To && other.From <= To;
    }
}
