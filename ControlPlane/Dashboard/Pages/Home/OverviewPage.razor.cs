using System.Globalization;
using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Dialogs;
using ShardConsole.ControlPlane.Dashboard.Live;
using ShardConsole.ControlPlane.Dashboard.Pages.Integrity;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Home;

/// <summary>Does anything need me, and when?</summary>
public sealed partial class OverviewPage
{
    /// <summary>Rows of the strips and of the nodes: what fits on a screen; the pages behind show all.</summary>
    private const int MostRows = 8;
    private const int MostNodes = 6;

    private Overview? overview;
    private List<NeedsYou> needs = [];
    private int later;
    private int silenceChanges;
    private (string Value, string Tone, string Note) copies = (Show.Nothing, "", "");
    private ChartModel? spotChart;
    private ChartModel? fan;
    private StripModel? strips;

    /// <summary>A past moment to look at instead, model time, as ISO 8601.</summary>
    [SupplyParameterFromQuery(Name = "at")]
    public string? At { get; set; }

    private DateTimeOffset? Moment =>
        DateTimeOffset.TryParse(At, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal, out var at) && at > DateTimeOffset.UnixEpoch && at < Queries.Summary().Now ? at : null;

    [Inject]
    private IIntegrityQueries Integrity { get; set; } = null!;

    [Inject]
    private PostponedNeeds Postponed { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    private (string Name, double Ratio) Fullest => Nodes.SelectMany(n => n.Dimensions.Where(d => d.Name == "memory" && double.IsFinite(d.Now)).Select(d => (n.Name, d.Now)))
        .OrderByDescending(n => n.Now).FirstOrDefault(("", double.NaN));

    private bool PlanWaits => overview is { } o && double.IsFinite(o.BalanceAfterPlan) && o.Needs.Any(n => n.Kind == "plan");

    private bool IsImpaired => Queries.Summary() is { IsStarting: false, Status: not ClusterStatus.Ok };

    // By name while they fit, as everywhere; else those that will be fullest.
    private IEnumerable<NodeRow> ShownNodes => Serving.Count() <= MostNodes ? Serving : Serving.OrderByDescending(n => Height(CpuOf(n))).Take(MostNodes);

    private string MemoryCapacity => Serving.All(n => n.Capacity.MemoryBytes > 0) ? $"of {Show.Bytes(Serving.Sum(n => (double)n.Capacity.MemoryBytes))}" : "";

    // The most urgent one, as in the list; a snoozed plan still waits.
    private NeedsYou? WaitingPlan => needs.Concat(overview?.Needs ?? []).FirstOrDefault(n => n.Kind == "plan");

    private int WaitingCount => overview?.Needs.Count(n => n.Kind == "plan") ?? 0;

    // The size of a primary's keys is estimated from samples, and can exceed the measured memory beside it.
    private string KeysNote =>
        $"{(Can.HasPrimaries ? "" : Show.Bytes(Shards.Sum(s => s.DataBytes)) + " ")}in {Show.Of(Shards.Count, "shard")}";

    private string? Headline => needs.Find(n => n.Kind is "outage" or "alert" or "node")?.Title.TrimEnd('.') ?? Heat.Count;

    /// <inheritdoc/>
    protected override async Task OnParametersSetAsync()
    {
        if (Loaded && Moment is null && overview is null)
        {
            await ReloadAsync();
        }
    }

    private protected override async Task LoadAsync(CancellationToken cancellation)
    {
        if (Moment is not null)
        {
            return;
        }

        overview = await Queries.OverviewAsync(cancellation);
        TakeFleet();
        TakeNeeds();
        copies = IntegrityWords.Figure(Integrity.Integrity(), Time.GetUtcNow());
        var now = Queries.Summary().Now;

        spotChart = Heat.Leading is { } spot ? HotSpotChart.Of(spot, overview.Strips, now) : null;
        var fleet = ChartModels.WithShortForecast(overview.Fleet, now);
        fan = ChartModels.Fan(fleet, now, $"{now.ToUnixTimeSeconds() / 30}|{fleet.ForecastTimes.FirstOrDefault().ToUnixTimeSeconds()}|{fleet.Times.Count}", FleetWords(fleet), fleet.Unit == "mcore" ? "cores" : fleet.Unit, fleet.Unit == "mcore" ? 1000 : 1) with
        {
            Marks = [.. ChartModels.FirstOverload(Heat).Where(mark => mark.At <= fleet.ForecastTimes.LastOrDefault().ToUnixTimeMilliseconds())],
        };
        if (fan.Bands is [var wide])
        {
            // The fleet's load is a sum whose quantiles are those of a normal distribution, so that the half of it lies within these.
            var ahead = ChartModels.Millis(fleet.ForecastTimes);
            IReadOnlyList<double?> Inner(IReadOnlyList<double> edge) => [.. edge.Select((v, k) => ChartModels.Known((fleet.Q50[k] + (0.5263 * (v - fleet.Q50[k]))) / (fleet.Unit == "mcore" ? 1000 : 1)))];
            fan = fan with { Bands = [wide, new ChartBand("50 % interval", "forecast", ahead, Inner(fleet.Q10), Inner(fleet.Q90))] };
        }

        if (overview.Needs.FirstOrDefault(n => n.StartAt > now) is { StartAt: { } start, Plan: not null })
        {
            fan = fan with { Key = $"{fan.Key}|{start.ToUnixTimeSeconds()}", Marks = [.. fan.Marks, new ChartMark(start.ToUnixTimeMilliseconds(), $"plan {Zone.Clock(start)}", "after")] };
        }

        strips = MakeStrips(overview.Strips, now);
    }

    private string WaitingWords(NeedsYou waiting)
    {
        // The peak with a plan is known for only one of several, which need not be the linked one.
        if (WaitingCount > 1)
        {
            return $"{WaitingCount} plans are waiting. ";
        }

        if (Heat.Hot is [{ OutlastsPlan: true } spot, ..])
        {
            return $"The proposed plan does not resolve {spot.Name}. ";
        }

        return waiting.IsAdvice ? "A plan is ready, as advice. " : "A plan is waiting for approval. ";
    }

    private void TakeNeeds()
    {
        var all = overview!.Needs.DistinctBy(KeyOf).OrderByDescending(IsGrave).ThenByDescending(n => n.Kind == "alert")
            .ThenBy(n => n.Until ?? DateTimeOffset.MaxValue).ThenByDescending(Attention.IsUrgent).ToList();
        needs = [.. all.Where(n => IsGrave(n) || !Postponed.Rests(UserName, n.Title))];
        later = all.Count - needs.Count;
    }

    private void Postpone(NeedsYou need)
    {
        Postponed.Postpone(UserName, need.Title);
        TakeNeeds();
    }

    private async Task SilenceAsync(NeedsYou need)
    {
        await SilenceDialog.OpenAsync(Dialogs, need.Server, UserName);
        silenceChanges++;
    }

    private void ShowPostponed()
    {
        Postponed.Forget(UserName);
        TakeNeeds();
    }

    private string UntilWords(NeedsYou need)
    {
        var now = Queries.Summary().Now;
        var planned = need.PlannedUntil is { } end ? $" The plan covers the time until {Zone.When(end, now)}." : "";
        return need.Until is not { } until || need.IsUnpredicted ? planned
            : need.Kind != "plan" ? until > now ? $" Predicted for {Zone.When(until, now)}." : ""
            : planned + (until > now ? $" {(need.IsAdvice ? "Needed" : "Approve")} before {Zone.When(until, now)}." : $" Overdue: the overload was predicted for {Zone.When(until, now)}.");
    }

    /// <summary>Opens the dialog that approves a plan: for the moment <paramref name="at"/>, or to begin at once.</summary>
    private async Task ApproveAsync(string plan, DateTimeOffset? at)
    {
        await ApproveDialog.AskAsync(Dialogs, Snackbar, plan, UserName, at);
        await ReloadAsync();
    }

    private static double Height(DimensionUse cpu) => double.IsFinite(cpu.Peak) ? cpu.Peak : double.IsFinite(cpu.Now) ? cpu.Now : 0;

    private string FleetWords(LoadSeries fleet)
    {
        var last = fleet.Measured.LastOrDefault(double.IsFinite, double.NaN);
        var forecast = fleet.Q50.Count == 0 ? ""
            : $", forecast to reach {Show.Score(fleet.Q50.Max())} within {Show.Duration(fleet.ForecastTimes[^1] - fleet.ForecastTimes[0])}";
        return $"Cluster load: now {Show.Score(last)}{forecast}.";
    }

    private StripModel MakeStrips(ShardStrips source, DateTimeOffset now)
    {
        var rows = new List<StripRow>();
        var unmeasured = Enumerable.Range(0, Math.Max(0, source.FirstForecastColumn - 1)).TakeWhile(c => source.Rows.All(row => double.IsNaN(row[c]))).Count();
        source = new ShardStrips([.. source.Times.Skip(unmeasured)], source.FirstForecastColumn - unmeasured, source.Shards, [.. source.Rows.Select(row => row.Skip(unmeasured).ToList())]);
        var places = source.Shards.Index().ToDictionary(s => s.Item, s => s.Index);
        foreach (var shard in Shards.Where(s => places.ContainsKey(s.Id)).OrderByDescending(s => double.MaxNumber(s.Now, s.Peak)).Take(MostRows))
        {
            // The same rule as for nodes: the highest load from now on is at least the current one.
            var spot = Heat.Of(shard);
            var (peak, at) = spot.Now > spot.Peak || double.IsNaN(spot.Peak) ? (spot.Now, now) : (spot.Peak, spot.PeakAt ?? now);
            rows.Add(new StripRow(
                spot.Name, Can.HasPrimaries ? "" : NameOf(shard.Leader), IndexOf(shard.Leader), spot.Text(peak),
                at <= now ? "now" : Zone.Clock(at), spot.IsHot,
                Urls.HeatmapOf(shard.Id), [.. source.Rows[places[shard.Id]].Select(ChartModels.Known)]));
        }

        return new StripModel(
            $"{(source.Times.Count == 0 ? 0 : source.Times[0].ToUnixTimeSeconds())}|{string.Join(',', rows.Select(r => r.Name + r.Node + r.Peak + r.At))}|{source.FirstForecastColumn}/{source.Times.Count}|{Queries.Map().Epoch}|{Queries.Summary().ForecastAt?.ToUnixTimeSeconds()}",
            $"Load of the hottest shards over time. {Heat.Count ?? "No hot spot"}.",
            ChartModels.Millis(source.Times), source.FirstForecastColumn, now.ToUnixTimeMilliseconds(), rows);
    }

    private static DimensionUse CpuOf(NodeRow node) =>
        node.Dimensions.FirstOrDefault(d => d.Name == "cpu") ?? new DimensionUse("cpu", double.NaN, double.NaN, null, double.NaN, 0.7);

    private static object KeyOf(NeedsYou need) => (object?)need.Incident ?? (need.Title, need.Detail);

    private static bool IsGrave(NeedsYou need) => need.Kind is "outage" or "data-loss";

    private static string ToneOf(NeedsYou need)
    {
        if (IsGrave(need))
        {
            return "err";
        }

        return Attention.IsUrgent(need) ? "warn" : "";
    }

    private static string IconOf(string kind) => kind switch
    {
        "hot-key" => Icons.Material.Outlined.LocalFireDepartment,
        "event" => Icons.Material.Outlined.Event,
        "key" => Icons.Material.Outlined.Key,
        "integrity" => Icons.Material.Outlined.GppMaybe,
        "node" => Icons.Material.Outlined.Dns,
        "import" => Icons.Material.Outlined.FileDownload,
        _ => Icons.Material.Outlined.WarningAmber,
    };

    // "96 k ops/s" is drawn with its number large: the unit begins behind the last no-break space before a letter that is no multiple.
    private static string Number(string rate) => rate.Contains('\u00A0') ? rate[..rate.LastIndexOf('\u00A0')] : rate;

    private static string Unit(string rate) => rate.Contains('\u00A0') ? rate[(rate.LastIndexOf('\u00A0') + 1)..] : "";
}
