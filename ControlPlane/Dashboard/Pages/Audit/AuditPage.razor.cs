using System.Globalization;
using Microsoft.AspNetCore.Components;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Audit;

/// <summary>Who did what, and why? The newest entries of a filter that reads the whole trail; older ones on request, a page at a time.</summary>
public sealed partial class AuditPage
{
    private const int PageRows = 200;
    private const int MaxRows = 10_000;
    private const string UsersView = "users";
    private const string AllView = "all";
    private static readonly string[] Views = [UsersView, AllView];

    private List<AuditRow> rows = [];
    private IReadOnlyList<string> people = [];
    private IReadOnlyList<string> actions = [];
    private AuditRow? newest;
    private long? lastId;
    private int today;
    private int wanted = PageRows;
    private bool more;
    private AuditVerdict? verdict;
    private (string Filter, int Wanted) shown;

    /// <summary>Words looked for in all columns.</summary>
    [SupplyParameterFromQuery(Name = "find")]
    public string? Find { get; set; }

    /// <summary>One person, key or policy only.</summary>
    [SupplyParameterFromQuery(Name = "who")]
    public string? Who { get; set; }

    /// <summary>One action only.</summary>
    [SupplyParameterFromQuery(Name = "what")]
    public string? What { get; set; }

    /// <summary>What belongs to one plan only, by its hash or the beginning of it.</summary>
    [SupplyParameterFromQuery(Name = "plan")]
    public string? Plan { get; set; }

    /// <summary>First day, "2026-11-19" in the viewer's zone.</summary>
    [SupplyParameterFromQuery(Name = "from")]
    public string? From { get; set; }

    /// <summary>Last day.</summary>
    [SupplyParameterFromQuery(Name = "to")]
    public string? To { get; set; }

    /// <summary>"users" or "all".</summary>
    [SupplyParameterFromQuery(Name = "show")]
    public string? View { get; set; }

    // A search covers the whole log unless the view is chosen: most entries of a plan or a segment are automatic.
    private bool ShowsAutomatic =>
        View == AllView || (View != UsersView && !(string.IsNullOrWhiteSpace(Find) && string.IsNullOrEmpty(Who + What + Plan)));

    // The audit is written in real time: it has to agree with the logs of other programs.
    private DateTimeOffset Real => Time.GetUtcNow();

    private DateTimeOffset ModelOf(DateTimeOffset real) => Queries.Summary() is var s ? s.Now + (s.ClockFactor * (real - Real)) : default;

    private AuditFilter Filter => new(Who, What, Plan, DayOf(From, 0), DayOf(To, 1), Find, ShowsAutomatic);

    private string ExportPath => "/api/v1/audit/export" + Query("format=csv");

    private List<NamedCall> Calls => [new("Verify audit log", new ApiCall("GET", "/api/v1/audit/verify")), new("Export", new ApiCall("GET", ExportPath))];

    /// <inheritdoc/>
    protected override async Task OnParametersSetAsync()
    {
        if (Loaded && shown.Filter != Query(""))
        {
            wanted = PageRows;
            await ReloadAsync();
        }
    }

    private protected override async Task LoadAsync(CancellationToken cancellation)
    {
        var last = (await Trail.ListAsync(0, 1, cancellation)).FirstOrDefault();
        if (last?.Id != lastId || shown != (Query(""), wanted))
        {
            shown = (Query(""), wanted);
            var read = await Trail.ListAsync(Filter, 0, wanted + 1, cancellation);
            more = read.Count > wanted && wanted < MaxRows;
            rows = [.. read.Take(wanted)];
        }

        if (last?.Id != lastId)
        {
            lastId = last?.Id;
            newest = (await Trail.ListAsync(new AuditFilter(Automatic: false), 0, 1, cancellation)).FirstOrDefault();
            today = await Trail.CountAsync(new AuditFilter(From: DayOf(TimeZoneInfo.ConvertTime(Real, Zone.Zone).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture), 0), Automatic: false), cancellation);
            (people, actions) = await Trail.WordsAsync(cancellation);
        }
    }

    private Task OlderAsync()
    {
        wanted = Math.Min(MaxRows, 5 * wanted);
        return ReloadAsync();
    }

    private async Task VerifyAsync() => verdict = await Trail.VerifyAsync(Gone);

    // A day begins where the viewer lives.
    private DateTimeOffset? DayOf(string? text, int after) => Urls.Day(text) is { } day ? Zone.Midnight(day.AddDays(after)) : null;

    /// <summary>The filter as the query of REST's calls, behind what is asked for anyway.</summary>
    private string Query(string first)
    {
        (string Name, string? Value)[] all =
        [
            ("who", Who), ("what", What), ("plan", Plan), ("text", Find), ("automatic", ShowsAutomatic ? null : "false"),
            ("from", Filter.From?.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture)), ("to", Filter.To?.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture)),
        ];
        string[] parts = [.. first.Length > 0 ? [first] : (string[])[], .. all.Where(p => !string.IsNullOrEmpty(p.Value)).Select(p => $"{p.Name}={Uri.EscapeDataString(p.Value!)}")];
        return parts.Length == 0 ? "" : "?" + string.Join('&', parts);
    }

    // The planner writes its times in UTC; what people have written stays as it is.
    private string DetailOf(AuditRow row) =>
        row.Action is "plan-proposed" or "plan-stale" or "move-started" or "leader-transferred" or "replica-replaced" ? Zone.InText(row.Detail, row.At) : row.Detail;

    private static string? PlanOf(AuditRow row) => row.Plan.Length >= 4 ? row.Plan : null;

    private static string? LinkOf(AuditRow row) =>
        row.Plan.Length >= 4 ? Urls.Plan(Labels.ShortId(row.Plan)) : row.Action.StartsWith("plan", StringComparison.Ordinal) && row.Subject.Length >= 4 ? Urls.Plan(Labels.ShortId(row.Subject)) : null;

    private void Go(string name, string? value) => Navigation.NavigateTo(Navigation.GetUriWithQueryParameter(name, string.IsNullOrEmpty(value) ? null : value), replace: true);
}
