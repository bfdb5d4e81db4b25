using System.Runtime.CompilerServices;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>How lanes were folded into rows. The next frame of a view reuses it while the lanes are the same.</summary>
/// <param name="RowOfLane">The row of each of <paramref name="Lanes"/>.</param>
/// <param name="Segments">The segments of each row.</param>
internal sealed record HeatmapFold(
    List<Lane> Lanes, int[] RowOfLane, IReadOnlyList<HeatmapRow> Rows, IReadOnlyList<int[]> Segments)
{
    /// <summary>The map and the forecast for which it was made.</summary>
    public (ulong Epoch, DateTimeOffset? ForecastAt) Version { get; init; }

    /// <summary>The peak by which each segment was ranked; null unless the hottest come first.</summary>
    public float[]? Heat { get; init; }
}

/// <summary>Rows of segments. A row that holds several shows their maximum.</summary>
internal sealed class SegmentGrid : IHeatmapGrid
{
    private const float ClearlyHotter = 1.5f, NoiseShare = 0.05f;

    private readonly HeatmapOwners owners;
    private readonly SegmentLanes lanes;
    private readonly List<int>[] current;

    public SegmentGrid(HeatmapInput input, HeatmapOwners owners)
    {
        (this.owners, lanes) = (owners, new SegmentLanes(input, owners));
        var version = (input.Map.Epoch, input.ForecastMadeAt);
        var heat = input.View.Order == HeatmapOrder.HottestAhead ? HeatOf(input) : null;
        Fold = input.Fold is { } former && former.Version == version && former.Heat == heat && lanes.AreSameAs(former.Lanes)
            ? former : FoldLanes(input, heat) with { Version = version, Heat = heat };
        current = Members(lanes.Current);
        Current = Array.ConvertAll(current, segments => segments.ToArray());
    }

    public HeatmapFold Fold { get; }

    public IReadOnlyList<HeatmapRow> Rows => Fold.Rows;

    public IReadOnlyList<int[]> Segments => Fold.Segments;

    /// <summary>The segments of each row in the forecast, without those that have left it.</summary>
    public IReadOnlyList<int[]> Current { get; }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public float[][] Past(IReadOnlyList<float[]> columns)
    {
        if (lanes.First is null)
        {
            return Ahead(columns);
        }

        var (members, rowOf) = (Members(lanes.First), Array.ConvertAll(lanes.First, RowOf));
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

    public float[][] Ahead(IReadOnlyList<float[]> columns) => [.. columns.Select(column => HeatmapLoops.Maxima(column, current))];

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

    // Equal loads would swap places with each frame, so the ranking stays until some segment clearly outweighs one above it.
    private float[] HeatOf(HeatmapInput input)
    {
        var peaks = Peaks(input.Values, input.Map.SegmentCount);
        if (input.Fold is not { Heat: { } former } fold || !lanes.AreSameAs(fold.Lanes))
        {
            return peaks;
        }

        var ranked = fold.Segments.Select(row => row.Max(segment => peaks[segment])).ToList();
        var (noise, lowest) = (NoiseShare * ranked.DefaultIfEmpty().Max(), float.MaxValue);
        foreach (var peak in ranked)
        {
            lowest = Math.Min(lowest, peak);
            if (peak > (ClearlyHotter * lowest) + noise)
            {
                return peaks;
            }
        }

        return former;
    }

    private int RowOf(int lane) => lane == SegmentLanes.None ? -1 : Fold.RowOfLane[lane];

    private int RowOf(SegmentId segment, ShardId shard, string node) =>
        owners.Includes(shard, node) ? RowOf(lanes.Find(segment.Value, shard, owners.NodeOf(node))) : -1;

    // The segments of each row, given the lane of each segment.
    private List<int>[] Members(int[] laneOf)
    {
        var members = Fold.Segments.Select(segments => new List<int>(segments.Length)).ToArray();
        foreach (var segment in owners.Segments)
        {
            if (laneOf[segment] != SegmentLanes.None)
            {
                members[RowOf(laneOf[segment])].Add(segment);
            }
        }

        return members;
    }

    private HeatmapFold FoldLanes(HeatmapInput input, float[]? heat)
    {
        var (all, peaks) = (lanes.All, heat ?? Peaks(input.Values, input.Map.SegmentCount));
        var rows = RowFold.Fold(
            Ordered(input, peaks), [.. all.Select(lane => (int)lane.Shard)], [.. all.Select(lane => (double)peaks[lane.Segment])],
            owners.Moved.Select(segment => lanes.Current[segment]).ToHashSet(), input.MaxRows);
        return Describe(rows, input);
    }

    // A folded row is named after its lowest segment, and after the shard that has most of its lanes.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private HeatmapFold Describe(IReadOnlyList<int[]> rows, HeatmapInput input)
    {
        var (all, distinct, isListed) = (lanes.All, new List<int>(), new bool[input.Map.SegmentCount]);
        var (rowOfLane, described, segments) = (new int[all.Count], new HeatmapRow[rows.Count], new int[rows.Count][]);
        var lanesOfShard = new int[Math.Max(owners.Past.ShardLimit, owners.Ahead.ShardLimit)];
        for (var row = 0; row < rows.Count; row++)
        {
            var shard = 0;
            foreach (var index in rows[row])
            {
                var lane = all[index];
                rowOfLane[index] = row;
                var lead = ++lanesOfShard[lane.Shard] - lanesOfShard[shard];
                if (lead > 0 || (lead == 0 && lane.Shard < shard))
                {
                    shard = lane.Shard;
                }

                if (!isListed[lane.Segment])
                {
                    isListed[lane.Segment] = true;
                    distinct.Add(lane.Segment);
                }
            }

            var node = input.View.Order == HeatmapOrder.Node
                ? all[Array.Find(rows[row], lane => all[lane].Shard == shard)].Node : owners.LastLeaderOf(shard);
            segments[row] = [.. distinct];
            described[row] = new HeatmapRow((ushort)distinct.Min(), (ushort)distinct.Count, (ushort)shard, (ushort)node);
            distinct.Clear();
            foreach (var index in rows[row])
            {
                (isListed[all[index].Segment], lanesOfShard[all[index].Shard]) = (false, 0);
            }
        }

        return new HeatmapFold(all, rowOfLane, described, segments);
    }

    private int[] Ordered(HeatmapInput input, float[] peaks)
    {
        var all = lanes.All;
        var order = SortedBy([.. Enumerable.Range(0, all.Count)], lane => lane.Segment);
        if (input.View.Order is HeatmapOrder.Shard or HeatmapOrder.Node)
        {
            // Within a shard, the segments that the plan moves come first.
            order = owners.Moved.Count == 0 ? order : SortedBy(order, lane => owners.Moved.Contains(lane.Segment) ? 0 : 1);
            order = SortedBy(order, lane => lane.Shard);
            return input.View.Order == HeatmapOrder.Node ? SortedBy(order, lane => lane.Node) : order;
        }

        return input.View.Order == HeatmapOrder.HottestAhead ? [.. order.OrderByDescending(lane => peaks[all[lane].Segment])] : order;
    }

    // A stable counting sort of lanes by a small key.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int[] SortedBy(int[] order, Func<Lane, int> keyOf)
    {
        var (keys, highest) = (new ushort[order.Length], 0);
        for (var i = 0; i < keys.Length; i++)
        {
            keys[i] = (ushort)keyOf(lanes.All[order[i]]);
            highest = Math.Max(highest, keys[i]);
        }

        var (starts, sorted) = (new int[highest + 2], new int[order.Length]);
        foreach (var key in keys)
        {
            starts[key + 1]++;
        }

        for (var key = 1; key < starts.Length; key++)
        {
            starts[key] += starts[key - 1];
        }

        for (var i = 0; i < keys.Length; i++)
        {
            sorted[starts[keys[i]]++] = order[i];
        }

        return sorted;
    }
}
