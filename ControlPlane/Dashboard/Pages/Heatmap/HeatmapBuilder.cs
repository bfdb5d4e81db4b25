using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>Builds a frame: chooses, orders and folds the rows, codes the cells, sums both ways, and marks what is said about them.</summary>
internal static class HeatmapBuilder
{
    /// <summary>Leader index of a row that nobody leads.</summary>
    public const ushort NoLeader = ushort.MaxValue;

    private const int MostNames = 100;

    /// <summary>The frame of this input.</summary>
    public static HeatmapFrame Build(HeatmapInput input) => Build(input, out _);

    /// <summary>The frame of this input, and the rows that a later frame of the same view keeps.</summary>
    public static HeatmapFrame Build(HeatmapInput input, out HeatmapFold? fold)
    {
        var owners = new HeatmapOwners(input);
        IHeatmapGrid grid = input.View.Rows == HeatmapRows.Segments ? new SegmentGrid(input, owners) : new SummedGrid(input.View, owners);
        fold = (grid as SegmentGrid)?.Fold;
        var (rows, values) = (grid.Rows, RowValues(input, owners, grid));
        var marks = Marks(input, owners, grid, values);

        // Where rows have a limit, the hottest colour is kept for load that reaches it. A quiet cluster still uses the middle of the ramp.
        var busiest = HeatmapScale.For(values).Top;
        var top = marks.Limits.Select(mark => Math.Min(mark.Limit, 3 * busiest)).Append(busiest).Max();
        var scale = input.Scale ?? new HeatmapScale(top).OrKeep(input.LastScale);
        var error = input.View.Mode == HeatmapMode.Error;
        var cells = Cells(values, rows.Count, error ? scale.ErrorCode : scale.Code);
        var (lowest, highest) = (grid.Ahead(input.Low), grid.Ahead(input.High));
        var (low, high) = (Cells(lowest, rows.Count, scale.Code), Cells(highest, rows.Count, scale.Code));
        var columns = input.Columns.Select((column, c) =>
            column with { IsMapAssumed = c < input.FirstForecastColumn && owners.Timeline.IsAssumed(owners.Measured, c) });
        return new HeatmapFrame(
            input.View.Mode, input.View.Metric, input.Sequence, (uint)input.Map.Epoch, input.Now, input.ForecastMadeAt, scale, input.FirstForecastColumn,
            [.. columns], rows, Array.ConvertAll(grid.Segments.SelectMany(r => r).ToArray(), s => (ushort)s), cells, low, high,
            ColumnSums(input, owners), RowSums(input, values, rows.Count), marks)
        {
            Peaks = PeaksOf(values, lowest, highest, scale.Top),
        };
    }

    // A forecast column is as far from the end of the values as of the quantiles.
    private static IReadOnlyList<HeatmapPeak> PeaksOf(float[][] values, float[][] low, float[][] high, double top)
    {
        var peaks = new List<HeatmapPeak>();
        for (var c = 0; c < values.Length; c++)
        {
            var ahead = c - (values.Length - high.Length);
            for (var r = 0; r < values[c].Length; r++)
            {
                var most = ahead >= 0 ? high[ahead][r] : float.NaN;
                if (Math.Abs(values[c][r]) > top || most > top)
                {
                    peaks.Add(new HeatmapPeak((c * values[c].Length) + r, values[c][r], ahead >= 0 ? low[ahead][r] : float.NaN, most));
                }
            }
        }

        return peaks.Count <= HeatmapFrame.MostPeaks ? peaks : [.. peaks.OrderByDescending(p => Math.Abs(p.Value)).ThenBy(p => p.Cell).Take(HeatmapFrame.MostPeaks)];
    }

    private static float[][] RowValues(HeatmapInput input, HeatmapOwners owners, IHeatmapGrid grid)
    {
        float[][] values = [.. grid.Past(owners.Measured.Values), .. grid.Ahead([.. input.Values.Skip(input.FirstForecastColumn)])];
        if (input.View.Mode != HeatmapMode.Error)
        {
            return values;
        }

        var expected = grid.Past(input.Forecasted ?? []);
        for (var c = 0; c < values.Length; c++)
        {
            for (var r = 0; r < values[c].Length; r++)
            {
                values[c][r] = c < expected.Length ? values[c][r] - expected[c][r] : float.NaN;
            }
        }

        return values;
    }

    private static byte[] Cells(float[][] values, int rows, Func<double, byte> code)
    {
        var cells = new byte[values.Length * rows];
        for (var c = 0; c < values.Length; c++)
        {
            for (var r = 0; r < rows; r++)
            {
                cells[(c * rows) + r] = code(values[c][r]);
            }
        }

        return cells;
    }

    private static float[] ColumnSums(HeatmapInput input, HeatmapOwners owners)
    {
        if (!input.View.IsFiltered)
        {
            return [.. input.Values.Select(column => HeatmapLoops.Sum(column, owners.Segments))];
        }

        int RowOf(ShardPlacement shard) => owners.Includes(shard) ? 0 : -1;
        var ahead = owners.SumAhead([.. input.Values.Skip(input.FirstForecastColumn)], 1, RowOf);
        return [.. owners.SumPast(owners.Measured.Values, 1, RowOf).Concat(ahead).Select(column => column[0])];
    }

    private static float[] RowSums(HeatmapInput input, float[][] values, int rows)
    {
        var means = new float[rows];
        for (var r = 0; r < rows; r++)
        {
            var (sum, seconds) = (0.0, 0.0);
            for (var c = 0; c < values.Length; c++)
            {
                if (!float.IsNaN(values[c][r]))
                {
                    sum += values[c][r] * input.Columns[c].Span.TotalSeconds;
                    seconds += input.Columns[c].Span.TotalSeconds;
                }
            }

            means[r] = seconds > 0 ? (float)(sum / seconds) : float.NaN;
        }

        return means;
    }

    private static HeatmapMarks Marks(HeatmapInput input, HeatmapOwners owners, IHeatmapGrid grid, float[][] values)
    {
        static double? Known(double value) => double.IsFinite(value) ? value : null;
        var view = input.View;
        var nodes = input.Nodes.Select(n =>
        {
            var effect = input.Plan?.Nodes.FirstOrDefault(e => e.Node == n.Id);
            return new NodeMark(n.Name, Known(effect?.Before ?? n.Dimensions.FirstOrDefault(d => d.Name == "cpu")?.Peak ?? double.NaN), Known(effect?.After ?? double.NaN));
        });
        nodes = nodes.Concat(owners.NodeNames.Skip(input.Nodes.Count).Select(name => new NodeMark(name, null, null)));
        var rows = (grid as SegmentGrid)?.Current;
        var shown = view.IsFiltered ? grid.Segments.SelectMany(row => row).ToHashSet() : null;
        return new HeatmapMarks(
            input.Map.SegmentCount, input.Map.SlotsPerSegment, view.Metric.Label(input.Capabilities), view.Metric.Unit(), view.Order.ToString(), view.Rows.ToString(), [.. nodes],
            view.Mode == HeatmapMode.ActualAndForecast && rows is not null && view.Metric == LoadMetric.Cpu
                ? HeatmapHotSpots.Find(input, rows) : [],
            view.Mode == HeatmapMode.AfterPlan && rows is not null ? owners.MovedMarks(rows) : [],
            input.Plan is null ? null : Labels.ShortId(input.Plan.Summary.Id))
        {
            Changes = ChangeMarks.Of(input, owners, grid),
            Limits = LimitMarks.Of(input, grid.Rows, values),
            MapChangedAt = owners.Timeline.ChangedAt?.ToUnixTimeMilliseconds(),
            Slots = input.Layout is { } layout ? [.. Enumerable.Range(0, layout.SegmentCount).Select(s => layout.SlotsOf(new SegmentId((ushort)s)).Brief())] : null,
            HasPrimaries = input.Capabilities.HasPrimaries,
            Capacity = double.IsFinite(input.Terms.Capacity) ? input.Terms.Capacity : 0,
            Names = input.Terms.KeyGroups().Segments.Values.Where(s => shown?.Contains(s.Segment) != false).ToList() is [_, ..] named
                ? named.OrderByDescending(s => s.Millicores).Take(MostNames).Union(named.OrderByDescending(s => s.Bytes).Take(MostNames)).ToDictionary(s => s.Segment, s => s.Label) : null,
        };
    }
}
