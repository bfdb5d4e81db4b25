using System.Globalization;
using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Dialogs;
using ShardConsole.ControlPlane.Dashboard.Live;
using ShardConsole.ControlPlane.Dashboard.Pages.Integrity;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Home;

/// <summary>Does anything need me, and when?</summary>
public sealed partial class OverviewPage
{
    /// <summary>Rows of the strips and of the nodes: what fits on a screen; the pages behind show all.</summary>
    private const int MostRows = 12;
    private const int MostNodes = 8;

    private Overview? overview;
    private List<NeedsYou> needs = [];
    private int later;
    private (string Value, string Tone, string Note) copies = (Show.Nothing, "", "");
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

    private double Comfort => Nodes.SelectMany(n => n.Dimensions).Where(d => d.Name == "cpu").Select(d => d.ComfortZone).DefaultIfEmpty(0.7).First();

    private (string Name, double Ratio) Fullest => Nodes.SelectMany(n => n.Dimensions.Where(d => d.Name == "memory" && double.IsFinite(d.Now)).Select(d => (n.Name, d.Now)))
        .OrderByDescending(n => n.Now).FirstOrDefault(("", double.NaN));

    private bool PlanWaits => overview is { } o && double.IsFinite(o.BalanceAfterPlan) && o.Needs.Any(n => n.Kind == "plan");

    // By name while they fit, as everywhere; else those that will be fullest.
    private IEnumerable<NodeRow> ShownNodes => Nodes.Count <= MostNodes ? Nodes : Nodes.OrderByDescending(n => Height(CpuOf(n))).Take(MostNodes);

    private ShardRow? Crossing => ThresholdWords.Crossing(Shards) is [var first, ..] ? first : null;

    private string Quiet => overview is { PeakNode.Length: > 0 } o ? $"Next peak {Show.Percent(o.PeakRatio)} on {o.PeakNode} {Zone.AtAhead(o.PeakAt, Queries.Summary().Now)}." : NoForecast;

    private string StripSpan
    {
        get
        {
            var times = overview?.Strips.Times ?? [];
            var now = Queries.Summary().Now;
            return times.Count == 0 ? "no history yet" : $"{Hours(now - times[0])} back{(times[^1] > now ? $" and {Hours(times[^1] - now)} ahead" : ", no forecast ahead")}";
        }
    }

    private string NodesInWords
    {
        get
        {
            var parts = new[] { ComfortWords.Away(Nodes), ComfortWords.Leaving(Nodes), IsForecast ? ComfortWords.Inside(Nodes) : NoForecast.TrimEnd('.') };
            return string.Join(". ", parts.Where(p => p.Length > 0)) + ".";
        }
    }

    private RenderFragment Answer => builder =>
    {
        if (overview is null)
        {
            builder.AddContent(0, "Reading the cluster.");
            return;
        }

        var now = Queries.Summary().Now;

        // The one that is most urgent, as in the list: a plan that fills a new node is not the answer to a shard that gets hot.
        var plan = needs.Concat(overview.Needs).FirstOrDefault(n => n.Kind == "plan");
        var reason = Reason(now);
        if (reason is { } why)
        {
            builder.AddContent(1, needs.Count > 0 ? $"{Show.Sentence(Show.Word(needs.Count))} {(needs.Count == 1 ? "thing needs" : "things need")} you: " : "Ahead: ");
            builder.OpenElement(2, "b");
            builder.AddContent(3, why.What);
            builder.CloseElement();
            builder.AddContent(4, $"{why.How}. ");
        }
        else
        {
            builder.AddContent(5, $"Nothing needs you. {Quiet}");
        }

        if (plan is not null)
        {
            builder.AddContent(10, reason?.What == plan.Title ? "" : Crossing is { } hot && ThresholdWords.OutlastsPlan(hot) ? "A plan is ready, but does not end that. " : "A plan is ready. ");
            builder.OpenElement(11, "a");
            builder.AddAttribute(12, "href", plan.Link);
            builder.AddContent(13, plan.Action);
            builder.CloseElement();
        }
    };

    // What it is all about: a shard that passes its threshold, else a node that leaves its comfort zone, else the most urgent thing to do.
    private (string What, string How)? Reason(DateTimeOffset now) =>
        needs.Find(n => n.Kind is "outage" or "alert") is { } alert ? (alert.Title.TrimEnd('.'), "")
        : Crossing is { } shard ? (ThresholdWords.Of(shard, now, Zone), shard.CrossesAt > now ? $", in {Show.Duration(shard.CrossesAt!.Value - now)}" : "")
        : ComfortWords.First(Nodes) is { } node ? ComfortWords.Of(node, now, Zone)
        : needs is [var first, ..] ? (first.Title, first.Kind == "plan" ? $". {first.Detail.TrimEnd('.')}" : "")
        : null;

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
        var fleet = overview.Fleet;
        fan = ChartModels.Fan(fleet, now, $"{now.ToUnixTimeSeconds() / 30}|{fleet.ForecastTimes.FirstOrDefault().ToUnixTimeSeconds()}|{fleet.Times.Count}", FleetWords(fleet), fleet.Unit == "mcore" ? "cores" : fleet.Unit, fleet.Unit == "mcore" ? 1000 : 1) with
        {
            Spans = ChartModels.FirstOver(Shards),
        };
        if (fan.Bands is [var wide])
        {
            // The fleet's load is a sum whose quantiles are those of a normal distribution, so that the half of it lies within these.
            var ahead = ChartModels.Millis(fleet.ForecastTimes);
            IReadOnlyList<double?> Inner(IReadOnlyList<double> edge) => [.. edge.Select((v, k) => ChartModels.Known((fleet.Q50[k] + (0.5263 * (v - fleet.Q50[k]))) / (fleet.Unit == "mcore" ? 1000 : 1)))];
            fan = fan with { Bands = [wide, new ChartBand("50 % band", "forecast", ahead, Inner(fleet.Q10), Inner(fleet.Q90))] };
        }

        if (overview.Needs.FirstOrDefault(n => n.StartAt > now) is { StartAt: { } start, Plan: not null })
        {
            fan = fan with { Key = $"{fan.Key}|{start.ToUnixTimeSeconds()}", Marks = [new ChartMark(start.ToUnixTimeMilliseconds(), $"plan {Zone.Clock(start)}", "after")] };
        }

        strips = MakeStrips(overview.Strips, now);
    }

    private void TakeNeeds()
    {
        var all = overview!.Needs.OrderByDescending(n => n.Kind is "outage" or "alert").ThenBy(n => n.Until ?? DateTimeOffset.MaxValue).ThenByDescending(Attention.IsUrgent).ToList();
        needs = [.. all.Where(n => !Postponed.Rests(UserName, n.Title))];
        later = all.Count - needs.Count;
    }

    private void Postpone(NeedsYou need)
    {
        Postponed.Postpone(UserName, need.Title);
        TakeNeeds();
    }

    private void ShowPostponed()
    {
        Postponed.Forget(UserName);
        TakeNeeds();
    }

    private string UntilWords(NeedsYou need)
    {
        var now = Queries.Summary().Now;
        var planned = need.PlannedUntil is { } end ? $" That holds until {Zone.When(end, now)}." : "";
        return need.Until is not { } until ? planned
            : need.Kind != "plan" ? $" From {Zone.When(until, now)} on."
            : planned + (until > now ? $" Useful until {Zone.When(until, now)}." : $" What it is for was due at {Zone.When(until, now)}.");
    }

    /// <summary>Opens the dialog that approves a plan: for the moment <paramref name="at"/>, or to begin at once.</summary>
    private async Task ApproveAsync(string plan, DateTimeOffset? at)
    {
        var name = Labels.ShortId(plan);
        var parameters = new DialogParameters<ApproveDialog> { { x => x.PlanId, plan }, { x => x.StartAt, at }, { x => x.By, UserName } };
        var dialog = await Dialogs.ShowAsync<ApproveDialog>($"{(at is null ? "Approve" : "Schedule")} plan {name}", parameters, new DialogOptions { CloseOnEscapeKey = true, CloseButton = true, MaxWidth = MaxWidth.Small, FullWidth = true });
        if (await dialog.Result is { Canceled: false, Data: string done })
        {
            Snackbar.Tell($"{done} plan {name}");
        }

        await ReloadAsync();
    }

    private static string NeedsCount(IReadOnlyList<NeedsYou> all)
    {
        var urgent = all.Count(Attention.IsUrgent);
        return all.Count == 0 ? "nothing now" : urgent == all.Count ? $"{urgent} now" : urgent == 0 ? $"{all.Count} when you have time" : $"{urgent} now, {all.Count - urgent} when you have time";
    }

    private static double Height(DimensionUse cpu) => double.IsFinite(cpu.Peak) ? cpu.Peak : double.IsFinite(cpu.Now) ? cpu.Now : 0;

    private string FleetWords(LoadSeries fleet)
    {
        var last = fleet.Measured.LastOrDefault(double.IsFinite, double.NaN);
        var top = fleet.Q50.Count == 0 ? double.NaN : fleet.Q50.Max();
        return $"Fleet load: now {Show.Score(last)}, forecast to reach {Show.Score(top)} within {Show.Duration(fleet.ForecastTimes.Count == 0 ? TimeSpan.Zero : fleet.ForecastTimes[^1] - fleet.ForecastTimes[0])}.";
    }

    private StripModel MakeStrips(ShardStrips source, DateTimeOffset now)
    {
        var rows = new List<StripRow>();
        var hottest = Shards.Count <= MostRows ? null : Shards.OrderByDescending(s => double.IsFinite(s.Peak) ? s.Peak : s.Now).Take(MostRows).Select(s => s.Id).ToHashSet();
        for (var i = 0; i < source.Shards.Count; i++)
        {
            if (hottest?.Contains(source.Shards[i]) != false && Shards.FirstOrDefault(s => s.Id == source.Shards[i]) is { } shard)
            {
                rows.Add(new StripRow(
                    shard.Id.ToString(), NameOf(shard.Leader), IndexOf(shard.Leader), Show.Percent(shard.Peak / shard.Threshold), shard.PeakAt <= now ? "now" : Zone.Clock(shard.PeakAt), shard.Peak > shard.Threshold,
                    Urls.HeatmapOf(shard.Id), [.. source.Rows[i].Select(ChartModels.Known)]));
            }
        }

        return new StripModel(
            $"{(source.Times.Count == 0 ? 0 : source.Times[0].ToUnixTimeSeconds())}|{string.Join(',', rows.Select(r => r.Name + r.Node + r.At))}|{source.FirstForecastColumn}|{Queries.Map().Epoch}|{Queries.Summary().ForecastAt?.ToUnixTimeSeconds()}",
            $"Load of {(hottest is null ? "" : "the hottest of ")}{Show.Of(Shards.Count, "shard")} against the sharding threshold. {(Crossing is { } c ? $"{ThresholdWords.Of(c, now, Zone)}." : "None passes it.")}",
            ChartModels.Millis(source.Times), source.FirstForecastColumn, now.ToUnixTimeMilliseconds(), rows);
    }

    private static string Hours(TimeSpan span) => span < TimeSpan.FromHours(1) ? Show.Duration(span) : $"{Math.Round(span.TotalHours)}\u00A0h";

    private static DimensionUse CpuOf(NodeRow node) =>
        node.Dimensions.FirstOrDefault(d => d.Name == "cpu") ?? new DimensionUse("cpu", double.NaN, double.NaN, null, double.NaN, 0.7);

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
