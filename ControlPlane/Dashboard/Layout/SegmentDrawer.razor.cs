using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Routing;
using Microsoft.AspNetCore.WebUtilities;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Dialogs;
using ShardConsole.ControlPlane.Dashboard.Live;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Layout;

/// <summary>What is this segment, and is it my problem? Opens over any page by <c>?segment=427</c>.</summary>
public sealed partial class SegmentDrawer
{
    /// <summary>Query parameter of the load that is drawn.</summary>
    internal const string TabParameter = "load";

    private static readonly string[] Tabs = ["CPU", "Reads", "Writes", "Bytes"];
    private static readonly LoadMetric[] Metrics = [LoadMetric.Cpu, LoadMetric.Reads, LoadMetric.Writes, LoadMetric.BytesOut];

    private SegmentDetail? detail;
    private ServerExplanation? explanation;
    private IReadOnlyList<HeatCause> causes = [];
    private ChartModel? chart;
    private HorizonReport? learnt;
    private SegmentId? learntOf;
    private string? id;
    private string? tab;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    [Inject]
    private IPlanDesk Plans { get; set; } = null!;

    [Inject]
    private IHorizonQueries Horizons { get; set; } = null!;

    [Inject]
    private IHistoryReader Past { get; set; } = null!;

    [Inject]
    private IForecastReader Forecasts { get; set; } = null!;

    [Inject]
    private ISettingsDesk Settings { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    private string[] ShownTabs => [.. Tabs.Where((_, i) => Metrics[i].IsMeasured(Can))];

    private string Tab => ShownTabs.Contains(tab) ? tab! : Tabs[0];

    /// <inheritdoc/>
    protected override async Task OnInitializedAsync()
    {
        ReadUrl();
        Navigation.LocationChanged += OnLocation;
        await base.OnInitializedAsync();
    }

    private protected override async Task LoadAsync(CancellationToken cancellation)
    {
        if (id is null)
        {
            detail = null;
            return;
        }

        TakeFleet();
        detail = ushort.TryParse(id, out var number) && number < Queries.Map().SegmentCount ? await Queries.SegmentAsync(new SegmentId(number), cancellation) : null;
        if (detail is { } d)
        {
            var slots = SlotSet.Parse(d.Slots).Slots.ToHashSet();
            explanation = Terms.Explain(NameOf(d.Leader));
            causes = [.. explanation?.Causes.Where(cause => slots.Contains(cause.Slot ?? -1)) ?? []];
            learnt = await Horizons.HorizonsAsync(LoadMetric.Cpu, [d.Id.Value], cancellation).SoonOr(learntOf == d.Id ? learnt : null);
            learntOf = d.Id;
            chart = await FanAsync(d, Metrics[Array.IndexOf(Tabs, Tab)], cancellation);
        }
    }

    // The last day, what had been said of it a day before, and the next one.
    private async Task<ChartModel> FanAsync(SegmentDetail d, LoadMetric metric, CancellationToken cancellation)
    {
        var (now, segment) = (Queries.Summary().Now, (int)d.Id.Value);
        var from = now.AddDays(-1);
        var series = metric == LoadMetric.Cpu ? d.Series
            : LoadSeries.Of(metric.Unit(), segment, Forecasts.Latest(metric), await Past.ReadAsync(metric, from, now, ForecastInput.Bucket, cancellation));
        var told = await Forecasts.ForecastOfThePastAsync(metric, TimeSpan.FromDays(1), from, now, cancellation);
        var scale = metric == LoadMetric.Cpu && Terms.HasCapacity ? Terms.Capacity : 1;
        var unit = metric == LoadMetric.Cpu ? Terms.HasCapacity ? "percent" : series.Unit : metric == LoadMetric.BytesOut ? "bytes" : "ops";
        var model = ChartModels.Fan(
            ChartModels.WithShortForecast(series, now), now, $"segment|{d.Id}|{metric}|{now.ToUnixTimeSeconds() / 10}", $"{metric.Label()} of {Terms.Segment(segment)}: {Terms.Say("load score")} now {Terms.Load(d.ScoreNow)}, predicted peak {Terms.Load(d.Likely?.Peak ?? d.ScorePeak)}.", unit, scale);
        var before = new ChartSeries("day-ahead forecast", "forecast", "line", ChartModels.Millis(told.Starts), [.. told.Values.Select(v => ChartModels.Known(v[segment] / scale))], 1.2, true);
        return model with { Series = before.Values.Any(v => v is not null) ? [.. model.Series, before] : model.Series };
    }

    private static string PinName(SegmentId segment) => $"segment {segment}";

    private IEnumerable<ConstraintRule> Constraining(SegmentId segment) => Settings.Current().Values.Constraints.Where(c => c.Enabled && Administration.Settings.Core.ConstraintRules.SegmentsOf(c, Queries.Map().SegmentCount, Queries.OwnLayout()).Contains(segment));

    // A pin has a name that this drawer finds again; those of the settings page have names of their own.
    private async Task PinAsync(bool pin)
    {
        var (name, view) = (PinName(detail!.Id), Settings.Current());
        var others = view.Values.Constraints.Where(c => c.Name != name);
        ConstraintRule[] own = pin ? [new ConstraintRule(name, ConstraintKind.Pin, true, [detail.Id.Value], [])] : [];
        var outcome = await Settings.SaveAsync(view.Values with { Constraints = [.. others, .. own] }, view.Etag, UserName, pin ? "segment pinned" : "segment unpinned", Gone);
        Snackbar.Add(outcome.Done ? pin ? $"Pinned {name}: plans will not move it" : $"Unpinned {name}" : outcome.Detail, outcome.Done ? Severity.Normal : Severity.Warning);
        StateHasChanged();
    }

    private Task ShowCallAsync()
    {
        var (id, pin) = (detail!.Id, Uri.EscapeDataString(PinName(detail.Id)));
        return ShowCallDialog.OpenAsync(Dialogs, new ApiCall("GET", $"/api/v1/segments/{id}"),
        [
            new NamedCall("Load score", new ApiCall("GET", $"/api/v1/segments/{id}/score")),
            new NamedCall("Forecast accuracy", new ApiCall("GET", $"/api/v1/forecasts/horizons?scope={id}")),
            new NamedCall("Co-accessed segments", new ApiCall("GET", $"/api/v1/patterns/links?segment={id}")),
            .. CanOperate ?
            [
                new NamedCall("Create plan", new ApiCall("POST", "/api/v1/plans", $$"""{"segments":[{{id}}]}""")),
                new NamedCall("Pin", new ApiCall("PUT", $"/api/v1/constraints/{pin}", $$"""{"kind":"pin","segments":[{{id}}]}""")),
                new NamedCall("Unpin", new ApiCall("DELETE", $"/api/v1/constraints/{pin}")),
            ] : (NamedCall[])[],
        ]);
    }

    private void ReadUrl()
    {
        var query = QueryHelpers.ParseQuery(new Uri(Navigation.Uri).Query);
        string? Of(string name) => query.TryGetValue(name, out var value) ? value.ToString() : null;
        (id, tab) = (Of(Urls.SegmentParameter), Of(TabParameter));
    }

    private void OnLocation(object? sender, LocationChangedEventArgs e)
    {
        var before = (id, tab);
        ReadUrl();
        if ((id, tab) != before)
        {
            _ = InvokeAsync(async () =>
            {
                await ReloadAsync();
                StateHasChanged();
            });
        }
    }

    private void Close() => Navigation.NavigateTo(Navigation.GetUriWithQueryParameter(Urls.SegmentParameter, (string?)null));

    private async Task PlanAsync()
    {
        if (await Plans.MakeForAsync([detail!.Id], UserName, Snackbar, Zone, Gone) is { } plan)
        {
            Navigation.NavigateTo(plan);
        }
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        Navigation.LocationChanged -= OnLocation;
        base.Dispose(disposing);
    }

    // As a share of its own node, like the slots below it.
    private string CpuOf(double millicores) =>
        Nodes.FirstOrDefault(node => node.Id == detail!.Leader)?.Capacity.CpuMillicores is > 0 and { } capacity
            ? Show.FinePercent(millicores / capacity) : Terms.Load(millicores);

    private string PeakWords(SegmentDetail detail)
    {
        if (!double.IsFinite(detail.ScorePeak))
        {
            return "No forecast yet.";
        }

        var (peak, bound) = (CpuOf(detail.Likely?.Peak ?? detail.ScorePeak), CpuOf(detail.ScorePeak));
        var (at, now) = (detail.Likely?.PeakAt ?? detail.PeakAt, Queries.Summary().Now);
        return $"Predicted peak: {peak}{(at > now ? $" at {Zone.When(at, now)}" : "")}{(peak == bound ? "" : $", and at most {bound}")}.";
    }
}
