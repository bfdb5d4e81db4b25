using ShardConsole.ControlPlane.Contracts.Maps;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>The rows of a view. It turns values by [column][segment] into values by [column][row].</summary>
internal interface IHeatmapGrid
{
    IReadOnlyList<HeatmapRow> Rows { get; }

    /// <summary>The segments of each row.</summary>
    IReadOnlyList<int[]> Segments { get; }

    /// <summary>For the measured columns, each under the map of its time.</summary>
    float[][] Past(IReadOnlyList<float[]> columns);

    /// <summary>For the forecast columns.</summary>
    float[][] Ahead(IReadOnlyList<float[]> columns);

    /// <summary>The rows that a change took load from and gave it to; -1 where that row is not shown.</summary>
    IEnumerable<(int From, int To)> RowsOf(MapChange change);
}
