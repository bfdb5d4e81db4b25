using System.Globalization;
using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Dialogs;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.ControlPlane.Dashboard.Theme;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Nodes;

/// <summary>Who leaves the comfort zone, in which dimension, when?</summary>
public sealed partial class FleetPage
{
    private const int OneScreen = 16;

    /// <summary>Where a shard's limit stands on its bar, so that an excess is visible.</summary>
    private const double LimitPlace = 0.7;
    private const string ZonesName = "zones";

    /// <summary>Lines that can be told apart in one chart: as many as there are colours.</summary>
    private const int MostLines = 8;

    private static readonly string[] Views = ["nodes", "shards", ZonesName];
    private static readonly string[] DimensionOrder = ["cpu", "memory", "disk", "network"];
    private IReadOnlyList<MemberRow> members = [];
    private Dictionary<NodeId, MemberRow> memberById = [];
    private ChartModel? comfort;

    /// <summary>"nodes", "shards" or "zones".</summary>
    [SupplyParameterFromQuery(Name = "view")]
    public string? ViewName { get; set; }

    /// <summary>The node whose row is open.</summary>
    [SupplyParameterFromQuery(Name = "node")]
    public string? Node { get; set; }

    /// <summary>Start of the step of the forecast at which the bars stand, ISO 8601; null: now.</summary>
    [SupplyParameterFromQuery(Name = "at")]
    public string? AtText { get; set; }

    /// <summary>Only nodes, or shards, of which a column holds this.</summary>
    [SupplyParameterFromQuery(Name = "find")]
    public string? Find { get; set; }

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    [Inject]
    private IForecastReader Forecasts { get; set; } = null!;

    [Inject]
    private IMemberQueries MemberQueries { get; set; } = null!;

    [Inject]
    private IRolloutDesk Rollout { get; set; } = null!;

    [Inject]
    private IMemberDesk Desk { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    private IEnumerable<string> ShownDimensions => DimensionOrder.Where(d => d != "disk" || !Can.HasPrimaries);

    private bool MayChangeReplicas => CanOperate && Queries.Summary().Controls.ChangesReplicas;

    private string View => Views.Contains(ViewName) ? ViewName! : "nodes";

    private List<ZoneRow> Zones => [.. Nodes.GroupBy(n => n.Zone.Length > 0 ? n.Zone : "no zone").OrderBy(g => g.Key, StringComparer.Ordinal).Select(g => ZoneOf(g.Key, [.. g]))];

    private IEnumerable<NodeRow> Lines => Nodes.Count <= MostLines ? Nodes : Nodes.OrderByDescending(n => Dimension(n, "cpu").Peak).Take(MostLines);

    private bool ShowsShards => View == "shards";

    private IReadOnlyList<DateTimeOffset> Steps => Nodes.Select(n => n.CpuStarts.Take(n.CpuPeaks.Count).ToList()).FirstOrDefault(s => s.Count > 0) ?? [];

    // The slider's place while it is dragged, and until the address, which then keeps it, has come back with what was asked for last: an older one would put the slider back.
    private int? dragged;
    private string? asked;

    /// <summary>0: now; else the number of the step.</summary>
    private int AtStep => dragged is { } d ? Math.Clamp(d, 0, Steps.Count)
        : DateTimeOffset.TryParse(AtText, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at) ? Steps.Count(s => s <= at) : 0;

    private DateTimeOffset? At => AtStep is > 0 and var step ? Steps[step - 1] : null;

    // By name, as everywhere; where they do not fit on a screen, those over a limit come before the others.
    private List<NodeRow> ListedNodes => [.. Nodes.Where(n => FindBox.Fits(Find, [n.Name, n.Address, n.Zone, Show.Word(n.State), StateOf(n).Text, n.Role ?? "", .. n.Leads.Select(s => s.ToString())])).OrderByDescending(n => Nodes.Count > OneScreen && ComfortWords.Over(n).Count > 0)];

    private List<ShardRow> ListedShards => [.. Shards.Where(s => FindBox.Fits(Find, [s.Id.ToString(), .. s.Replicas.Select(NameOf)])).OrderByDescending(s => Shards.Count > OneScreen && Heat.Of(s).IsHot)];

    // Gossip knows them, but they are not members yet, or no longer.
    private IEnumerable<MemberRow> Strangers => members.Where(m => m.Stage is MemberStage.Joining or MemberStage.Left && IndexOf(m.Id) < 0);

    /// <inheritdoc />
    protected override void OnParametersSet() => Settle();

    private protected override Task LoadAsync(CancellationToken cancellation)
    {
        TakeFleet();
        members = Can.HasPrimaries ? [] : [.. MemberQueries.Members()];
        memberById = members.DistinctBy(m => m.Id).ToDictionary(m => m.Id);
        comfort = MakeComfort(Forecasts.Latest(LoadMetric.Cpu));
        return Task.CompletedTask;
    }

    // Shards are small, so they get a decimal. A primary reads as it does in the list of nodes.
    private static string CpuOf(HotSpot spot, double load) =>
        spot is { Shard: not null, IsOfThreshold: false } ? Show.FinePercent(load) : spot.Text(load);

    private (string Text, string Tone) StateOf(NodeRow node) =>
        memberById.TryGetValue(node.Id, out var member) ? MemberWords.Chip(member) : MemberWords.Chip(node);

    private ChartModel? MakeComfort(ForecastFrame? frame)
    {
        if (frame is null || Nodes.All(n => n.CpuPeaks.Count == 0))
        {
            return null;
        }

        var highest = Nodes.MaxBy(n => Dimension(n, "cpu").Peak);
        return new ChartModel($"comfort|{frame.MadeAt.ToUnixTimeSeconds()}|{Nodes.Count}|{Show.Percent(Dimension(highest!, "cpu").Peak)}", "Predicted CPU of each node within the planning horizon against the comfort zone.", "percent")
        {
            Max = Math.Max(1, Nodes.Max(n => n.CpuPeaks.Count == 0 ? 0 : n.CpuPeaks.Max() / n.Capacity.CpuMillicores)),
            Limits = [new ChartLimit(Comfort, $"comfort zone {Show.Percent(Comfort)}", "warn")],
            Series = [.. Lines.Select(n => new ChartSeries(
                n.Name, $"node{(IndexOf(n.Id) % Tokens.NodeColours) + 1}", "line", [.. ChartModels.Millis(n.CpuStarts)],
                [.. n.CpuPeaks.Take(n.CpuStarts.Count).Select(p => ChartModels.Known(p / n.Capacity.CpuMillicores))], ComfortWords.Over(n).Count > 0 ? 2.5 : 1.25)
            {
                Tip = n == highest ? $"{n.Name} {Show.Percent(Dimension(n, "cpu").Peak)}" : null,
            })],
        };
    }

    private ZoneRow ZoneOf(string name, List<NodeRow> nodes)
    {
        double Mean(Func<NodeRow, double> use)
        {
            var known = nodes.FindAll(n => double.IsFinite(use(n)));
            return known.Count == 0 ? double.NaN : known.Sum(n => use(n) * n.Capacity.CpuMillicores) / Math.Max(1, known.Sum(n => (double)n.Capacity.CpuMillicores));
        }

        var peaks = Enumerable.Range(0, nodes.Min(n => n.CpuPeaks.Count)).Select(step => nodes.Sum(n => n.CpuPeaks[step])).DefaultIfEmpty(double.NaN).Max();
        var ids = nodes.ConvertAll(n => n.Id);
        return new ZoneRow(
            name, nodes, Mean(n => Dimension(n, "cpu").Now), peaks / Math.Max(1, nodes.Sum(n => (double)n.Capacity.CpuMillicores)), nodes.MaxBy(n => Dimension(n, "cpu").Peak)!,
            Shards.Count(s => s.Replicas.Count(ids.Contains) * (Can.HasPrimaries ? 1 : 2) >= s.Replicas.Count && s.Replicas.Count > 0));
    }

    // A failover needs a replica outside the zone, and the votes of a majority of the primaries that own slots.
    private (bool Warns, string Text) WithoutZone(ZoneRow zone) =>
        !Can.HasPrimaries ? (zone.Stranded > 0, zone.Stranded > 0 ? $"{Show.Of(zone.Stranded, "shard")} would lose quorum" : "every shard keeps its quorum")
        : zone.Stranded > 0 ? (true, $"{Show.Of(zone.Stranded, "shard")} would have no node left")
        : 2 * zone.Nodes.Count(n => n.SlotCount > 0) >= Nodes.Count(n => n.SlotCount > 0) ? (true, "too few primaries remain for a failover")
        : (false, "every shard keeps a node");

    private string Helps(NodeRow node)
    {
        var cpu = Dimension(node, "cpu");
        return cpu.PeakAfterPlan < cpu.Peak ? $"The plan lowers its CPU peak from {Show.Percent(cpu.Peak)} to {Show.Percent(cpu.PeakAfterPlan)}."
            : ComfortWords.Over(node).Count > 0 ? "No plan reduces its load. The planner has not run yet, or found no better placement within the limits."
            : double.IsFinite(cpu.Peak) ? $"No action required: its CPU peaks at {Show.Percent(cpu.Peak)}." : "No forecast yet.";
    }

    private static string TripsOf(NodeRow node) => node.RoundTripMicros.Count == 0 ? "not measured yet"
        : $"{Show.Duration(TimeSpan.FromMicroseconds(node.RoundTripMicros.Values.Min()))} – {Show.Duration(TimeSpan.FromMicroseconds(node.RoundTripMicros.Values.Max()))}";

    private bool IsOver(int step) => Nodes.Any(n => n.Dimensions.Any(d => step < d.PerStep.Count && d.PerStep[step] > d.ComfortZone));

    // What is not predicted stays at what is measured.
    private double AtOf(DimensionUse use) => AtStep > 0 && AtStep <= use.PerStep.Count ? use.PerStep[AtStep - 1] : use.Now;

    private static string? RateOf(NodeRow node, string name) => name switch
    {
        _ when node.Use == new NodeUse(0, 0, 0, 0) => null,
        "memory" => Show.Bytes(node.Use.MemoryBytes),
        "disk" => Show.ByteRate(node.Use.DiskBytesPerSecond),
        "network" => Show.ByteRate(node.Use.NetworkBytesPerSecond),
        _ => null,
    };

    private void KeepAt(ChangeEventArgs e)
    {
        dragged = int.TryParse(e.Value as string, CultureInfo.InvariantCulture, out var step) ? step : 0;
        var at = At?.ToString("yyyy-MM-ddTHH:mmZ", CultureInfo.InvariantCulture);
        asked = at ?? "";
        Navigation.NavigateTo(Navigation.GetUriWithQueryParameter("at", at), new NavigationOptions { ReplaceHistoryEntry = true });
        Settle();
    }

    private void Settle()
    {
        if (asked == (AtText ?? ""))
        {
            (dragged, asked) = (null, null);
        }
    }

    private void Go(string? view, string? node) => Navigation.NavigateTo(Navigation.GetUriWithQueryParameters(
        new Dictionary<string, object?> { ["view"] = (view ?? View) is "nodes" ? null : view ?? View, ["node"] = node }));

    private async Task AddAsync()
    {
        var parameters = new DialogParameters<AddNodeDialog>
        {
            { x => x.Do, async (zone, reason) => await Desk.AddAsync(zone, UserName, reason, Gone) is { Done: false } refused ? refused.Detail : null },
            { x => x.Administrator, IsAdministrator ? UserName : null },
        };
        var dialog = await Dialogs.ShowAsync<AddNodeDialog>("Add a node", parameters, DialogLook.Form);
        if (await dialog.Result is { Canceled: false })
        {
            Snackbar.Tell("The node is starting and will join automatically");
        }
    }

    private MemberDialogs MemberDialogs => new(Dialogs, UserName, Gone);

    private async Task ActAsync(MemberAction action, MemberRow member)
    {
        if (await MemberDialogs.ConfirmAsync(action, member, MemberQueries, Desk))
        {
            Snackbar.Tell($"{action.Done} {member.Name}");
        }

        await ReloadAsync();
    }

    private async Task PlanAwayAsync(MemberRow member)
    {
        if (await MemberDialogs.PlanAwayAsync(member, Bench) is { } plan)
        {
            Navigation.NavigateTo(Urls.Plan(Labels.ShortId(plan)));
        }
    }

    private async Task ReplicasAsync(ShardId shard)
    {
        var parameters = new DialogParameters<ReplicaDialog>
        {
            { x => x.Shard, shard },
            { x => x.Lead, async (to, reason) => await Rollout.LeadAsync(shard, MemberQueries.Replicas(GroupId.Of(shard))?.FirstOrDefault(r => r.IsPreferredLeader)?.Node ?? default, IdOf(to), UserName, reason, Gone) is { Done: false } refused ? refused.Detail : null },
            { x => x.Do, async (from, to, reason) => await Desk.ReplaceAsync(GroupId.Of(shard), IdOf(from), IdOf(to), UserName, reason, Gone) is { Done: false } refused ? refused.Detail : null },
        };
        var dialog = await Dialogs.ShowAsync<ReplicaDialog>($"Replicas of {shard}", parameters, DialogLook.Form);
        if (await dialog.Result is { Canceled: false })
        {
            Snackbar.Tell($"Changing the replicas of {shard}");
        }

        NodeId IdOf(string name) => name.Length > 0 ? MemberQueries.Member(name)?.Id ?? default : default;
    }

    private static DimensionUse Dimension(NodeRow node, string name) =>
        node.Dimensions.FirstOrDefault(d => d.Name == name) ?? new DimensionUse(name, double.NaN, double.NaN, null, double.NaN, 0.7);

    /// <summary>The nodes of a zone together. Use is the share of their whole CPU; Stranded counts shards without a majority if the zone were lost.</summary>
    private sealed record ZoneRow(string Name, List<NodeRow> Nodes, double Now, double Peak, NodeRow Highest, int Stranded);
}
