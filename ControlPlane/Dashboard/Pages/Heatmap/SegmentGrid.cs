using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>How lanes were folded into rows. The next frame of a view reuses it while the lanes are the same.</summary>
/// <param name="RowOfLane">The row of each of <paramref name="Lanes"/>.</param>
/// <param name="Segments">The segments of each row.</param>
internal sealed record HeatmapFold(
    IReadOnlyList<Lane> Lanes, int[] RowOfLane, IReadOnlyList<HeatmapRow> Rows, IReadOnlyList<int[]> Segments);

/// <summary>Rows of segments. A row that holds several shows their maximum.</summary>
internal sealed class SegmentGrid : IHeatmapGrid
{
    private readonly HeatmapOwners owners;
    private readonly SegmentLanes lanes;

    public SegmentGrid(HeatmapInput input, HeatmapOwners owners)
    {
        (this.owners, lanes) = (owners, new SegmentLanes(input, owners));
        Fold = input.Fold is { } former && former.Lanes.SequenceEqual(lanes.All) ? former : FoldLanes(input);
        Current = [.. Fold.Segments.Select((segments, row) => Array.FindAll(segments, s => RowOf(lanes.Current[s]) == row))];
    }

    public HeatmapFold Fold { get; }

    public IReadOnlyList<HeatmapRow> Rows => Fold.Rows;

    public IReadOnlyList<int[]> Segments => Fold.Segments;

    /// <summary>The segments of each row in the forecast, without those that have left it.</summary>
    public IReadOnlyList<int[]> Current { get; }

    public float[][] Past(IReadOnlyList<float[]> columns)
    {
        if (lanes.First is null)
        {
            return Ahead(columns);
        }

        var members = Fold.Segments.Select(segments => new List<int>(segments.Length)).ToArray();
        var rowOf = Array.ConvertAll(lanes.First, RowOf);
        foreach (var segment in owners.Segments.Where(segment => rowOf[segment] >= 0))
        {
            members[rowOf[segment]].Add(segment);
        }

        var (cells, next) = (new float[columns.Count][], 0);
        for (var column = 0; column < cells.Length; column++)
        {
            for (; next < lanes.Switches.Count && lanes.Switches[next].Column == column; next++)
            {
                Switch(lanes.Switches[next].Segment, RowOf(lanes.Switches[next].Lane));
            }

            cells[column] = HeatmapLoops.Maxima(columns[column], members);
        }

        return cells;

        void Switch(int segment, int row)
        {
            if (rowOf[segment] >= 0)
            {
                members[rowOf[segment]].Remove(segment);
            }

            if (row >= 0)
            {
                members[row].Add(segment);
            }

            rowOf[segment] = row;
        }
    }

    public float[][] Ahead(IReadOnlyList<float[]> columns)
    {
        var members = Current.Select(segments => segments.ToList()).ToArray();
        return [.. columns.Select(column => HeatmapLoops.Maxima(column, members))];
    }

    public IEnumerable<(int From, int To)> RowsOf(MapChange change) =>
        change.Segments.Select(segment => (RowOf(segment, change.From, change.FromNode), RowOf(segment, change.To, change.ToNode)));

    private static float[] Peaks(IEnumerable<float[]> columns, int segments)
    {
        var peaks = new float[segments];
        foreach (var column in columns)
        {
            HeatmapLoops.Raise(peaks, column);
        }

        return peaks;
    }

    private int RowOf(int lane) => lane == SegmentLanes.None ? -1 : Fold.RowOfLane[lane];

    private int RowOf(SegmentId segment, ShardId shard, string node) =>
        owners.Includes(shard, node) ? RowOf(lanes.Find(segment.Value, shard, owners.NodeOf(node))) : -1;

    private HeatmapFold FoldLanes(HeatmapInput input)
    {
        var (all, peaks) = (lanes.All, Peaks(input.Values, input.Map.SegmentCount));
        var rows = RowFold.Fold(
            Ordered(input, peaks), [.. all.Select(lane => (int)lane.Shard)], [.. all.Select(lane => (double)peaks[lane.Segment])],
            owners.Moved.Select(segment => lanes.Current[segment]).ToHashSet(), input.MaxRows);
        var (rowOfLane, described, segments) = (new int[all.Count], new HeatmapRow[rows.Count], new int[rows.Count][]);
        for (var row = 0; row < rows.Count; row++)
        {
            foreach (var lane in rows[row])
            {
                rowOfLane[lane] = row;
            }

            // A folded row is named after its lowest segment, and after the shard that has most of its lanes.
            var shard = rows[row].CountBy(lane => (int)all[lane].Shard).MaxBy(count => (count.Value, -count.Key)).Key;
            var node = input.View.Order == HeatmapOrder.Node
                ? all[Array.Find(rows[row], lane => all[lane].Shard == shard)].Node : owners.LastLeaderOf(shard);
            segments[row] = [.. rows[row].Select(lane => (int)all[lane].Segment).Distinct()];
            described[row] = new HeatmapRow((ushort)segments[row].Min(), (ushort)segments[row].Length, (ushort)shard, (ushort)node);
        }

        return new HeatmapFold(all, rowOfLane, described, segments);
    }

    private int[] Ordered(HeatmapInput input, float[] peaks)
    {
        var (all, order) = (lanes.All, Enumerable.Range(0, lanes.All.Count).ToArray());
        Array.Sort(all.Select(SortKey).ToArray(), order);
        if (input.View.Order != HeatmapOrder.HottestAhead)
        {
            return order;
        }

        var ahead = Peaks(input.Values.Skip(input.FirstForecastColumn), peaks.Length);
        return [.. order.OrderByDescending(lane => ahead[all[lane].Segment]).ThenByDescending(lane => peaks[all[lane].Segment])];

        // Within a shard, the segments that the plan moves come first.
        long InShard(Lane lane) => ((long)lane.Shard << 17) | (owners.Moved.Contains(lane.Segment) ? 0L : 1L << 16) | lane.Segment;

        long SortKey(Lane lane) => input.View.Order switch
        {
            HeatmapOrder.Shard => InShard(lane),
            HeatmapOrder.Node => ((long)lane.Node << 33) | InShard(lane),
            _ => lane.Segment,
        };
    }
}
