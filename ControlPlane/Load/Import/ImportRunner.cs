using System.Globalization;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Patterns;
using ShardConsole.ControlPlane.Load.AccessLog;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.QueryLogs;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Load.Import;

/// <summary>How far an import is, or how it ended.</summary>
/// <param name="Failure">Why nothing was imported; null where it went well so far.</param>
/// <param name="From">First moment in the history, model time; null before the end.</param>
internal sealed record ImportProgress(
    long BytesRead, long BytesTotal, long Rows, long Rejected, IReadOnlyList<string> FirstRejected, DateTimeOffset? From, DateTimeOffset? To, string? Failure)
{
    /// <summary>Share of its history that is written, 0..1: begins when the whole file is read.</summary>
    public double Written { get; init; }

    /// <summary>What was understood of the file; null before a request was read.</summary>
    public string? Summary { get; init; }

    /// <summary>What was assumed about the file.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}

/// <summary>What an import is made with.</summary>
/// <param name="Source">The import's id.</param>
/// <param name="Segments">Segments of the cluster.</param>
/// <param name="Factor">Model seconds per real second.</param>
/// <param name="Now">Model time.</param>
/// <param name="Cost">CPU µs of a read, a write, and a write for a follower.</param>
internal sealed record ImportTask(
    string Path, ImportSettings Settings, long Source, int Segments, double Factor, DateTimeOffset Now, (double Read, double Write, double Follow) Cost)
{
    /// <summary>The log, if it is not a file at <see cref="Path"/>.</summary>
    public Stream? Content { get; init; }

    /// <summary>Mark of its frames.</summary>
    public long Frames => Settings.SourceOf(Source);

    /// <summary>The segment of each slot; null where segments are equal runs of slots.</summary>
    public SlotLayout? Layout { get; init; }

    /// <summary>Where the accesses are gathered, for their patterns; null: nowhere.</summary>
    public AccessSketch? Patterns { get; init; }

    /// <inheritdoc cref="ReadOptions.IsCommandLine"/>
    public bool IsCommandLine { get; init; }
}

/// <summary>Reads one log into the history.</summary>
internal static class ImportRunner
{
    /// <summary>Rows between two looks at the clock.</summary>
    private const int RowsPerLook = 1000;

    private static readonly TimeSpan ReportEvery = TimeSpan.FromSeconds(1);

    /// <summary>Frames of one transaction.</summary>
    private const int BatchFrames = 500;

    // Of the finest tier's buckets.
    private const double FinestSeconds = 10;

    /// <summary>Runs an import to its end. Nothing of a failed or cancelled one stays.</summary>
    /// <param name="task">What to import.</param>
    /// <param name="table">Where to.</param>
    /// <param name="options">How long history is kept.</param>
    /// <param name="progress">Called about once a second, while the file is read and while its history is written.</param>
    /// <param name="time">Tells when a second has passed.</param>
    /// <param name="cancellation">Ends the import.</param>
    public static async Task<ImportProgress> RunAsync(
        ImportTask task, FrameTable table, HistoryOptions options, Action<ImportProgress> progress, TimeProvider time, CancellationToken cancellation)
    {
        // What an earlier try of the same import may have left.
        await table.RemoveAsync(task.Frames, cancellation);
        var reading = task.Settings.Reading(task.IsCommandLine);
        using var reader = new LogReader(task.Content ?? new FileStream(task.Path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, 1 << 16), reading, cancellation);
        var counts = new ImportCounts(task.Segments, options);
        var periods = task.Patterns is null ? null : new LogPeriods(task.Patterns);
        var reported = time.GetTimestamp();
        foreach (var request in reader.Read())
        {
            Count(counts, periods, request, reader.Rows, task);
            if (reader.Rows % RowsPerLook == 0 && time.GetElapsedTime(reported) >= ReportEvery)
            {
                reported = time.GetTimestamp();
                progress(At(reader));
                cancellation.ThrowIfCancellationRequested();
                await Task.Yield();
            }
        }

        if (reader.Failure is not null || counts.Close() is not { } log)
        {
            return At(reader);
        }

        var read = WithLeftOut(At(reader), log, options);
        read = log.Gaps.Count == 0 ? read : read with { Warnings = [.. read.Warnings, LogGaps.Warning(log.Gaps)] };
        var shift = ImportFrames.Shift(log, task.Settings.Shift, task.Now, options.Retention(HistoryTier.FiveMinutes), reading.Zone);
        try
        {
            var lists = ImportFrames.Count(log);
            var frames = ImportFrames.Of(log, shift, task.Segments, task.Factor, task.Cost, task.Frames);
            await WriteAsync(frames, table, Report, cancellation);

            void Report(int written)
            {
                if (time.GetElapsedTime(reported) >= ReportEvery)
                {
                    reported = time.GetTimestamp();
                    progress(read with { Written = Math.Min(1, written / lists) });
                }
            }
        }
        catch
        {
            // Cancelled, or the disk is full.
            await table.RemoveAsync(task.Frames, CancellationToken.None);
            throw;
        }

        if (log.Last + shift > task.Now || log.Last + shift < task.Now - options.Retention(HistoryTier.FiveMinutes))
        {
            var advice = $"forecasts will not use it; set {reading.Option("--shift")} to Auto";
            var problem = log.First + shift > task.Now ? $"the log lies in the future, so {advice}."
                : log.Last + shift > task.Now ? $"the log ends in the future; check {reading.Option("--zone")}."
                : $"the log is older than the retained history, so {advice}.";
            read = read with { Warnings = [.. read.Warnings, problem] };
        }

        return read with { From = log.First + shift, To = log.Last + shift, Written = 1 };
    }

    /// <summary>Rows that fell out of the log count as rejected, and the reasons come first.</summary>
    private static ImportProgress WithLeftOut(ImportProgress read, CountedLog log, HistoryOptions options)
    {
        var reasons = new List<string>();
        if (log.Apart > 0)
        {
            reasons.Add(string.Create(CultureInfo.InvariantCulture, $"{Rows(log.Apart)} skipped: more than {LogDays.ApartDays} days from the rest of the log, probably a wrong timestamp"));
        }

        if (log.TooOld > 0)
        {
            reasons.Add(string.Create(CultureInfo.InvariantCulture, $"{Rows(log.TooOld)} skipped: more than {options.FiveMinutesDays} days before the log's end, the retention of history"));
        }

        var leftOut = log.Apart + log.TooOld;
        return read with { Rows = read.Rows - leftOut, Rejected = read.Rejected + leftOut, FirstRejected = [.. reasons, .. read.FirstRejected] };

        static string Rows(long count) => string.Create(CultureInfo.InvariantCulture, $"{count} row{(count == 1 ? "" : "s")}");
    }

    private static void Count(ImportCounts counts, LogPeriods? periods, LoggedRequest request, long row, ImportTask task)
    {
        var segment = (task.Layout ?? SlotLayout.Even(task.Segments)).SegmentOf(Slot.Of(RawText.Encode(request.Key))).Value;
        if (task.Patterns is { } patterns)
        {
            PatternKeeper.Take(patterns, request.At, segment, RawText.Escape(request.Key), request.Client);
            periods?.Add(segment);
        }

        var (amplify, spread) = (task.Settings.Amplify, task.Settings.SpreadSeconds);
        var pieces = (int)Math.Clamp(Math.Ceiling(spread / FinestSeconds), 1, amplify);
        for (var piece = 0; piece < pieces; piece++)
        {
            var (from, to) = ((int)((long)amplify * piece / pieces), (int)((long)amplify * (piece + 1) / pieces));
            var writes = request.IsWrite ? to - from : 0;
            for (var i = from; i < to && !request.IsWrite && task.Settings.WriteShare > 0; i++)
            {
                // Numbered as a replay without a spread numbers what it sends, so that both choose the same reads.
                var sequence = ((row - 1) * amplify) + i + 1;
                writes += DerivedKeys.TurnsIntoWrite(sequence, task.Settings.WriteShare) ? 1 : 0;
            }

            counts.Add(AmplifiedLog.DueAt(request.At, from, amplify, spread), segment, to - from - writes, writes, isRow: piece == 0);
        }
    }

    private static async Task WriteAsync(IEnumerable<List<FrameRow>> frames, FrameTable table, Action<int> written, CancellationToken cancellation)
    {
        var batch = new List<FrameRow>();
        var lists = 0;
        foreach (var rows in frames)
        {
            lists++;
            batch.AddRange(rows);
            if (batch.Count >= BatchFrames)
            {
                await table.WriteAsync(batch, [], cancellation);
                batch.Clear();
                written(lists);
            }
        }

        await table.WriteAsync(batch, [], cancellation);
    }

    private static ImportProgress At(LogReader reader) =>
        new(reader.BytesRead, reader.BytesTotal, reader.Rows, reader.Rejected, [.. reader.FirstRejected], null, null, reader.Failure)
        {
            Summary = reader.Summary,
            Warnings = reader.Warnings,
        };
}
