using System.Globalization;
using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Calls;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Quality;

/// <summary>Lists the stretches of history that are set aside, and lets an operator mark or keep one.</summary>
public sealed partial class UnusualCard
{
    private const int FirstRows = 8;

    private IReadOnlyList<UnusualView> rows = [];
    private string? loadedScope;
    private bool showsAll;
    private bool isMarking;
    private string date = "";
    private string time = "00:00";
    private double hours = 24;

    /// <summary>A shard, a node or the number of a segment; null: the cluster.</summary>
    [Parameter]
    public string? Scope { get; set; }

    // It reads four weeks of history.
    private protected override TimeSpan Throttle => TimeSpan.FromMinutes(5);

    [Inject]
    private IUnusualQueries Unusual { get; set; } = null!;

    [Inject]
    private IEventDesk Calendar { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    private IReadOnlyList<UnusualView> Shown => showsAll ? rows : [.. rows.Take(FirstRows)];

    internal static NamedCall Call(string? scope) => new(
        "Unusual history",
        new ApiCall("GET", $"/api/v1/forecasts/unusual{(scope is null ? "" : $"?scope={Uri.EscapeDataString(scope)}")}"));

    protected override Task OnParametersSetAsync() => Scope == loadedScope ? Task.CompletedTask : ReloadAsync();

    private protected override async Task LoadAsync(CancellationToken cancellation)
    {
        loadedScope = Scope;
        rows = await Unusual.ListAsync(Scope is null ? null : SegmentScope.Of(Scope, Queries), cancellation);
    }

    private static string ReasonOf(UnusualView row) => row switch
    {
        { Reason: UnusualReason.Burst, Ratio: { } ratio } =>
            string.Create(CultureInfo.InvariantCulture, $"Burst: {ratio:0.#} times the load of comparable days"),
        { Reason: UnusualReason.Dip, Ratio: { } ratio } => $"Dip: {Show.Percent(ratio)} of the load of comparable days",
        { Reason: UnusualReason.Burst or UnusualReason.Dip } => row.Reason.ToString(),
        { Reason: UnusualReason.Missing } => "No measurements",
        { Reason: UnusualReason.Marked } => $"Marked in the calendar: {row.EventName}",
        _ => $"Kept in the pattern: {row.EventName}",
    };

    private void BeginMark() =>
        (isMarking, date) = (true, Zone.WallClock(Queries.Summary().Now).AddDays(-1).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture));

    private async Task MarkAsync() => isMarking = !await AddAsync("ignore", $"{date} {time}", 60 * hours, Zone.Name);

    // In UTC, because a local time can occur twice.
    private Task<bool> KeepAsync(UnusualView row) => AddAsync(
        "keep", row.From.UtcDateTime.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture), (row.To - row.From).TotalMinutes, "UTC");

    private async Task<bool> AddAsync(string mark, string start, double minutes, string zone)
    {
        var entry = new EventInput($"History of {start} {zone}", $"{mark} {start}", minutes, zone, "all", null);
        return await ReportAsync(await Calendar.AddAsync(entry, UserName, Gone));
    }

    private async Task RemoveAsync(long id) => await ReportAsync(await Calendar.RemoveAsync(id, UserName, Gone));

    private async Task<bool> ReportAsync(Outcome outcome)
    {
        Snackbar.Add(outcome.Detail, outcome.Done ? Severity.Normal : Severity.Warning);
        await ReloadAsync();
        return outcome.Done;
    }
}
