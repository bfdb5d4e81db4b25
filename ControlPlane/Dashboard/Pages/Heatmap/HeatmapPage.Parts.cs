using Microsoft.JSInterop;
using ShardConsole.ControlPlane.Dashboard.Dialogs;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>A part of the fleet instead of all: what one node or one shard carries, or the segments that were selected on the map.</summary>
public sealed partial class HeatmapPage
{
    // Of the map's selection, for the table; null: all segments of the view.
    private HashSet<int>? chosen;

    private string? Part => View.Node ?? (View.Shard == 0 ? null : new ShardId((ushort)View.Shard).ToString());

    private IEnumerable<string> Parts => Nodes.Select(n => n.Name).Concat(Shards.Select(s => s.Id.ToString()));

    private HeatmapView AllShards =>
        View with { Rows = HeatmapRows.Shards, Order = HeatmapOrder.Keyspace, Shard = 0, Node = null, Pin = null };

    /// <summary>Opens the segments of a shard's or a node's row, the hottest first.</summary>
    [JSInvokable]
    public void OpenRow(ushort shard, string? node) =>
        Go(View with { Rows = HeatmapRows.Segments, Order = HeatmapOrder.HottestAhead, Shard = shard, Node = node, Pin = null });

    /// <summary>Opens what was selected: one segment's drawer, or the table with the forecast of each.</summary>
    [JSInvokable]
    public async Task OpenAll(int[] segments)
    {
        if (segments.Length == 1)
        {
            Open(segments[0]);
            return;
        }

        chosen = [.. segments];
        asTable = false;
        await ToggleTable();
    }

    /// <summary>Opens the dialog that moves the selected segments by hand.</summary>
    [JSInvokable]
    public Task MoveTo(int[] segments) => CanOperate ? MoveDialog.OpenAsync(Dialogs, segments, UserName) : Task.CompletedTask;

    /// <summary>Names who carried a past cell. A frame does not hold that, since it would grow with every move.</summary>
    [JSInvokable]
    public string[] OwnersAt(long unixMs, int[] segments, ushort shard) =>
    [
        .. Source.OwnersAt(DateTimeOffset.FromUnixTimeMilliseconds(unixMs), segments, new ShardId(shard))
            .Select(owner => Terms.Place(owner.Id, owner.LeaderName)),
    ];

    // A name that neither has is left to the map's answer, which says so.
    private void ShowPart(string? name)
    {
        var isShard = ShardId.TryParse(name?.Trim(), out var shard) && Nodes.All(n => n.Name != name!.Trim());
        Go(View with { Node = isShard || string.IsNullOrWhiteSpace(name) ? null : name.Trim(), Shard = isShard ? shard.Value : 0 });
    }

    private bool IsShown(int segment, ShardId shard) =>
        chosen?.Contains(segment) != false && (View.Node is null || NameOf(LeaderOf(shard)) == View.Node) && (View.Shard == 0 || View.Shard == shard.Value);
}
