using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Forms;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Dialogs;
using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.ControlPlane.Platform.QueryLogs;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Import;

/// <summary>How does a new cluster forecast on day one?</summary>
public sealed partial class ImportPage
{
    /// <summary>Largest file that the console takes; larger ones are imported from the command line.</summary>
    private const long MaxBytes = 4_000_000_000;

    // In the order of ImportShift.
    private static readonly string[] ShiftItems = ["Auto", "None", "End now"];

    private static readonly (TimeFormat Format, string Label)[] TimeFormats =
    [
        (TimeFormat.Auto, "Detect"), (TimeFormat.DayFirst, "Day first (31/12)"), (TimeFormat.MonthFirst, "Month first (12/31)"),
        (TimeFormat.Unix, "Unix time"), (TimeFormat.Spreadsheet, "Spreadsheet date"),
    ];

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
    private double sampling = 1;
    private string zone = "UTC";
    private string names = "";
    private TimeFormat timeFormat;

    [Inject]
    private IImportDesk Imports { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    private string ShiftText => shift switch
    {
        ImportShift.Auto => "A log outside the retained history is shifted by whole weeks, which preserves weekdays.",
        ImportShift.None => "Timestamps are not changed.",
        _ => "The log is shifted to end now. Weekdays and times of day change.",
    };

    private List<NamedCall> Calls => !CanOperate ? [] :
    [
        new("Import a file", new ApiCall("POST", $"/api/v1/query-logs?fileName=orders.csv&shift={ShiftWord}&overMeasured={(overMeasured ? "true" : "false")}{ReadingQuery}") { File = "orders.csv" }),
        .. rows.Where(r => r.State is "waiting" or "running").Select(r => new NamedCall($"Cancel the import of {r.FileName}", new ApiCall("DELETE", $"/api/v1/query-logs/{r.Id}"))),
    ];

    // As REST takes it; empty: as the file says.
    private string Columns => columns is { IsComplete: true } ? columns.ToString() : names.Trim();

    private int Amplify => double.IsInteger(sampling) && sampling is >= 1 and <= ImportSettings.MostAmplify ? (int)sampling : 0;

    private string? Problem => Amplify == 0 ? $"The sampling must be a whole number from 1 to {Show.Count(ImportSettings.MostAmplify)}."
        : Settings.Problems().FirstOrDefault();

    private ImportSettings Settings => new(shift, Amplify, OverMeasured: overMeasured, Columns: Columns, Zone: zone.Trim(), TimeFormat: timeFormat);

    private string ReadingQuery => (Columns.Length > 0 ? "&columns=" + Uri.EscapeDataString(Columns) : "")
        + (Amplify > 1 ? $"&amplify={Amplify}" : "")
        + (zone != "UTC" ? "&zone=" + Uri.EscapeDataString(zone) : "")
        + (timeFormat != TimeFormat.Auto ? "&timeFormat=" + System.Text.Json.JsonNamingPolicy.CamelCase.ConvertName(timeFormat.ToString()) : "");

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
                ? $"Importing {running[0].FileName}: {Show.Percent(running[0].Progress)}, {Show.Count(running[0].Rows)} rows. You can leave this page."
                : Array.Find(done, r => r.IsEstimated) is { } estimated ? $"From Prometheus: {estimated.Summary}"
                : rows.Count == 0 && Can.HasPrimaries ? "Import the history in Prometheus, or a query log, so that forecasts work from the first day."
                : rows.Count == 0 ? "Import a query log so that forecasts have history from the first day."
                : done.Length == 0 && generated.Length > 0 ? "Forecasts use generated data. Import a query log to use your own."
                : $"{Show.Of(done.Sum(r => r.Rows), "request")} imported from {Show.Of(done.Length, "log")}.";
        }
    }

    private protected override Task LoadAsync(CancellationToken cancellation)
    {
        rows = [.. Imports.List().OrderByDescending(r => r.CreatedAt).ThenByDescending(r => r.Id)];
        return Task.CompletedTask;
    }

    private static string SampleText(LogSample s) =>
        s.Rows == 0 ? "No preview is available." : $"Preview of the first {Show.Of(s.Rows, "request")}: {s.Summary}";

    /// <summary>Reads the beginning of the chosen file, so that a wrong one is seen before it is sent.</summary>
    private async Task LookAsync(IBrowserFile? file)
    {
        (chosen, sample, columns, failure, names, sampling) = (null, null, null, null, "", 1);
        if (file is null)
        {
            return;
        }

        if (file.Size > MaxBytes)
        {
            failure = $"{file.Name} is {Show.Bytes(file.Size)}, above the upload limit of {Show.Bytes(MaxBytes)}. Use \"shardconsole import\" instead.";
            return;
        }

        try
        {
            await using var content = file.OpenReadStream(MaxBytes, Gone);
            var bytes = new byte[Math.Min(file.Size, LogSample.Bytes)];
            head = bytes[..await content.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false, Gone)];
            chosen = file;
            Preview();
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
        Preview();
    }

    private void Preview() => sample = chosen is null ? null
        : Problem is { } problem && sample is not null ? sample with { Failure = Show.Sentence(problem.TrimStart('-')) }
        : LogSample.Of(head, head.Length == chosen.Size, (Settings.Problems().Any() ? new ImportSettings() : Settings).Reading(isCommandLine: false));

    private async Task ForgetAsync()
    {
        (chosen, sample, columns) = (null, null, null);
        await (upload?.ClearAsync() ?? Task.CompletedTask);
    }

    private async Task UploadAsync(IBrowserFile file)
    {
        var settings = Settings;
        (sending, sent, failure, chosen, sample, columns) = (file, 0, null, null, null, null);
        try
        {
            await using var content = new CountingStream(file.OpenReadStream(MaxBytes, Gone), OnSent);
            var outcome = await Imports.UploadAsync(file.Name, content, settings, UserName, Gone);
            failure = outcome.Done ? null : outcome.Detail;
            if (outcome.Done)
            {
                Snackbar.Tell($"Uploaded {file.Name}; import queued");
            }
        }
        catch (IOException e)
        {
            failure = $"The upload of {file.Name} failed after {Show.Bytes(sent)}: {e.Message}";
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
            { x => x.Verb, "Delete import" },
            { x => x.Happens, [$"The history of {row.FileName} is deleted, {Zone.When(row.From, Queries.Summary().Now)} to {Zone.When(row.To, Queries.Summary().Now)}.", "Measured history applies again where the log overwrote it.", "The forecast is recomputed. Access patterns from the log decay over time."] },
            { x => x.Clients, "No effect on clients." }, { x => x.Undo, row.IsGenerated ? "Generated history cannot be restored." : row.IsEstimated ? "Import from Prometheus again." : "Import the file again." }, { x => x.Call, new ApiCall("DELETE", $"/api/v1/query-logs/{row.Id}") },
            { x => x.AsksReason, false }, { x => x.IsDestructive, true },
            { x => x.Do, async _ => await Imports.TakeBackAsync(row.Id, UserName, Gone) is { Done: false } refused ? refused.Detail : null },
        };
        var dialog = await Dialogs.ShowAsync<ReasonDialog>("Delete import", parameters, DialogLook.Form);
        await dialog.Result;
        await ReloadAsync();
    }

    private static string HeatmapOf(ImportRow row) => row is { From: { } from, To: { } to } && to > from
        ? Urls.Heatmap + (HeatmapView.Default with { From = from, To = to }).ToQuery()
        : Urls.Heatmap;

    private static string Tone(string state) => state switch { "done" => "ok", "failed" => "err", "running" => "accent", _ => "plain" };
}
