using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>The CPU of a shard's or a node's row against its current limit.</summary>
/// <param name="Limit">The sharding threshold or the node's comfort zone, in millicores.</param>
/// <param name="Peak">The highest measured column, in millicores; null without data.</param>
/// <param name="Over">The runs of columns above the limit.</param>
internal sealed record LimitMark(int Row, double Limit, double? Peak, IReadOnlyList<ColumnRun> Over);

/// <summary>Adjacent columns, including both ends.</summary>
internal sealed record ColumnRun(int Column0, int Column1);

/// <summary>Finds the overloads of shards and nodes, from exact values: a cell's byte is rounded.</summary>
internal static class LimitMarks
{
    /// <summary>Empty unless each row is the whole CPU load that a shard or node leads.</summary>
    public static IReadOnlyList<LimitMark> Of(HeatmapInput input, IReadOnlyList<HeatmapRow> rows, float[][] values)
    {
        if (input.View is not ({ Metric: LoadMetric.Cpu, Mode: not HeatmapMode.Error, HasSegmentRange: false }
            and ({ Rows: HeatmapRows.Shards } or { Rows: HeatmapRows.Nodes, Shard: 0 })))
        {
            return [];
        }

        var marks = new List<LimitMark>();
        foreach (var (r, row) in rows.Index())
        {
            if (LimitOf(input, row) is > 0 and < double.PositiveInfinity and { } limit)
            {
                marks.Add(MarkOf(r, limit, values, input.FirstForecastColumn));
            }
        }

        return marks;
    }

    private static double? LimitOf(HeatmapInput input, HeatmapRow row)
    {
        // A shard that was removed takes another one's limit.
        if (input.View.Rows == HeatmapRows.Shards)
        {
            return (input.Shards.FirstOrDefault(shard => shard.Id.Value == row.Shard) ?? input.Shards.ElementAtOrDefault(0))?.Threshold;
        }

        var node = input.Nodes.ElementAtOrDefault(row.Leader);
        return node?.Capacity.CpuMillicores * node?.Dimensions.FirstOrDefault(use => use.Name == "cpu")?.ComfortZone;
    }

    private static LimitMark MarkOf(int row, double limit, float[][] values, int measuredColumns)
    {
        var (peak, over, start) = (float.NaN, new List<ColumnRun>(), -1);
        for (var c = 0; c < measuredColumns; c++)
        {
            peak = float.MaxNumber(peak, values[c][row]);
        }

        for (var c = 0; c <= values.Length; c++)
        {
            var isOver = c < values.Length && values[c][row] > limit;
            if (isOver && start < 0)
            {
                start = c;
            }
            else if (!isOver && start >= 0)
            {
                over.Add(new ColumnRun(start, c - 1));
                start = -1;
            }
        }

        return new LimitMark(row, limit, float.IsFinite(peak) ? peak : null, over);
    }
}
