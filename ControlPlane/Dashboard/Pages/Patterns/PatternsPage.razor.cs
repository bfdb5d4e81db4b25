using System.Globalization;
using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Patterns;
using ShardConsole.ControlPlane.Dashboard.Dialogs;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Patterns;

/// <summary>What carries the load, and what is used together?</summary>
public sealed partial class PatternsPage
{
    private const int Rows = 20;

    /// <summary>Room that a digit of a segment's number takes in a cell of the matrix.</summary>
    private const double DigitWidth = 6.5;

    /// <summary>Free space above and below the shards of the graph.</summary>
    private const double Air = 8;

    private static readonly string[] DayNames = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];

    private static readonly string[] Views = ["graph", "matrix"];
    private static readonly string[] Kinds = ["pairs", "chains"];

    private PatternSummary? summary;
    private ShardMap map = ShardMap.Empty;
    private IReadOnlyList<ClumpView> clumps = [];
    private IReadOnlyList<ChainView> chains = [];
    private IReadOnlyList<HotKeyView> keys = [];
    private PatternGraph pairGraph = new([], [], []);
    private PatternGraph chainGraph = new([], [], []);
    private SeasonProfile seasons = new(0, [], double.NaN, double.NaN, -1, -1);
    private List<UsedTogether> together = [];
    private int unnamed;
    private bool opensDetails;

    [Inject]
    private IPatternQueries PatternQueries { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    /// <summary>"graph" or "matrix".</summary>
    [SupplyParameterFromQuery(Name = "view")]
    public string? View { get; set; }

    /// <summary>"pairs" or "chains": what is drawn.</summary>
    [SupplyParameterFromQuery(Name = "show")]
    public string? Shown { get; set; }

    [Inject]
    private ISeasonQueries SeasonQueries { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    // What is found changes with hours, not with seconds.
    private protected override TimeSpan Throttle => TimeSpan.FromSeconds(5);

    private bool IsChains => Shown == Kinds[1];

    private PatternGraph Graph => IsChains ? chainGraph : pairGraph;

    private string Between => IsChains ? "then" : "and";

    private string Drawn => (IsChains, View == "matrix") switch
    {
        (true, true) => "row first, then column",
        (true, false) => "arrows point to the next segment",
        (false, true) => "one cell per pair of segments",
        _ => "segments grouped by shard",
    };

    private string HowToSample =>
        Can.HasPrimaries ? $"To sample requests, {(Queries.Summary().Controls.MonitorsRequests ? "run MONITOR, which slows the servers, or " : "")}import a query log."
        : Can.SamplesRequests ? "Send traffic or import a query log. Hot keys appear within a minute."
        : "A simulated cluster serves no requests. Import a query log to see hot keys and co-access.";

    private bool IsEmpty => Loaded && summary is { Accesses: <= 0 } && seasons.Peak < 0 && keys.Count == 0;

    private protected override async Task LoadAsync(CancellationToken cancellation)
    {
        summary = PatternQueries.Summary();
        map = Queries.Map();
        clumps = PatternQueries.ClumpViews();
        chains = PatternQueries.ChainViews(null);
        keys = PatternQueries.HotKeys(null, Rows);
        var links = PatternQueries.LinkViews(null);
        (pairGraph, chainGraph) = (PatternGraph.Of(links, map), PatternGraph.OfChains(chains, map));
        together = UsedTogether.Of(clumps, chains, links);

        // Consecutive key names hash to related slots, so a bulk load yields many groups that no key accounts for.
        var named = together.SelectMany(set => set.Segments).Distinct().Where(segment => KeysOf(segment.Value) is not null).ToHashSet();
        unnamed = together.Count > Rows ? together.RemoveAll(set => !set.Segments.Any(named.Contains) && KeptBy(set) is null) : 0;
        opensDetails |= View is not null || Shown is not null || !Can.ServesClients;
        seasons = await SeasonQueries.SeasonsAsync(Queries.Summary().Now, Zone.Zone, cancellation);
    }

    private async Task MonitorAsync()
    {
        var parameters = new DialogParameters<MonitorDialog> { { x => x.By, UserName } };
        var dialog = await Dialogs.ShowAsync<MonitorDialog>("Sample requests with MONITOR", parameters, DialogLook.Form);
        if (await dialog.Result is { Canceled: false, Data: string captured })
        {
            Snackbar.Tell($"{captured} Patterns appear within a minute.", Severity.Info);
        }
    }

    private void Go(string name, string? value) => Navigation.NavigateTo(Navigation.GetUriWithQueryParameter(name, value), replace: true);

    private static string N(double value) => value.ToString("0.##", CultureInfo.InvariantCulture);

    private static string SegmentUrl(int segment) => $"{Urls.Patterns}?{Urls.SegmentParameter}={segment.ToString(CultureInfo.InvariantCulture)}";

    /// <summary>The level of a cell for the style sheet: 0 at the quietest hour, 100 % at the busiest one.</summary>
    private string? LevelOf(double value)
    {
        if (double.IsNaN(value))
        {
            return null;
        }

        var (low, high) = (seasons.HourOfWeek[seasons.Trough], seasons.HourOfWeek[seasons.Peak]);
        return string.Create(CultureInfo.InvariantCulture, $"--level:{(high > low ? 8 + (92 * (value - low) / (high - low)) : 50):0}%");
    }

    // Razor keeps the tag "text" for itself, so the one of SVG is built here.
    private static RenderFragment Name(string text, double x, double y) => builder =>
    {
        builder.OpenElement(0, "text");
        builder.AddAttribute(1, "class", "pg-name");
        builder.AddAttribute(2, "x", N(x));
        builder.AddAttribute(3, "y", N(y));
        builder.AddAttribute(4, "text-anchor", "middle");
        builder.AddContent(5, text);
        builder.CloseElement();
    };

    private bool SpansShards(UsedTogether group) => PatternWords.Shards(group.Segments, map).Count() > 1;

    private string? KeysOf(int segment) =>
        Terms.NameOf(segment) ?? (PatternQueries.HotKeys(segment, 1) is [{ Key: { Length: > 0 } key }] ? key : null);
}
