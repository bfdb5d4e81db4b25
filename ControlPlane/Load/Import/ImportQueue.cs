using System.Text.Json;
using System.Threading.Channels;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.AccessLog;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Load.Import;

/// <summary>Runs the imports that wait, one after the other, and makes a forecast after each.</summary>
internal sealed partial class ImportQueue(
    ImportStore store, FrameTable table, HistoryStore history, HistoryOptions historyOptions, LoadIntake intake, PatternKeeper patterns, DataFolder folder, ModelClock clock,
    Hangfire.IRecurringJobManager jobs, TimeProvider realTime, ILogger<ImportQueue> log) : BackgroundService
{
    /// <summary>Real time after which it is tried again to run imports when the database could not be written.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    private readonly Channel<bool> wake = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private readonly Lock gate = new();
    private (long Id, ImportProgress Progress, CancellationTokenSource Cancel)? current;

    /// <summary>An import waits.</summary>
    public void Wake() => wake.Writer.TryWrite(true);

    /// <summary>A row with its present progress, where it runs.</summary>
    public ImportRow WithProgress(ImportRow row)
    {
        lock (gate)
        {
            return current is { } running && running.Id == row.Id
                ? row with
                {
                    BytesRead = running.Progress.BytesRead, BytesTotal = running.Progress.BytesTotal, Rows = running.Progress.Rows,
                    Rejected = running.Progress.Rejected, FirstRejected = running.Progress.FirstRejected, Written = running.Progress.Written,
                }
                : row;
        }
    }

    /// <summary>Cancels the import that runs. False when it is another one.</summary>
    public bool Cancel(long id)
    {
        lock (gate)
        {
            if (current is not { } running || running.Id != id)
            {
                return false;
            }

            running.Cancel.Cancel();
            return true;
        }
    }

    /// <summary>Takes what a done import brought out of the history again; the next forecast follows at once. False where it is not done.</summary>
    public async Task<bool> TakeBackAsync(long id, CancellationToken cancellation)
    {
        if (await store.FindAsync(id, cancellation) is not { State: ImportStore.Done } row)
        {
            return false;
        }

        await history.RemoveSourceAsync((JsonSerializer.Deserialize<ImportSettings>(row.Settings) ?? new ImportSettings()).SourceOf(id), cancellation);
        await store.SetStateAsync(id, ImportStore.TakenBack, cancellation);
        Forecast();
        return true;
    }

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), realTime);
        while (history.SegmentCount == 0 && await timer.WaitForNextTickAsync(stopping))
        {
            // A key's segment is known only when the cluster is.
        }

        Wake();
        await foreach (var _ in wake.Reader.ReadAllAsync(stopping))
        {
            try
            {
                // Nothing runs at this moment: what is said to was broken off.
                await store.RestoreAsync(stopping);
                while (await store.ClaimAsync(stopping) is { } row)
                {
                    await RunAsync(row, stopping);
                }
            }
            catch (Exception e) when (e is System.Data.Common.DbException or Microsoft.EntityFrameworkCore.DbUpdateException)
            {
                // A full disk, say. It must not end the program, and the local nodes with it.
                NotKept(log, (e.InnerException ?? e).Message, Pause.TotalSeconds);
                await Task.Delay(Pause, realTime, stopping);
                Wake();
            }
        }
    }

    private async Task RunAsync(ImportLogRow row, CancellationToken stopping)
    {
        var path = $"{ImportStore.Uploads}/{row.StoredAs}";
        var settings = JsonSerializer.Deserialize<ImportSettings>(row.Settings) ?? new ImportSettings();
        var cost = intake.Live?.Cost ?? (OperationCost.DefaultRead, OperationCost.DefaultWrite, OperationCost.DefaultFollow);
        var task = new ImportTask(path, settings, row.Id, history.SegmentCount, clock.Factor, clock.GetUtcNow(), cost) { Patterns = patterns.NewSketch(), Layout = await store.LayoutAsync(stopping) };
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        var last = new ImportProgress(0, row.BytesTotal, 0, 0, [], null, null, null);
        try
        {
            Follow(last);
            await using var upload = folder.Documents.OpenRead(path);
            last = upload is not null
                ? await ImportRunner.RunAsync(task with { Content = upload }, table, historyOptions, Follow, realTime, cancel.Token)
                : last with { Failure = $"{folder.Documents.Describe(path)} is missing." };
            var isHistory = last.Failure is null && last.From is not null;
            if (isHistory)
            {
                // Before anybody is told that it is done: whoever asks for a forecast then is to get one of this log.
                patterns.Add(task.Patterns);
                await history.NoteSourcesAsync(CancellationToken.None);
            }

            await store.UpdateAsync(row.Id, last.Failure is null ? ImportStore.Done : ImportStore.Failed, last, CancellationToken.None);
            Ended(log, row.FileName, last.Rows, last.Rejected, last.Failure ?? "imported");
            if (isHistory)
            {
                Forecast();
            }
        }
        catch (OperationCanceledException) when (!stopping.IsCancellationRequested)
        {
            await store.UpdateAsync(row.Id, ImportStore.Cancelled, last, CancellationToken.None);
        }
#pragma warning disable CA1031 // Whatever is wrong with a log is its import's end: were it the queue's, the same log would come first again.
        catch (Exception e) when (e is not (System.Data.Common.DbException or Microsoft.EntityFrameworkCore.DbUpdateException) && !stopping.IsCancellationRequested)
        {
            last = last with { Failure = $"{row.FileName} could not be imported: {e.Message}" };
            await store.UpdateAsync(row.Id, ImportStore.Failed, last, stopping);
            Ended(log, row.FileName, last.Rows, last.Rejected, last.Failure);
        }
#pragma warning restore CA1031
        finally
        {
            lock (gate)
            {
                current = null;
            }
        }

        folder.Documents.Delete(path);

        void Follow(ImportProgress progress)
        {
            lock (gate)
            {
                last = progress;
                current = (row.Id, progress, cancel);
            }
        }
    }

    /// <summary>Starts a forecast now.</summary>
    public void Forecast()
    {
        if (JobSchedule.TryTrigger(jobs, JobSchedule.ForecastId) is { } reason)
        {
            ForecastDeferred(log, reason);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The forecast after the import waits for its regular run: {Reason}")]
    private static partial void ForecastDeferred(ILogger logger, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "Import of {File}: {Rows} rows, {Rejected} rejected: {Outcome}")]
    private static partial void Ended(ILogger logger, string file, long rows, long rejected, string outcome);

    [LoggerMessage(Level = LogLevel.Error, Message = "The import queue cannot access the database ({Reason}); retrying in {Seconds} s")]
    private static partial void NotKept(ILogger logger, string reason, double seconds);
}
