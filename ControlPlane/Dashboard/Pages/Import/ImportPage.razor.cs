using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Forms;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Dialogs;
using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.ControlPlane.Platform.QueryLogs;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Import;

/// <summary>How does a new cluster forecast on day one?</summary>
public sealed partial class ImportPage
{
    /// <summary>Largest file that the console takes; larger ones are imported from the command line.</summary>
    private const long MaxBytes = 4_000_000_000;

    // In the order of ImportShift.
    private static readonly string[] ShiftItems = ["kept, or moved by whole days", "kept as they are", "moved to end now"];

    private IReadOnlyList<ImportRow> rows = [];
    private MudFileUpload<IBrowserFile>? upload;
    private IBrowserFile? chosen;
    private LogSample? sample;
    private LogColumns? columns;
    private byte[] head = [];
    private IBrowserFile? sending;
    private long sent;
    private string? failure;
    private bool overMeasured;
    private ImportShift shift;

    [Inject]
    private IImportDesk Imports { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    private string ShiftText => shift switch
    {
        ImportShift.Auto => "A log that is older than the history kept is moved by whole days, so that it ends within the last day.",
        ImportShift.None => "The log's times stay as they are, however old.",
        _ => "The log's last request is put at this moment; times of day move with it.",
    };

    private List<NamedCall> Calls => !CanOperate ? [] :
    [
        new("Import a file", new ApiCall("POST", $"/api/v1/query-logs?fileName=orders.csv&shift={ShiftWord}&overMeasured={(overMeasured ? "true" : "false")}{(Columns.Length > 0 ? "&columns=" + Uri.EscapeDataString(Columns) : "")}") { File = "orders.csv" }),
        .. rows.Where(r => r.State is "waiting" or "running").Select(r => new NamedCall($"Cancel the import of {r.FileName}", new ApiCall("DELETE", $"/api/v1/query-logs/{r.Id}"))),
    ];

    // As REST takes it; empty: as the file says.
    private string Columns => columns is { Time: >= 0, Key: >= 0 } ? columns.ToString() : "";

    // As REST writes it.
    private string ShiftWord => System.Text.Json.JsonNamingPolicy.CamelCase.ConvertName(shift.ToString());

    private string Answer
    {
        get
        {
            var running = rows.Where(r => r.State == "running").ToArray();
            var generated = rows.Where(r => r is { State: "done", IsGenerated: true }).ToArray();
            var done = rows.Where(r => r is { State: "done", IsGenerated: false }).ToArray();
            return running.Length > 0
                ? $"Importing {running[0].FileName}: {Show.Percent(running[0].Progress)}, {Show.Count(running[0].Rows)} rows. It goes on when you leave this page."
                : rows.Count == 0 ? "Nothing imported yet. A log of the past lets a new cluster forecast on its first day."
                : done.Length == 0 && generated.Length > 0 ? $"{string.Join(", ", generated.Select(r => r.FileName))}: forecasts learn from it as from a log."
                : $"{Show.Of(done.Sum(r => r.Rows), "request")} imported from {Show.Of(done.Length, "log")}.";
        }
    }

    private protected override Task LoadAsync(CancellationToken cancellation)
    {
        rows = [.. Imports.List().OrderByDescending(r => r.CreatedAt).ThenByDescending(r => r.Id)];
        return Task.CompletedTask;
    }

    private string SampleText(LogSample s) => s.Rows == 0 ? "Nothing of it can be read before all of it is here."
        : $"Its first {Show.Of((int)s.Rows, "request")}, from {Zone.Full(s.From!.Value)} to {Zone.Full(s.To!.Value)}: {Show.Of(s.Keys, "key")}, {Show.Percent(s.WriteShare)} writes.";

    /// <summary>Reads the beginning of the chosen file, so that a wrong one is seen before it is sent.</summary>
    private async Task LookAsync(IBrowserFile? file)
    {
        (chosen, sample, columns, failure) = (null, null, null, null);
        if (file is null)
        {
            return;
        }

        if (file.Size > MaxBytes)
        {
            failure = $"{file.Name} has {Show.Bytes(file.Size)}; the console takes at most {Show.Bytes(MaxBytes)}. Import it from the command line of the control plane.";
            return;
        }

        try
        {
            await using var content = file.OpenReadStream(MaxBytes, Gone);
            var bytes = new byte[Math.Min(file.Size, LogSample.Bytes)];
            head = bytes[..await content.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false, Gone)];
            (chosen, sample) = (file, LogSample.Of(head, head.Length == file.Size));
            if (sample is { Failure: not null, Preview.Lines.Count: > 0 })
            {
                // Not written as expected: whoever knows the file says what it holds.
                Map(sample.Preview.Guess);
            }
        }
        catch (IOException e)
        {
            failure = $"{file.Name} cannot be read: {e.Message}";
        }
    }

    private void Map(LogColumns mapping)
    {
        columns = mapping;
        sample = LogSample.Of(head, head.Length == chosen!.Size, mapping is { Time: >= 0, Key: >= 0 } ? mapping : null);
    }

    private async Task ForgetAsync()
    {
        (chosen, sample, columns) = (null, null, null);
        await (upload?.ClearAsync() ?? Task.CompletedTask);
    }

    private async Task UploadAsync(IBrowserFile file)
    {
        var settings = new ImportSettings(shift, OverMeasured: overMeasured, Columns: Columns);
        (sending, sent, failure, chosen, sample, columns) = (file, 0, null, null, null, null);
        try
        {
            await using var content = new CountingStream(file.OpenReadStream(MaxBytes, Gone), OnSent);
            var outcome = await Imports.UploadAsync(file.Name, content, settings, UserName, Gone);
            failure = outcome.Done ? null : outcome.Detail;
            if (outcome.Done)
            {
                Snackbar.Tell($"Sent {file.Name}; the import runs");
            }
        }
        catch (IOException e)
        {
            failure = $"Sending {file.Name} ended after {Show.Bytes(sent)}: {e.Message}";
        }
        finally
        {
            sending = null;
        }

        // What was sent is listed below; the field is free for the next one.
        await (upload?.ClearAsync() ?? Task.CompletedTask);
        await ReloadAsync();
    }

    private void OnSent(long bytes)
    {
        var before = sent;
        sent = bytes;
        if (bytes / 262_144 != before / 262_144)
        {
            _ = InvokeAsync(StateHasChanged);
        }
    }

    private async Task CancelAsync(ImportRow row)
    {
        var outcome = await Imports.CancelAsync(row.Id, UserName, Gone);
        Snackbar.Tell(outcome.Done ? $"Cancelled the import of {row.FileName}" : outcome.Detail, outcome.Done ? Severity.Normal : Severity.Error);
        await ReloadAsync();
    }

    private async Task TakeBackAsync(ImportRow row)
    {
        var parameters = new DialogParameters<ReasonDialog>
        {
            { x => x.Verb, "Take back" },
            { x => x.Happens, [$"The history of {row.FileName} is removed, {Zone.When(row.From, Queries.Summary().Now)} to {Zone.When(row.To, Queries.Summary().Now)}.", "Where the cluster measured its own load, that stands again.", "A new forecast follows at once. Patterns that the log added fade by themselves."] },
            { x => x.Clients, "Nothing: only history changes." }, { x => x.Undo, row.IsGenerated ? "Not at all: it came from no file." : "Import the file again." }, { x => x.Call, new ApiCall("DELETE", $"/api/v1/query-logs/{row.Id}") },
            { x => x.AsksReason, false }, { x => x.IsDestructive, true },
            { x => x.Do, async _ => await Imports.TakeBackAsync(row.Id, UserName, Gone) is { Done: false } refused ? refused.Detail : null },
        };
        var dialog = await Dialogs.ShowAsync<ReasonDialog>("Take back", parameters, DialogLook.Form);
        await dialog.Result;
        await ReloadAsync();
    }

    private static string HeatmapOf(ImportRow row) => row is { From: { } from, To: { } to } && to > from
        ? Urls.Heatmap + (HeatmapView.Default with { From = from, To = to }).ToQuery()
        : Urls.Heatmap;

    private static string Tone(string state) => state switch { "done" => "ok", "failed" => "err", "running" => "accent", _ => "plain" };
}
