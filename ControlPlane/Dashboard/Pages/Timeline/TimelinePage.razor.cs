using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Dialogs;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Timeline;

/// <summary>What happened: the servers' curves with incidents, events, plans and changes of settings.</summary>
public sealed partial class TimelinePage
{
    private const string All = "all";

    private TimelineRange range;
    private TimelineView? view;
    private IncidentReport? report;
    private List<TimelineChart> charts = [];
    private List<TimelineEntry> entries = [];
    private string? loadedAddress;
    private string typedFrom = "";
    private string typedTo = "";
    private int silenceChanges;

    /// <summary>The incident to show. Without a range, the page opens at its time.</summary>
    [SupplyParameterFromQuery(Name = "incident")]
    public string? IncidentId { get; set; }

    /// <summary>The start of the range, in model time, as ISO 8601.</summary>
    [SupplyParameterFromQuery(Name = "from")]
    public string? From { get; set; }

    /// <summary>Its end; now by default.</summary>
    [SupplyParameterFromQuery(Name = "to")]
    public string? To { get; set; }

    /// <summary>The length of a range that ends now.</summary>
    [SupplyParameterFromQuery(Name = "hours")]
    public string? Hours { get; set; }

    /// <summary>Shows only this server.</summary>
    [SupplyParameterFromQuery(Name = "server")]
    public string? Server { get; set; }

    [Inject]
    private ITimeline Past { get; set; } = null!;

    [Inject]
    private IOpenIncidents Incidents { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    private protected override TimeSpan Throttle => TimeSpan.FromSeconds(10);

    private string Address => $"{IncidentId}|{From}|{To}|{Hours}|{Server}";

    private ApiCall Call =>
        new("GET", report is null ? $"/api/v1/{Urls.TimelineOf(range.From, range.To)}" : $"/api/v1/incidents/{report.Incident.Id}");

    private IReadOnlyList<string> ServerChoices => [All, .. Nodes.Select(node => node.Name).Union(view!.Servers.Select(s => s.Server))];

    private string Headline => view is null ? "Loading…"
        : $"{Zone.Full(range.From)} to {Zone.When(range.To, range.From)}: {Show.Of(view.Incidents.Count, "incident")}, "
            + $"{view.Incidents.Count(incident => incident.ResolvedAt is null)} open.";

    private (DateTime From, DateTime To)? TypedRange =>
        (DayTimeField.Read(typedFrom), DayTimeField.Read(typedTo)) is ({ Year: >= 1970 } start, { Year: < 9000 } end) && start < end
            ? (start, end) : null;

    /// <inheritdoc/>
    protected override Task OnParametersSetAsync() => Loaded && loadedAddress != Address ? ReloadAsync() : Task.CompletedTask;

    private protected override async Task LoadAsync(CancellationToken cancellation)
    {
        TakeFleet();
        var (now, address) = (Queries.Summary().Now, Address);
        report = Urls.Number(IncidentId) is { } id ? await Past.ReportAsync(id, cancellation) : null;
        range = TimelineRange.Of(From, To, Hours, report?.Incident, now);
        view = await Past.ReadAsync(range.From, range.To, Server, cancellation);
        entries = TimelineEntry.Of(view);
        charts = TimelineCharts.Of(view, report?.Incident, PlaceOf);
        if (loadedAddress != address)
        {
            loadedAddress = address;
            (typedFrom, typedTo) = (DayTimeField.Written(Zone.WallClock(range.From)), DayTimeField.Written(Zone.WallClock(range.To)));
        }
    }

    private int PlaceOf(string name) => Math.Max(0, IndexOf(Nodes.FirstOrDefault(node => node.Name == name)?.Id ?? default));

    private void PickServer(string name) => Navigation.NavigateTo(Navigation.GetUriWithQueryParameter("server", name == All ? null : name));

    private void PickHours(string hours) => Navigate(hours, null, null);

    private void PickTyped()
    {
        if (TypedRange is var (start, end))
        {
            Navigate(null, Urls.Time(Zone.OfWallClock(start)), Urls.Time(Zone.OfWallClock(end)));
        }
    }

    private void Navigate(string? hours, string? from, string? to) => Navigation.NavigateTo(
        Navigation.GetUriWithQueryParameters(new Dictionary<string, object?> { ["hours"] = hours, ["from"] = from, ["to"] = to }));

    private async Task SilenceAsync()
    {
        await SilenceDialog.OpenAsync(Dialogs, report?.Incident.Servers is [var only] ? only : Server, UserName);
        silenceChanges++;
    }

    private async Task AcknowledgeAsync()
    {
        var id = report!.Incident.Id;
        async Task<string?> SendAsync(string reason) =>
            await Incidents.AcknowledgeAsync(id, UserName, reason, Gone) is { Done: false } refusal ? refusal.Detail : null;
        var parameters = new DialogParameters<ReasonDialog>
        {
            { x => x.Verb, "Acknowledge" },
            { x => x.Happens, (string[])["The incident is resolved, and leaves Action required.", "No data is restored."] },
            { x => x.Clients, "None." },
            { x => x.Undo, "It cannot be undone. The incident stays on the timeline." },
            { x => x.IsDestructive, false },
            { x => x.Call, new ApiCall("POST", $"/api/v1/incidents/{id}/acknowledge", """{"reason":"…"}""") },
            { x => x.Do, SendAsync },
        };
        await (await Dialogs.ShowAsync<ReasonDialog>($"Acknowledge incident {id}", parameters, DialogLook.Form)).Result;
        await ReloadAsync();
    }
}
