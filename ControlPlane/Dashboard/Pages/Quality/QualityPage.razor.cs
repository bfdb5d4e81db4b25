using System.Text.Json;
using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Live;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Quality;

/// <summary>Can I trust the forecast? Kept forecasts against what came, for the fleet, a node or a shard.</summary>
public sealed partial class QualityPage
{
    private const string WholeCluster = "Cluster";
    private const int WeakRows = 8;

    /// <summary>Hours that must have been compared before anything is said of them: of less a skill is chance.</summary>
    private const int LeastHours = 6;
    private static readonly string[] Ranges = ["24h", "7d", "4w"];
    private static readonly string[] Models = [Experts.Auto, .. Experts.Ensemble.Select(model => ModelWords.Of(Experts.Names[model]))];
    private static readonly LoadMetric[] Metrics = [LoadMetric.Cpu, LoadMetric.Reads, LoadMetric.Writes, LoadMetric.BytesIn, LoadMetric.BytesOut];

    private ForecastFrame? frame;
    private ChartModel? fan;
    private ChartModel? skillChart;
    private ChartModel? coverageChart;
    private ChartModel? weightChart;
    private HorizonReport? whole;
    private (LoadMetric Metric, string? Scope) wholeOf;
    private readonly Dictionary<int, string> habits = [];
    private QualityReport? kept;
    private string? keptOf;
    private IReadOnlyList<int> asked = [];
    private bool running;
    private bool isMapAssumed;

    // Whoever reads what was learnt waits for the forecast that is being made.
    private bool isForecasting;
    private (string? Scope, string? Range, string? Metric) shown;

    /// <summary>"24h", "7d" or "4w".</summary>
    [SupplyParameterFromQuery(Name = "range")]
    public string? Range { get; set; }

    /// <summary>A shard, a node or the number of a segment; null: the fleet.</summary>
    [SupplyParameterFromQuery(Name = "scope")]
    public string? Scope { get; set; }

    /// <summary>A <see cref="LoadMetric"/>; null: CPU.</summary>
    [SupplyParameterFromQuery(Name = "metric")]
    public string? MetricName { get; set; }

    [Inject]
    private IForecastReader Forecasts { get; set; } = null!;

    [Inject]
    private IMapHistory Maps { get; set; } = null!;

    [Inject]
    private IHistoryReader Measured { get; set; } = null!;

    [Inject]
    private IHorizonQueries Horizons { get; set; } = null!;

    [Inject]
    private IQualityReader Quality { get; set; } = null!;

    [Inject]
    private ISettingsDesk Settings { get; set; } = null!;

    [Inject]
    private IEventDesk Calendar { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    // It reads days of history: every ten seconds is soon enough for figures that move by the hour, every minute where it is weeks.
    private protected override TimeSpan Throttle => TimeSpan.FromSeconds(Days == 1 ? 10 : 60);

    private string[] MetricNames => [.. Metrics.Where(m => m.IsMeasured(Can)).Select(m => m.Label())];

    private LoadMetric Metric => Enum.TryParse<LoadMetric>(MetricName, true, out var metric) && Metrics.Contains(metric) && metric.IsMeasured(Can) ? metric : LoadMetric.Cpu;

    private int? Forced => Experts.NumberOf(Settings.Current().Values.ForecastModel);

    private string RangeWord => Ranges.Contains(Range) ? Range! : Ranges[0];

    private int Days => RangeWord switch
    {
        "7d" => 7,
        "4w" => 28,
        _ => 1,
    };

    private int? Segment => int.TryParse(Scope, out var number) && number >= 0 && number < Queries.Map().SegmentCount ? number : null;

    private string[] Scopes => [WholeCluster, .. Nodes.Select(n => n.Name), .. Shards.Select(s => s.Id.ToString())];

    private bool IsShardOrNode => !string.IsNullOrWhiteSpace(Scope) && Segment is null;

    private double? WholeCpu => Scope is not null && Terms.HasCapacity ? Terms.Capacity : null;

    private bool IsKnown => SegmentScope.Of(Scope, Queries) is not null;

    private string Past => $"the last {RangeWord.Insert(RangeWord.Length - 1, " ")}";

    // What both calls of this page ask about.
    private string Query => $"metric={Metric.ToString().ToLowerInvariant()}{(Scope is null ? "" : $"&scope={Uri.EscapeDataString(Scope)}")}";

    private string ScopeWord => Segment is { } segment ? $"Segment {segment}" : Scope ?? WholeCluster;

    // Of the widest band, an hour ahead.
    private double Caught => whole?.Horizons.FirstOrDefault(h => h.LeadMinutes == 60)?.Coverage[^1] ?? double.NaN;

    private List<NamedCall> Calls =>
    [
        new NamedCall("Forecast vs actual", new ApiCall("GET", $"/api/v1/forecasts/quality?{Query}&days={Days}")),
        .. CanOperate ?
        [
            new NamedCall("Forecast now", new ApiCall("POST", "/api/v1/forecasts")),
            .. BacktestCard.Calls(Metric),
        ] : (NamedCall[])[],
        UnusualCard.Call(Scope),
        .. IsAdministrator ? [new NamedCall("Model", new ApiCall("PUT", "/api/v1/settings", JsonSerializer.Serialize(new { forecastModel = Settings.Current().Values.ForecastModel }), Settings.Current().Etag))] : (NamedCall[])[],
    ];

    // The others follow CPU, and their segments are planned as its forecast says.
    private bool IsLearnt => Metric == LoadMetric.Cpu || whole is not null || isForecasting;

    private string NoHorizons => !IsLearnt
        ? $"The forecast of {Metric.Label().ToLowerInvariant()} is derived from CPU. To forecast and evaluate it separately, start with --forecast-metrics."
        : whole is null && isForecasting ? "A forecast is running. Accuracy is shown when it finishes."
        : "Not enough data to measure accuracy yet.";

    private List<WeakRow> Weakest
    {
        get
        {
            if (frame is not { Q50.Count: > 0 } f)
            {
                return [];
            }

            var rows = asked.Where(s => s < f.Errors.Length && float.IsFinite(f.Errors[s])).Select(s => new WeakRow(s, 1 - f.Errors[s], f.Q50.Max(q => (double)q[s]))).ToList();
            var floor = rows.Count == 0 ? 0 : rows.Average(r => r.Peak) / 2;
            return [.. rows.Where(r => r.Peak >= floor).OrderBy(r => r.Skill).ThenBy(r => r.Segment).Take(WeakRows)];
        }
    }

    /// <inheritdoc/>
    protected override async Task OnParametersSetAsync()
    {
        // By a control of this page, a link as that of the segment's drawer, or the browser's way back.
        if (Loaded && (Scope, Range, MetricName) != shown)
        {
            await ReloadAsync();
        }
    }

    private protected override async Task LoadAsync(CancellationToken cancellation)
    {
        shown = (Scope, Range, MetricName);
        TakeFleet();
        (frame, asked) = (Forecasts.Latest(Metric), SegmentScope.Of(Scope, Queries) ?? []);
        if (frame is null || !IsKnown)
        {
            fan = null;
            return;
        }

        // What is said of another scope is not said of this one while its own is on its way.
        var report = Horizons.HorizonsAsync(Metric, Scope is null ? null : asked, cancellation);
        whole = await report.SoonOr(wholeOf == (Metric, Scope) ? whole : null);
        (wholeOf, isForecasting) = ((Metric, Scope), !report.IsCompleted);
        int[] weak = [.. Weakest.Select(w => w.Segment)];
        foreach (var (segment, habit) in weak.Zip(await Horizons.HabitsAsync(Metric, weak, cancellation).SoonOr([])))
        {
            habits[segment] = habit;
        }

        (skillChart, coverageChart, weightChart) = (null, null, null);
        if (whole is { } learnt && learnt.Horizons.Any(h => double.IsFinite(h.Skill)))
        {
            var made = $"{frame.MadeAt.ToUnixTimeSeconds()}|{Scope}|{Metric}";
            (skillChart, coverageChart, weightChart) = (HorizonCharts.Skill(learnt, made), HorizonCharts.Coverage(learnt, made), HorizonCharts.Weights(learnt, made));
        }

        await ComparePastAsync(cancellation);
    }

    private async Task ComparePastAsync(CancellationToken cancellation)
    {
        var step = Days > 1 ? TimeSpan.FromHours(1) : ForecastInput.Bucket;
        var now = Queries.Summary().Now;
        var to = new DateTimeOffset(now.Ticks - (now.Ticks % step.Ticks), TimeSpan.Zero);
        var from = to.AddDays(-Days);
        var history = await Measured.ReadAsync(Metric, from, to, step, cancellation);
        var day = await Forecasts.ForecastOfThePastAsync(Metric, TimeSpan.FromHours(24), from, to, cancellation);
        var words = $"{ScopeWord}, {Metric.Label()}: measured load, its day-ahead forecast, and the forecast for the next 24 hours.";
        var key = $"{Scope}|{RangeWord}|{Metric}|{now.ToUnixTimeSeconds() / 60}|{frame!.MadeAt.ToUnixTimeSeconds()}";
        var maps = Maps.Timeline;
        var segments = IsShardOrNode ? PastLoad.SegmentsOf(Scope!, maps, history) : [.. history.Starts.Select(_ => asked)];
        isMapAssumed = IsShardOrNode && Enumerable.Range(0, history.Starts.Count).Any(column => maps.IsAssumed(history, column));
        fan = QualityFan.Of(Metric, PastLoad.Of(history, day, segments), frame, Forecasts.LatestResult(Metric), asked, now, key, words, WholeCpu)
            with { Spans = QualityFan.Events(await Calendar.ListAsync(now, cancellation), now) };

        // Only a new forecast brings something new to compare.
        var compared = $"{Query}|{Days}|{frame.MadeAt.ToUnixTimeSeconds()}";
        if (compared != keptOf)
        {
            var over = now.AddHours(-1);
            (kept, keptOf) = (await Quality.QualityAsync(Metric, over.AddDays(-Days), over, Scope is null ? null : asked, cancellation), compared);
        }
    }

    private async Task RunAsync()
    {
        running = true;
        var made = await Trigger.RunNowAsync(Gone);
        running = false;
        Snackbar.Add(made ? "Forecast updated" : "Cannot forecast: no load history yet");
        await ReloadAsync();
    }

    private async Task ForceAsync(string model)
    {
        var (view, number) = (Settings.Current(), Array.IndexOf(Models, model) - 1);
        var outcome = await Settings.SaveAsync(
            view.Values with { ForecastModel = number < 0 ? Experts.Auto : Experts.Choices[number] }, view.Etag, UserName, "model changed on the Forecast page", Gone);
        Snackbar.Add(!outcome.Done ? outcome.Detail : number < 0 ? "Forecasts use the ensemble again" : $"Forecasts use only {model} until you reset the model to auto", outcome.Done ? Severity.Normal : Severity.Warning);
        if (outcome.Done)
        {
            await RunAsync();
        }
    }

    // Habits are read in a moment, and say nothing of a segment that is not hard.
    private string WhyWeak(WeakRow row) => habits.GetValueOrDefault(row.Segment) is not { } habit ? Show.Nothing : habit.Length > 0 ? habit : row.Skill > 0 ? "nothing unusual" : "no better than the baseline";

    private static LoadMetric MetricOf(string label) => Metrics.First(m => m.Label() == label);

    private static string Tone(double skill) => skill <= 0 ? "warn" : "";

    private void Go(string name, string? value) => Navigation.NavigateTo(Navigation.GetUriWithQueryParameter(name, value), replace: true);

    private sealed record WeakRow(int Segment, double Skill, double Peak);
}
