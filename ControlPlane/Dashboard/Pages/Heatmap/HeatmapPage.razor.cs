using System.Globalization;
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
    private const string NoneAhead = "No forecast";

    private static readonly string[] RangeItems = ["5m", "30m", "2h", "6h", "24h", "48h", "7d", "4w", CustomRange];
    private static readonly string[] AheadItems = ["24 h ahead", "6 h ahead", "1 h ahead", NoneAhead];
    private static readonly string[] LeadItems = ["1 h lead time", "24 h lead time"];
    private static readonly string[] RowItems = ["By slot", "By shard", "By node", "Hottest first", "One row per shard", "One row per node"];
    private static readonly LoadMetric[] Metrics = [LoadMetric.Cpu, LoadMetric.Reads, LoadMetric.Writes, LoadMetric.BytesIn, LoadMetric.BytesOut, LoadMetric.FollowerCpu, LoadMetric.Keys, LoadMetric.DataBytes];

    private ElementReference place;
    private IJSObjectReference? module;
    private IJSObjectReference? map;
    private DotNetObjectReference<HeatmapPage>? self;
    private IDisposable? listening;
    private IReadOnlyList<HeatmapPattern> patterns = [];
    private string? planId;
    private string? comparison;
    private string? shown;
    private ModuleLabel[] labelled = [];
    private bool brushing;
    private bool asTable;
    private bool drawing;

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

    private string[] MetricItems => [.. Metrics.Where(m => m.IsMeasured(Can)).Select(m => m.Label(Can))];

    private string ModeWord => View.Mode switch { HeatmapMode.Error => "err", HeatmapMode.AfterPlan => "ap", _ => "af" };

    private string[] ModeItems => planId is null && View.Plan is null ? ["af", "err"] : ["af", "err", "ap"];

    private bool ShowsMap => !asTable && !Gone.IsCancellationRequested && Queries.Map().SegmentCount > 0 && (View.Mode != HeatmapMode.AfterPlan || IsAfterPlan);

    private string AheadText => View.AheadHours == 0 ? NoneAhead : $"{View.AheadHours} h ahead";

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
        // A render may come while the module is still on its way: one run draws, and goes on until what is wanted has been drawn.
        if (drawing)
        {
            return;
        }

        drawing = true;
        try
        {
            while (await DrawAsync())
            {
            }
        }
        catch (Exception e) when (Gone.IsCancellationRequested && e is (JSException or JSDisconnectedException or ObjectDisposedException))
        {
            // Somebody went on to another page while the map was on its way.
        }
        finally
        {
            drawing = false;
        }
    }

    /// <summary>Brings the map to the present view. False when there was nothing to do.</summary>
    private async Task<bool> DrawAsync()
    {
        if (!ShowsMap)
        {
            return false;
        }

        var options = ModuleView();
        var key = $"{options.Query}|{options.Brightness}|{options.Brushing}|{options.CanPlan}|{options.Pins}";
        if (map is not null)
        {
            if (!labelled.SequenceEqual(options.HotSpots))
            {
                labelled = options.HotSpots;
                await map.InvokeVoidAsync("label", (object)labelled);
                return true;
            }

            if (shown == key)
            {
                return false;
            }

            shown = key;
            await map.InvokeVoidAsync("show", options);
            return true;
        }

        (shown, labelled) = (key, options.HotSpots);
        self ??= DotNetObjectReference.Create(this);
        module ??= await Js.InvokeAsync<IJSObjectReference?>("import", "./js/heatmap.js");
        var made = module is null ? null : await module.InvokeAsync<IJSObjectReference?>("create", place, self, options);
        if (made is not null && !ShowsMap)
        {
            await made.InvokeVoidAsync("dispose");
            await made.DisposeAsync();
            return false;
        }

        map = made;
        return map is not null;
    }

    private protected override async Task LoadAsync(CancellationToken cancellation)
    {
        TakeFleet();
        hotSpots = HotSpotText.Of(Shards, Queries.Summary().Now, Zone, Terms);
        patterns = Queries.Map().SegmentCount == 0 ? [] : await Source.PatternsAsync(View.Metric, cancellation);
        planId = (await Plans.ListAsync(cancellation)).Where(p => p.State is PlanState.Proposed or PlanState.Approved or PlanState.Scheduled or PlanState.Running)
            .OrderBy(p => p.UsefulUntil ?? DateTimeOffset.MaxValue).FirstOrDefault()?.Id;
        if (View.Mode == HeatmapMode.AfterPlan)
        {
            await FindPlanAsync(cancellation);
        }

        if (LacksPlan)
        {
            await DropMapAsync();
        }
        else if (map is not null)
        {
            await map.InvokeVoidAsync("refresh");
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
        await DropMapAsync();
    }

    private async Task DropMapAsync()
    {
        if (map is { } old)
        {
            map = null;
            await old.InvokeVoidAsync("dispose");
            await old.DisposeAsync();
        }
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
        var query = view.ToQuery(Opening);
        var segments = Shell is { Narrow: true } && view.Rows == HeatmapRows.Segments ? (query.Length == 0 ? "?" : "&") + "rows=seg" : "";

        // The segment's drawer lies over the view and stays where it is.
        var drawer = QueryHelpers.ParseQuery(new Uri(Navigation.Uri).Query).Where(q => q.Key is Urls.SegmentParameter or SegmentDrawer.TabParameter).ToDictionary(q => q.Key, q => (string?)q.Value.ToString());
        Navigation.NavigateTo(QueryHelpers.AddQueryString(Urls.Heatmap + query + segments, drawer), replace: replace);
    }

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
        if (!query.ContainsKey("range"))
        {
            var fitsAhead = !query.ContainsKey("ahead") && View is { From: null, Mode: not HeatmapMode.AfterPlan };
            View = View with { Range = Opening.Range, AheadHours = fitsAhead ? Opening.AheadHours : View.AheadHours };
        }

        if (Shell is { Narrow: true } && !query.ContainsKey("rows"))
        {
            // A phone has the height for shards, not for segments.
            View = View with { Rows = HeatmapRows.Shards };
        }

        ViewError = error;
    }

    private ModuleOptions ModuleView()
    {
        var zoom = View.From is { } from && View.To is { } to
            ? new ModuleZoom(from.ToUnixTimeMilliseconds(), to.ToUnixTimeMilliseconds(), View.FirstSegment, View.LastSegment)
            : null;
        ModuleLabel[] labels = [.. hotSpots.Select(hot => new ModuleLabel(hot.Shard.Id.ToString(), hot.Sentence, hot.Brief))];
        return new ModuleOptions((View with { Brightness = 0, Pin = null }).ToQuery(), View.Brightness, zoom, brushing, CanOperate, View.Pin, labels);
    }

    private static int AheadOf(string text) => text == NoneAhead ? 0 : int.Parse(text.Split(' ')[0], CultureInfo.InvariantCulture);

    private LoadMetric MetricOf(string label) => Metrics.First(m => m.Label(Can) == label);

    // Rows and their order are one choice: a shard's or node's row has no order of its own.
    private string RowText => RowItems[View.Rows switch { HeatmapRows.Shards => 4, HeatmapRows.Nodes => 5, _ => (int)View.Order }];

    private HeatmapView RowsOf(string text) => Array.IndexOf(RowItems, text) switch
    {
        4 => View with { Rows = HeatmapRows.Shards },
        5 => View with { Rows = HeatmapRows.Nodes },
        var order => View with { Rows = HeatmapRows.Segments, Order = (HeatmapOrder)order },
    };

    private string ModeText(string word) => word switch { "err" => "Forecast error", "ap" => "After plan", _ => "Load" };

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Navigation.LocationChanged -= OnLocation;
        listening?.Dispose();
        Dispose();
        try
        {
            if (map is not null)
            {
                await map.InvokeVoidAsync("dispose");
                await map.DisposeAsync();
            }

            if (module is not null)
            {
                await module.DisposeAsync();
            }
        }
        catch (JSDisconnectedException)
        {
            // The browser is gone and took the canvases with it.
        }

        self?.Dispose();
    }

    private sealed record ModuleZoom(long T0, long T1, int S0, int S1);

    private sealed record ModuleLabel(string Shard, string Text, string Brief);

    private sealed record ModuleOptions(string Query, int Brightness, ModuleZoom? Zoom, bool Brushing, bool CanPlan, string? Pins, ModuleLabel[] HotSpots);
}
