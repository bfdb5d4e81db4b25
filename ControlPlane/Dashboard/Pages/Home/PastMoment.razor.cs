using Microsoft.AspNetCore.Components;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Home;

/// <summary>What was it like then? For who looks back from the audit after a night.</summary>
public sealed partial class PastMoment
{
    /// <summary>Rows of the strips and of what was done.</summary>
    private const int Most = 12;

    private static readonly TimeSpan Around = TimeSpan.FromHours(3);

    private Overview? overview;
    private ChartModel? chart;
    private StripModel? strips;
    private IReadOnlyList<AuditRow> done = [];
    private DateTimeOffset read;

    /// <summary>The moment, model time.</summary>
    [Parameter]
    [EditorRequired]
    public DateTimeOffset At { get; set; }

    [Inject]
    private IHistoryReader Past { get; set; } = null!;

    [Inject]
    private ModelClock Clock { get; set; } = null!;

    [Inject]
    private AuditTrail Trail { get; set; } = null!;

    // What is past changes no more; the day after it may still be going on.
    private protected override TimeSpan Throttle => TimeSpan.FromSeconds(30);

    private double LoadThen => Measured(t => t < At).LastOrDefault(double.NaN);

    private double PeakAfter => Measured(t => t >= At).DefaultIfEmpty(double.NaN).Max();

    private double PeakTold => overview!.Fleet.Q50.Where(double.IsFinite).DefaultIfEmpty(double.NaN).Max();

    private string Words => overview is { Servers: [{ Figures.Cpu: { } cpu } busiest, ..] }
        ? $"{busiest.Figures.Server} was the busiest {Terms.Nouns.Server}, at {Show.Percent(cpu)} of its CPU."
        : $"No {Terms.Nouns.Server}'s CPU was recorded at this time. {HottestShard}";

    private string HottestShard => strips?.Rows.MaxBy(MeasuredPeak) is { } hot && MeasuredPeak(hot) > 0
        ? $"In the day before, {(Can.HasPrimaries ? hot.Node : hot.Name)} was the hottest shard: "
            + $"{hot.Peak}{Terms.OfCpu} at {hot.At}." : "";

    /// <inheritdoc/>
    protected override async Task OnParametersSetAsync()
    {
        if (Loaded && read != At)
        {
            await ReloadAsync();
        }
    }

    private protected override async Task LoadAsync(CancellationToken cancellation)
    {
        TakeFleet();
        read = At;
        overview = await Queries.OverviewAtAsync(At, cancellation);
        done = await Trail.ListAsync(new AuditFilter(From: RealOf(At - Around), To: RealOf(At + Around)), 0, Most, cancellation);
        var fleet = overview.Fleet;
        var key = $"{At.ToUnixTimeSeconds()}|{fleet.Times.Count}|{fleet.ForecastTimes.Count}";
        chart = ChartModels.Fan(fleet with { Q10 = [], Q90 = [], ForecastTimes = [], Q50 = [] }, At, key, $"Cluster load a day before and after {Zone.Full(At)}.", "cores", 1000) with
        {
            NowText = Zone.Clock(At),
            Series =
            [
                new ChartSeries("measured", "text2", "area", ChartModels.Millis(fleet.Times), [.. fleet.Measured.Select(v => ChartModels.Known(v / 1000))]),
                new ChartSeries("day-ahead forecast", "forecast", "line", ChartModels.Millis(fleet.ForecastTimes), [.. fleet.Q50.Select(v => ChartModels.Known(v / 1000))], 2),
            ],
        };
        strips = StripsOf(overview.Strips, key);
    }

    private StripModel StripsOf(ShardStrips source, string key)
    {
        var rows = source.Shards.Select((shard, i) => (Shard: shard, Values: source.Rows[i], Peak: PeakColumn(source.Rows[i]),
                Leader: source.Leaders.ElementAtOrDefault(i) ?? ""))
            .OrderByDescending(r => r.Peak < 0 ? 0 : r.Values[r.Peak]).Take(Most).OrderBy(r => r.Shard);
        return new StripModel(
            key, $"Load of the hottest shards around {Zone.Full(At)}.", ChartModels.Millis(source.Times), source.FirstForecastColumn, At.ToUnixTimeMilliseconds(),
            [
                .. rows.Select(r => new StripRow(
                    r.Shard.ToString(), r.Leader, IndexOf(Nodes.FirstOrDefault(node => node.Name == r.Leader)?.Id ?? default),
                    r.Peak < 0 ? Show.Nothing : Terms.Load(r.Values[r.Peak] * Threshold), r.Peak < 0 ? "" : Zone.Clock(source.Times[r.Peak]),
                    r.Peak >= 0 && r.Values[r.Peak] * Threshold > LimitOf(r.Shard), Urls.HeatmapOf(r.Shard), [.. r.Values.Select(ChartModels.Known)])),
            ])
        { NowText = Zone.Clock(At) };

        int PeakColumn(IReadOnlyList<double> values) => Enumerable.Range(0, source.FirstForecastColumn)
            .Where(c => double.IsFinite(values[c])).OrderByDescending(c => values[c]).FirstOrDefault(-1);
    }

    private double LimitOf(ShardId id) => Shards.FirstOrDefault(shard => shard.Id == id) is { } row ? Heat.Judged(row).Threshold : Threshold;

    private double MeasuredPeak(StripRow row) => row.Values.Take(strips!.FirstForecast).Max() ?? 0;

    private IEnumerable<double> Measured(Func<DateTimeOffset, bool> when) =>
        overview!.Fleet.Times.Zip(overview.Fleet.Measured).Where(m => when(m.First) && double.IsFinite(m.Second)).Select(m => m.Second);

    // The audit is written in real time.
    private DateTimeOffset RealOf(DateTimeOffset model) => Queries.Summary() is var s ? Time.GetUtcNow() + ((model - s.Now) / s.ClockFactor) : default;
}
