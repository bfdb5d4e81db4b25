using System.Globalization;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Load.Import;

/// <summary>Takes query logs, keeps them beside the data and queues their import. What is due is a row: a kill loses no import.</summary>
internal sealed class ImportDesk(ImportStore store, ImportQueue queue, DataFolder folder, ImportOptions options, ModelClock clock, AuditTrail audit) : IImportDesk
{
    private const int CopyBytes = 1 << 17;

    /// <inheritdoc/>
    public IReadOnlyList<ImportRow> List() => store.List(options.MaxListed).ConvertAll(r => queue.WithProgress(r));

    /// <inheritdoc/>
    public async Task<Outcome> UploadAsync(string fileName, Stream content, ImportSettings settings, string by, CancellationToken cancellation)
    {
        if (settings.Problems().FirstOrDefault() is { } problem)
        {
            return new Outcome("invalid", problem);
        }

        if (await store.CountWaitingAsync(cancellation) >= options.MaxWaiting)
        {
            return new Outcome("conflict", $"The import queue is full ({options.MaxWaiting}). Cancel an import, or retry later.");
        }

        fileName = Path.GetFileName(fileName.Replace('\\', '/'));
        var row = await store.AddAsync(fileName, ImportStore.Running, settings, 0, by, clock.GetUtcNow(), cancellation);
        var storedAs = string.Create(CultureInfo.InvariantCulture, $"{row.Id}.log");
        var path = $"{ImportStore.Uploads}/{storedAs}";
        try
        {
            if (await KeepAsync(content, path, cancellation) is not { } bytes)
            {
                await DropAsync(row.Id, path);
                return new Outcome("invalid", $"{fileName} is larger than {options.MaxFileMegabytes} MiB, the limit Import:MaxFileMegabytes.");
            }

            if (bytes == 0)
            {
                await DropAsync(row.Id, path);
                return new Outcome("invalid", $"{fileName} is empty.");
            }

            await store.StoredAsync(row.Id, storedAs, bytes, cancellation);
        }
        catch
        {
            await DropAsync(row.Id, path);
            throw;
        }

        await audit.AddAsync(by, "query-log-imported", Subject(row.Id), $"{fileName}: {settings.InWords()}", CancellationToken.None);
        queue.Wake();
        return new Outcome(null, $"{fileName} is queued.", row.Id.ToString(CultureInfo.InvariantCulture));
    }

    /// <inheritdoc/>
    public async Task<Outcome> CancelAsync(long id, string by, CancellationToken cancellation)
    {
        if (await store.CancelWaitingAsync(id, cancellation) || queue.Cancel(id))
        {
            await audit.AddAsync(by, "query-log-cancelled", Subject(id), "", CancellationToken.None);
            return new Outcome(null, $"Import {id} was cancelled.", id.ToString(CultureInfo.InvariantCulture));
        }

        return await RefusedAsync(id, "only a waiting or running import can be cancelled", cancellation);
    }

    /// <inheritdoc/>
    public async Task<Outcome> TakeBackAsync(long id, string by, CancellationToken cancellation)
    {
        if (!await queue.TakeBackAsync(id, cancellation))
        {
            return await RefusedAsync(id, "only a completed import can be deleted", cancellation);
        }

        await audit.AddAsync(by, "query-log-taken-back", Subject(id), "its history was deleted", CancellationToken.None);
        return new Outcome(null, $"The history of import {id} was deleted. Measured history is unchanged.", id.ToString(CultureInfo.InvariantCulture));
    }

    private async Task<Outcome> RefusedAsync(long id, string what, CancellationToken cancellation) => await store.FindAsync(id, cancellation) is { State: var state }
        ? new Outcome("conflict", $"Import {id} is {state}; {what}.")
        : new Outcome("not-found", $"There is no import {id}.");

    private static string Subject(long id) => string.Create(CultureInfo.InvariantCulture, $"import {id}");

    /// <summary>Bytes kept; null when the file is too large.</summary>
    private async Task<long?> KeepAsync(Stream content, string path, CancellationToken cancellation)
    {
        var limit = options.MaxFileMegabytes * (1L << 20);
        using var draft = folder.Documents.Create(path);
        var file = draft.Content;
        var buffer = new byte[CopyBytes];
        for (int read; (read = await content.ReadAsync(buffer, cancellation)) > 0;)
        {
            if (file.Position + read > limit)
            {
                return null;
            }

            await file.WriteAsync(buffer.AsMemory(0, read), cancellation);
        }

        var bytes = file.Position;
        draft.Commit();
        return bytes;
    }

    private async Task DropAsync(long id, string path)
    {
        folder.Documents.Delete(path);
        await store.RemoveAsync(id, CancellationToken.None);
    }
}
