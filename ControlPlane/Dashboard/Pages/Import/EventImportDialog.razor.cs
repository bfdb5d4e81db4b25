using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Forms;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Dialogs;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.ControlPlane.Prediction.Calendar;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Import;

/// <summary>Imports the events of a CSV or iCalendar file, after showing what it holds.</summary>
public sealed partial class EventImportDialog
{
    private const int Shown = 8;

    private Deed deed = new();
    private byte[]? content;
    private string fileName = "events.ics";
    private string zone = "UTC";
    private string factor = "";
    private EventImport? found;
    private string? problem;

    [Parameter]
    public string ZoneName { get; set; } = "UTC";

    /// <summary>Model time.</summary>
    [Parameter]
    public DateTimeOffset Now { get; set; }

    /// <summary>For the audit log.</summary>
    [Parameter]
    public string UserName { get; set; } = "";

    [CascadingParameter]
    private IMudDialogInstance Dialog { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private IEventDesk Events { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    private double? Factor => string.IsNullOrWhiteSpace(factor) ? null
        : NumberText.TryParse(factor.Trim().Replace(',', '.'), DecimalMark.Point, out var number) ? number.Value : double.NaN;

    private string Query => $"zone={Uri.EscapeDataString(zone)}{(Factor is null ? "" : $"&factor={Factor}")}";

    private ApiCall Call => new("POST", $"/api/v1/events/import?{Query}") { File = fileName };

    /// <summary>Shows the dialog, and ends when it closes. The caller has checked that the user is an operator.</summary>
    public static async Task OpenAsync(IDialogService dialogs, string zone, DateTimeOffset now, string userName)
    {
        var parameters =
            new DialogParameters<EventImportDialog> { { x => x.ZoneName, zone }, { x => x.Now, now }, { x => x.UserName, userName } };
        await (await dialogs.ShowAsync<EventImportDialog>("Import events", parameters, DialogLook.Form)).Result;
    }

    protected override void OnInitialized() => zone = ZoneName;

    private async Task ChooseAsync(InputFileChangeEventArgs change)
    {
        (content, found, fileName) = (null, null, change.File.Name);
        if (change.File.Size > EventFile.MaxBytes)
        {
            problem = $"{fileName} is larger than {EventFile.MaxBytes >> 20} MiB, the limit.";
            return;
        }

        try
        {
            await using var stream = change.File.OpenReadStream(EventFile.MaxBytes);
            content = await EventImport.ReceiveAsync(stream, CancellationToken.None);
        }
        catch (IOException e)
        {
            problem = $"{fileName} cannot be read: {e.Message}";
        }

        await PreviewAsync();
    }

    private async Task PreviewAsync()
    {
        var (bytes, zoneName, given) = (content, zone.Trim(), Factor);
        if (bytes is null)
        {
            return;
        }

        (found, deed) = (null, deed.IsBusy ? deed : new Deed());
        problem = EventImport.Problem(zoneName, given) is var (field, error) ? $"Default {field}: {error}" : null;
        try
        {
            var calendar = await Events.ListAsync(Now, CancellationToken.None);
            var read = problem is null ? await Task.Run(() => EventImport.Read(bytes, zoneName, given, calendar, Now, default)) : null;

            // The user may have changed something while the file was read.
            found = bytes == content && zoneName == zone.Trim() && given.Equals(Factor) ? read : found;
        }
        catch (InputException e)
        {
            problem = e.In(fileName);
        }
    }

    private async Task ImportAsync()
    {
        Outcome? outcome = null;
        if (found is { Events: var events } && await deed.DoAsync(async () =>
            (outcome = await Events.AddAllAsync(events, UserName, CancellationToken.None)).Done ? null : outcome.Detail))
        {
            Snackbar.Tell(outcome!.Detail);
            Dialog.Close();
        }
    }
}
