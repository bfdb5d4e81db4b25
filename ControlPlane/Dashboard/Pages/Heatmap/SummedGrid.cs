using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>One row for each shard or node that carries load at some time of the view, even if it is empty or gone now.</summary>
internal sealed class SummedGrid : IHeatmapGrid
{
    private readonly HeatmapOwners owners;
    private readonly bool isByNode;
    private readonly Dictionary<int, int> rowOfKey;

    public SummedGrid(HeatmapView view, HeatmapOwners owners)
    {
        (this.owners, isByNode) = (owners, view.Rows == HeatmapRows.Nodes);
        var current = owners.Ahead.First;
        var owning = OwningShards();
        var shown = current.Shards.Concat(owners.Past.Placements.Reverse()).Where(s => owning.Contains(s.Id) && owners.Includes(s))
            .DistinctBy(KeyOf).OrderBy(s => view.Order == HeatmapOrder.Node ? owners.NodeOf(s) : 0).ThenBy(KeyOf).ToList();
        rowOfKey = shown.Index().ToDictionary(row => KeyOf(row.Item), row => row.Index);

        var rowOfShard = current.Shards.ToDictionary(shard => shard.Id, RowOf);
        var segments = owners.Segments.ToLookup(segment => rowOfShard.GetValueOrDefault(current.Owners[segment], -1));
        Segments = [.. shown.Select((_, row) => segments[row].ToArray())];
        Rows =
        [
            .. shown.Zip(Segments, (shard, own) => new HeatmapRow(
                (ushort)own.FirstOrDefault(), (ushort)own.Length, isByNode ? default : shard.Id.Value, (ushort)owners.NodeOf(shard))),
        ];
    }

    public IReadOnlyList<HeatmapRow> Rows { get; }

    /// <summary>The segments that each row has now.</summary>
    public IReadOnlyList<int[]> Segments { get; }

    public float[][] Past(IReadOnlyList<float[]> columns) => owners.SumPast(columns, Rows.Count, RowOf);

    public float[][] Ahead(IReadOnlyList<float[]> columns) => owners.SumAhead(columns, Rows.Count, RowOf);

    public IEnumerable<(int From, int To)> RowsOf(MapChange change)
    {
        var (from, to) = (RowOf(change.From, change.FromNode), RowOf(change.To, change.ToNode));
        return from == to ? [] : [(from, to)];
    }

    private int KeyOf(ShardPlacement shard) => isByNode ? owners.NodeOf(shard) : shard.Id.Value;

    private int RowOf(ShardPlacement shard) => owners.Includes(shard) ? rowOfKey.GetValueOrDefault(KeyOf(shard), -1) : -1;

    private int RowOf(ShardId shard, string node) => rowOfKey.GetValueOrDefault(isByNode ? owners.NodeOf(node) : shard.Value, -1);

    private HashSet<ShardId> OwningShards()
    {
        var owning = new HashSet<ShardId>();
        foreach (var segment in owners.Segments)
        {
            owning.Add(owners.Past.First.Owners[segment]);
            owning.Add(owners.Ahead.First.Owners[segment]);
        }

        // Only a shard that is empty at both ends needs a search through the moves.
        if (owners.Past.Placements.All(shard => owning.Contains(shard.Id)))
        {
            return owning;
        }

        foreach (var version in owners.Past.Versions)
        {
            foreach (var delta in version.Owners)
            {
                if (owners.Includes(delta.Segment))
                {
                    owning.Add(delta.To);
                }
            }
        }

        return owning;
    }
}
