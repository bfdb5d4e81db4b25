using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.JSInterop;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Dashboard.Layout;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>Where will it be hot? The URL is the view; js/heatmap.js fetches and draws it.</summary>
public sealed partial class HeatmapPage : IAsyncDisposable
{
    private IDisposable? listening;
    private IReadOnlyList<HeatmapPattern> patterns = [];
    private string? planId;
    private string? comparison;
    private bool brushing;
    private bool asTable;

    [CascadingParameter]
    private MainLayout? Shell { get; set; }

    [Inject]
    private IJSRuntime Js { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    [Inject]
    private IForecastReader Forecasts { get; set; } = null!;

    [Inject]
    private IHistoryReader History { get; set; } = null!;

    [Inject]
    private IPlanDesk Plans { get; set; } = null!;

    [Inject]
    private HeatmapSource Source { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    private HeatmapView View { get; set; } = HeatmapView.Default;

    private string? ViewError { get; set; }

    private string[] MetricItems => [.. HeatmapChoices.Metrics.Where(m => m.IsMeasured(Can)).Select(m => m.Label(Can))];

    private string ModeWord => View.Mode switch { HeatmapMode.Error => "err", HeatmapMode.AfterPlan => "ap", _ => "af" };

    private string[] ModeItems => planId is null && View.Plan is null ? ["af", "err"] : ["af", "err", "ap"];

    private bool ShowsMap => !asTable && !Gone.IsCancellationRequested && Queries.Map().SegmentCount > 0 && (View.Mode != HeatmapMode.AfterPlan || IsAfterPlan);

    private HeatmapCanvas Canvas =>
        field ??= new HeatmapCanvas(Js, this, () => ShowsMap ? CanvasOptions.Of(View, MapLabels, brushing, CanOperate) : null);

    /// <inheritdoc/>
    protected override async Task OnInitializedAsync()
    {
        ReadUrl();
        await base.OnInitializedAsync();
        listening = Shell?.Listen(OnKey);
        Navigation.LocationChanged += OnLocation;
    }

    /// <inheritdoc/>
    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        try
        {
            await Canvas.UpdateAsync();
        }
        catch (Exception e) when (Gone.IsCancellationRequested && e is (JSException or JSDisconnectedException or ObjectDisposedException))
        {
            // Somebody went on to another page while the map was on its way.
        }
    }

    private protected override async Task LoadAsync(CancellationToken cancellation)
    {
        TakeFleet();
        patterns = Queries.Map().SegmentCount == 0 ? [] : await Source.PatternsAsync(View.Metric, cancellation);
        planId = (await Plans.ListAsync(cancellation)).Where(p => p.State is PlanState.Proposed or PlanState.Approved or PlanState.Scheduled or PlanState.Running)
            .OrderBy(p => p.UsefulUntil ?? DateTimeOffset.MaxValue).FirstOrDefault()?.Id;
        if (View.Mode == HeatmapMode.AfterPlan)
        {
            await FindPlanAsync(cancellation);
        }

        if (LacksPlan)
        {
            await Canvas.RemoveAsync();
        }
        else
        {
            await Canvas.RefreshAsync();
        }
    }

    /// <summary>The pointer chose a part of the map.</summary>
    [JSInvokable]
    public void ZoomTo(long t0, long t1, int s0, int s1)
    {
        if (t1 - t0 >= 10_000 && t1 - t0 <= HeatmapTiers.Longest.TotalMilliseconds)
        {
            Go(View with { From = DateTimeOffset.FromUnixTimeMilliseconds(t0), To = DateTimeOffset.FromUnixTimeMilliseconds(t1), FirstSegment = Math.Max(0, s0), LastSegment = s1 });
        }
    }

    /// <summary>One step out: the browser's history is the history of views.</summary>
    [JSInvokable]
    public void ZoomOut()
    {
        if (View.From is not { } from || View.To is not { } to)
        {
            return;
        }

        var now = Queries.Summary().Now;
        var (length, earliest, latest) = (to - from, now - View.Range, now.AddHours(View.AheadHours));
        var wider = (From: from - length, To: to + length);
        Go(wider.From <= earliest && wider.To >= latest ? ResetView() : View with { From = wider.From, To = wider.To });
    }

    /// <summary>The whole view again.</summary>
    [JSInvokable]
    public void ResetZoom() => Go(ResetView());

    /// <summary>Opens a segment's drawer.</summary>
    [JSInvokable]
    public void Open(int segment) => Navigate(SegmentUrl(segment));

    /// <summary>Makes a plan for these segments and goes to it; where they need none, says why and stays.</summary>
    [JSInvokable]
    public async Task PlanFor(int[] segments)
    {
        if (await Plans.MakeForAsync([.. segments.Select(s => new SegmentId((ushort)s))], UserName, Snackbar, Zone, Gone) is { } plan)
        {
            Navigate(plan);
        }
    }

    /// <summary>Keeps the pins in the URL.</summary>
    [JSInvokable]
    public void Pinned(string pins, string words)
    {
        comparison = pins.Length == 0 ? null : words;
        if (pins != (View.Pin ?? ""))
        {
            Go(View with { Pin = pins.Length == 0 ? null : pins }, replace: true);
        }
        else
        {
            StateHasChanged();
        }
    }

    /// <summary>The map's own key switched between reading and selecting.</summary>
    [JSInvokable]
    public void Selecting(bool on)
    {
        brushing = on;
        StateHasChanged();
    }

    /// <summary>Keeps the brightness in the URL.</summary>
    [JSInvokable]
    public void Brightened(int value) => Go(View with { Brightness = Math.Clamp(value, -6, 6) }, replace: true);

    private bool OnKey(string key)
    {
        switch (key)
        {
            case "t":
                _ = InvokeAsync(ToggleTable);
                return true;
            case "b":
                ToggleBrush();
                StateHasChanged();
                return true;
            case "f":
                PickMode(ModeItems[(Array.IndexOf(ModeItems, ModeWord) + 1) % ModeItems.Length]);
                return true;
            default:
                return false;
        }
    }

    private void ToggleBrush() => brushing = !brushing;

    private async Task ToggleTable()
    {
        asTable = !asTable;
        chosen = asTable ? chosen : null;

        // What comes next is there before the map has been taken apart.
        StateHasChanged();
        await Canvas.RemoveAsync();
    }

    private void PickMode(string word) => Go(word switch
    {
        "err" => View with { Mode = HeatmapMode.Error },
        "ap" => View with { Mode = HeatmapMode.AfterPlan, Order = HeatmapOrder.Node, Plan = View.Plan ?? Labels.ShortId(planId ?? "") },
        _ => ViewWithoutPlan,
    });

    private void Reset() => Go(ResetView());

    private HeatmapView ResetView() => View with { From = null, To = null, FirstSegment = 0, LastSegment = -1, Node = null, Shard = 0 };

    private void Go(HeatmapView view, bool replace = false)
    {
        // The segment's drawer lies over the view and stays where it is.
        var drawer = QueryHelpers.ParseQuery(new Uri(Navigation.Uri).Query).Where(q => q.Key is Urls.SegmentParameter or SegmentDrawer.TabParameter).ToDictionary(q => q.Key, q => (string?)q.Value.ToString());
        Navigation.NavigateTo(QueryHelpers.AddQueryString(UrlOf(view), drawer), replace: replace);
    }

    private string UrlOf(HeatmapView view) => Urls.Heatmap + view.ToQuery(Opening);

    private void Navigate(string url) => Navigation.NavigateTo(url);

    private string SegmentUrl(int segment) => Navigation.GetUriWithQueryParameter(Urls.SegmentParameter, segment);

    private void OnLocation(object? sender, Microsoft.AspNetCore.Components.Routing.LocationChangedEventArgs e)
    {
        if (!new Uri(e.Location).AbsolutePath.EndsWith(Urls.Rooted(Urls.Heatmap), StringComparison.Ordinal))
        {
            return;
        }

        ReadUrl();
        _ = InvokeAsync(async () =>
        {
            await ReloadAsync();
            StateHasChanged();
        });
    }

    private void ReadUrl()
    {
        var query = QueryHelpers.ParseQuery(new Uri(Navigation.Uri).Query);
        var (view, _, error) = HeatmapView.Parse(name => query.TryGetValue(name, out var value) ? value.ToString() : null);
        if (view is not null && !view.Metric.IsMeasured(Can))
        {
            (view, error) = (null, Unsupported.Commands);
        }

        View = view ?? HeatmapView.Default;
        View = View with { Range = query.ContainsKey("range") ? View.Range : Opening.Range };
        View = View with
        {
            AheadHours = query.ContainsKey("ahead") ? View.AheadHours : View.ImpliedAheadHours,
            Rows = query.ContainsKey("rows") ? View.Rows : View.ImpliedRows,
        };
        ViewError = error;
    }

    private LoadMetric MetricOf(string label) => HeatmapChoices.Metrics.First(m => m.Label(Can) == label);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Navigation.LocationChanged -= OnLocation;
        listening?.Dispose();
        Dispose();
        await Canvas.DisposeAsync();
    }
}
