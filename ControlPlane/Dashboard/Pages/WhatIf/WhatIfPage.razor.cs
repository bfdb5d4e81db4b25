using Microsoft.AspNetCore.Components;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Live;

namespace ShardConsole.ControlPlane.Dashboard.Pages.WhatIf;

/// <summary>What would have happened with another choice?</summary>
public sealed partial class WhatIfPage
{
    /// <summary>Nodes drawn in a column. The figures below them are what is compared, and have to be in sight.</summary>
    private const int MostNodes = 12;

    private static readonly string[] Spans = ["1", "7", "28"];

    private WhatIfForm form = new(1, 0.7, 1, 1_000_000, null);
    private IReadOnlyList<WhatIfRun> runs = [];
    private WhatIfRun? run;
    private ChartModel? chart;
    private HashSet<string> drawn = [];
    private string? problem;
    private string? cancelled;
    private bool comparing;
    private bool filled;
    private RefreshTimer? progress;

    /// <summary>A plan whose moves are replayed too; null: none.</summary>
    [Parameter]
    public string? Id { get; set; }

    /// <summary>The run that is shown.</summary>
    [SupplyParameterFromQuery(Name = "run")]
    public string? Run { get; set; }

    [Inject]
    private IWhatIfDesk Desk { get; set; } = null!;

    [Inject]
    private ISettingsDesk Settings { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    private bool Going => run?.State is WhatIfState.Waiting or WhatIfState.Running;

    /// <inheritdoc/>
    protected override async Task OnInitializedAsync()
    {
        progress = new RefreshTimer(Time, () => TimeSpan.Zero, ShowProgressAsync);
        Desk.Changed += OnDesk;
        await base.OnInitializedAsync();
    }

    /// <inheritdoc/>
    protected override void OnParametersSet()
    {
        if (Loaded)
        {
            Take();
        }
    }

    private protected override Task LoadAsync(CancellationToken cancellation)
    {
        TakeFleet();
        if (!filled)
        {
            Reset();
            filled = true;
        }

        Take();
        return Task.CompletedTask;
    }

    private void Take()
    {
        runs = Desk.List();
        var found = Run is null ? null : Desk.Find(Run);
        if (found is { State: WhatIfState.Done } && (chart is null || found.Id != run?.Id || run.State != WhatIfState.Done))
        {
            (chart, drawn) = (ChartOf(found), Busiest(found));
        }

        if (found is not null && found.Id != run?.Id)
        {
            form.Take(found.Change);
        }

        run = found;
    }

    private void Reset()
    {
        var (values, limits) = (Settings.Current().Values, Queries.Summary().Limits);
        form = new WhatIfForm(values.ThresholdMillicores, values.ComfortZone, limits.MaxConcurrentMoves, limits.ClusterBytesPerSecond, Id, values.Quantile, values.HorizonHours);
        problem = null;
    }

    private void StartAsync()
    {
        (var change, problem) = form.Read();
        if (change is null)
        {
            return;
        }

        var outcome = Desk.Start(change, UserName);
        problem = outcome.Done ? null : outcome.Detail;
        if (outcome is { Done: true, Id: { } id })
        {
            Navigation.NavigateTo(Navigation.GetUriWithQueryParameter("run", id));
        }
    }

    // It ends at its next step, which may take a while.
    private void Cancel()
    {
        var outcome = Desk.Cancel(run!.Id);
        cancelled = outcome.Done ? run.Id : null;
        problem = outcome.Done ? null : outcome.Detail;
    }

    private void OnDesk() => progress?.Request();

    private Task ShowProgressAsync() => InvokeAsync(() =>
    {
        Take();
        StateHasChanged();
    });

    private List<NamedCall> Calls => !CanOperate ? [] :
    [
        new("Replay", new ApiCall("POST", "/api/v1/what-if", form.Json())),
        .. Going ? [new NamedCall("Cancel", new ApiCall("DELETE", $"/api/v1/what-if/{run!.Id}"))] : (NamedCall[])[],
    ];

    private static WhatIfColumn? ColumnOf(WhatIfRun of, string policy) => of.Columns.FirstOrDefault(c => c.Policy == policy);

    private static ChartModel ChartOf(WhatIfRun of) => new($"what-if|{of.Id}", $"CPU of the busiest node over {Show.Of(of.Change.Days, "day")} under each strategy.", "percent")
    {
        Series = [.. of.Columns.Select(c => new ChartSeries(Name(c.Policy), Tone(c.Policy), "line", ChartModels.Millis(c.Starts), [.. c.Busiest.Select(b => b > 0 ? ChartModels.Known(b) : null)], c.Policy == "plan" ? 2 : 1.3))],
        Limits = [new ChartLimit(of.ComfortZone, Show.Percent(of.ComfortZone), "warn")],
    };

    // The same nodes in every column: those with the highest peaks under any policy.
    private static HashSet<string> Busiest(WhatIfRun of) => [.. of.Columns
        .SelectMany(c => c.Nodes.Select((node, i) => (Node: node, Peak: Peak(c, i)))).GroupBy(n => n.Node)
        .OrderByDescending(n => n.Max(x => float.IsFinite(x.Peak) ? x.Peak : 0)).Take(MostNodes).Select(n => n.Key)];

    private static float Peak(WhatIfColumn column, int node) => column.Utilisation[node].Where(float.IsFinite).DefaultIfEmpty(float.NaN).Max();

    // Colours say how far a node is from its comfort zone, the same in every column.
    private StripModel StripsOf(WhatIfRun of, WhatIfColumn column) => new(
        $"{of.Id}|{column.Policy}", $"{Name(column.Policy)}: CPU of each node over time, relative to the comfort zone.", ChartModels.Millis(column.Starts), column.Starts.Count, 0,
        [.. column.Nodes.Select((n, i) => (Node: n, Place: i)).Where(n => drawn.Contains(n.Node))
            .Select(n => new StripRow(n.Node, "", 0, Show.Percent(Peak(column, n.Place)), "", false, "", [.. column.Utilisation[n.Place].Select(u => ChartModels.Known(u / of.ComfortZone))]))],
        Plain: true);

    private static string Long(WhatIfColumn column) => Show.Duration(TimeSpan.FromMinutes(column.OutsideComfortMinutes));

    private static string Name(string policy) => policy switch
    {
        "noMove" => "No moves", "reactive" => "Reactive", "plan" => "Predictive", "thisPlan" => "This plan, applied at the start", _ => "Perfect forecast",
    };

    private static string Tone(string policy) => policy switch
    {
        "noMove" => "forecast", "reactive" => "node2", "plan" => "after", "thisPlan" => "node1", _ => "node5",
    };

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        Desk.Changed -= OnDesk;
        progress?.Dispose();
        base.Dispose(disposing);
    }
}
