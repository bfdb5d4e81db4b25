using System.Globalization;
using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Dialogs;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Events;

/// <summary>What is coming that history does not know? The calendar by month, by week and as a list, and what was learned.</summary>
public sealed partial class EventsPage
{
    /// <summary>Marks that fit into a day's cell.</summary>
    private const int MostMarks = 4;
    private const int MostNames = 8;
    private static readonly string[] Views = ["list", "week", "month"];
    private static readonly string[] Week = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];

    private IReadOnlyList<EventView> events = [];
    private IReadOnlyList<EventProposalView> proposals = [];
    private IReadOnlyList<EventDay> days = [];
    private string? announced;
    private string? turned;

    /// <summary>One of the views.</summary>
    [SupplyParameterFromQuery(Name = "view")]
    public string? View { get; set; }

    /// <summary>"2026-11", or "2026-11-16" for a week; empty: now.</summary>
    [SupplyParameterFromQuery(Name = "month")]
    public string? Month { get; set; }

    /// <summary>The event that is open.</summary>
    [SupplyParameterFromQuery(Name = "event")]
    public string? Event { get; set; }

    /// <summary>What an event that is about to be announced concerns, as "segments 427"; opens the dialog.</summary>
    [SupplyParameterFromQuery(Name = "announce")]
    public string? Announce { get; set; }

    [Inject]
    private IEventDesk Desk { get; set; } = null!;

    [Inject]
    private IForecastReader Forecasts { get; set; } = null!;

    [Inject]
    private ISettingsDesk Settings { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    private DateTimeOffset Now => Queries.Summary().Now;

    private DateOnly Today => DateOnly.FromDateTime(TimeZoneInfo.ConvertTime(Now, Zone.Zone).DateTime);

    private string ViewWord => Views.FirstOrDefault(view => view == View) ?? (Month is null ? "list" : "month");

    private DateOnly Shown => Urls.Day(Month) ?? Today;

    // In a month, these would fill every cell and hide the rest.
    private List<string> Daily => ViewWord != "month" || days.Count == 0 ? []
        : [.. days[0].Marks.Select(mark => mark.Text).Distinct().Where(text => days.All(day => day.Marks.Any(mark => mark.Text == text)))];

    private string Head => ViewWord == "week" ? $"Week of {EventMonth.Monday(Shown).ToString("d MMMM yyyy", CultureInfo.InvariantCulture)}" : Shown.ToString("MMMM yyyy", CultureInfo.InvariantCulture);

    private EventView? Picked => events.FirstOrDefault(e => e.Id == Urls.Number(Event)) ?? (Event is null ? EventMonth.Next(events)?.Event : null);

    private IReadOnlyList<EventProposalView> Open => [.. proposals.Where(p => p.State == "open")];

    private protected override async Task LoadAsync(CancellationToken cancellation)
    {
        events = await Desk.ListAsync(Now, cancellation);
        proposals = await Desk.ProposalsAsync(cancellation);
        Lay();
    }

    /// <inheritdoc/>
    protected override void OnParametersSet()
    {
        turned = turned == Month ? null : turned;
        Lay();
    }

    /// <inheritdoc/>
    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (Announce is { Length: > 0 } && CanOperate)
        {
            // Dialogs close when the address changes: this one opens when it has.
            if (announced is null)
            {
                announced = Announce;
                Go("announce", null);
            }
        }
        else if (announced is { } scope)
        {
            announced = null;
            await EditAsync(null, scope);
        }
    }

    private static string Expected(EventView view) => (view.Factor ?? view.FactorInForce) is { } factor ? $"load {EventMonth.Times(factor)}" : "unknown load";

    private static string Concerned(EventView view) => view.Segments is { } count ? Show.Of(count, "segment") : "all segments";

    // A forecast that is older than an event's last change says nothing of it. Changes are kept in real time, forecasts in model time.
    private bool IsForecast(EventView view) => Forecasts.Latest(LoadMetric.Cpu) is { } newest
        && (Now - newest.MadeAt).TotalSeconds < (Time.GetUtcNow() - view.ChangedAt).TotalSeconds * Queries.Summary().ClockFactor;

    private List<NamedCall> Calls => !CanOperate ? [] :
    [
        .. Picked is { } one ? [new NamedCall($"Remove {one.Name}", new ApiCall("DELETE", $"/api/v1/events/{one.Id}"))] : (NamedCall[])[],
        .. Open.SelectMany(p => (NamedCall[])
        [
            new($"Add to calendar: {p.Rule}", new ApiCall("POST", $"/api/v1/events/proposals/{p.Id}/accept")),
            new($"Dismiss: {p.Rule}", new ApiCall("POST", $"/api/v1/events/proposals/{p.Id}/dismiss")),
        ]),
    ];

    private void Lay() => days = ViewWord switch
    {
        "list" => [],
        "week" => EventMonth.Of(EventMonth.Monday(Shown), 7, Zone.Zone, events, proposals, Settings.Current().Values.Windows),
        _ => EventMonth.Of(EventMonth.FirstOf(Shown), EventMonth.MonthDays, Zone.Zone, events, proposals, Settings.Current().Values.Windows),
    };

    private void Go(string name, string? value) => Navigation.NavigateTo(Navigation.GetUriWithQueryParameter(name, value), replace: true);

    // Pressed again before its address has come back, the button goes on from what was asked for.
    private void Move(int by)
    {
        var from = Urls.Day(turned) ?? Shown;
        turned = ViewWord == "week"
            ? EventMonth.Monday(from).AddDays(7 * by).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture) : from.AddMonths(by).ToString("yyyy-MM", CultureInfo.InvariantCulture);
        Go("month", turned);
    }

    private void ShowToday()
    {
        turned = null;
        Navigation.NavigateTo(
            Navigation.GetUriWithQueryParameters(new Dictionary<string, object?> { ["view"] = ViewWord, ["month"] = null }), replace: true);
    }

    private void Pick(long id) => Navigation.NavigateTo(Navigation.GetUriWithQueryParameter("event", id), replace: true);

    private string ScopeText(string text) => EventScope.Parse(text, Slot.Count).Scope switch
    {
        { Segments: null } => "all segments",
        { TaggedSlot: null, Segments: { } segments } when Terms.NamesOf(segments, MostNames) is { } names => $"{names} ({text})",
        _ => text,
    };

    private async Task EditAsync(EventView? view, string? scope)
    {
        var parameters = new DialogParameters<EventDialog>
        {
            { x => x.Id, view?.Id ?? 0 }, { x => x.ZoneName, Zone.Zone.Id }, { x => x.Now, Now }, { x => x.Day, Today.AddDays(1) },
            { x => x.Present, view is not null ? new EventInput(view.Name, view.Rule, view.Minutes, view.Zone, view.Scope, view.Factor) : scope is null ? null : new EventInput("", $"once {Today.AddDays(1):yyyy-MM-dd} 18:00", 60, Zone.Zone.Id, scope, null) },
            {
                x => x.Do, async wanted => (view is null ? await Desk.AddAsync((EventInput)wanted, UserName, Gone) : await Desk.ChangeAsync(view.Id, (EventInput)wanted, UserName, Gone))
                    is { Done: false } outcome ? outcome.Detail : null
            },
        };
        var dialog = await Dialogs.ShowAsync<EventDialog>(view is null ? "Add event" : $"Edit {view.Name}", parameters, DialogLook.Form);
        if (await dialog.Result is { Canceled: false })
        {
            Snackbar.Add(view is null ? "Event added. The next forecast will include it." : "Event saved. The next forecast will include the change.");
            await ReloadAsync();
        }
    }

    private async Task RemoveAsync(EventView view)
    {
        Say(await Desk.RemoveAsync(view.Id, UserName, Gone), $"Removed {view.Name}. The next forecast will exclude it.");
        await ReloadAsync();
    }

    private async Task AnswerAsync(EventProposalView found, bool yes)
    {
        Say(yes ? await Desk.AcceptAsync(found.Id, UserName, Gone) : await Desk.DismissAsync(found.Id, UserName, Gone), yes ? "Event added to the calendar." : "Event dismissed. It will not be suggested again.");
        await ReloadAsync();
    }

    private void Say(Outcome outcome, string done) => Snackbar.Add(outcome.Done ? done : outcome.Detail, outcome.Done ? Severity.Normal : Severity.Error);
}
