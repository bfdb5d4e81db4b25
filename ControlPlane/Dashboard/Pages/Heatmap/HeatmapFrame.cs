using System.Text.Json.Serialization;
using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>A column. Kind 0 is measured, 1 forecast. Tier counts from 0 at the oldest.</summary>
internal readonly record struct HeatmapColumn(DateTimeOffset Start, TimeSpan Span, byte Tier, byte Kind, bool IsMapAssumed = false);

/// <summary>A row: its lowest segment, number of segments, the shard and the leader's index in <see cref="HeatmapMarks.Nodes"/> (65535: none).</summary>
internal readonly record struct HeatmapRow(ushort FirstSegment, ushort Count, ushort Shard, ushort Leader);

/// <summary>A hot spot: columns and rows (both ends included) and what is said about it.</summary>
internal sealed record HotSpotMark(string Shard, int Column0, int Column1, int Row0, int Row1, int RowsHot, string FirstSegment, string LastSegment, long CrossesAt, long PeakAt, double PeakRatio, double TimesNow);

/// <summary>Segments that a plan brings to a shard: the rows they stand in.</summary>
internal sealed record MovedMark(string From, string To, int Row0, int Row1, int Segments, IReadOnlyList<int> SegmentIds);

/// <summary>A node in the order of its colour. Peaks are ratios of the capacity; null while unknown.</summary>
internal sealed record NodeMark(string Name, double? Before, double? After);

/// <summary>What the MARK section says, in JSON.</summary>
/// <param name="Segments">Number of segments of the cluster.</param>
/// <param name="Unit">Of the values.</param>
internal sealed record HeatmapMarks(
    int Segments, int SlotsPerSegment, string Metric, string Unit, string Order, string Rows, IReadOnlyList<NodeMark> Nodes,
    IReadOnlyList<HotSpotMark> Hot, IReadOnlyList<MovedMark> Moved, string? Plan)
{
    /// <summary>The moves and leader changes in the measured columns.</summary>
    public IReadOnlyList<ChangeMark> Changes { get; init; } = [];

    /// <summary>For the CPU of shards or nodes, each row against its limit.</summary>
    public IReadOnlyList<LimitMark> Limits { get; init; } = [];

    /// <summary>Since when the shard map is unchanged, in Unix milliseconds; null if it is not recorded yet.</summary>
    public long? MapChangedAt { get; init; }

    /// <summary>The end of the generated history of a demo or simulation, in Unix milliseconds. Left out if the view has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long GeneratedUntil { get; init; }

    /// <summary>The slots of each segment, abridged; left out where segments are equal runs of <see cref="SlotsPerSegment"/> slots.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Slots { get; init; }

    /// <summary>Shards have primaries instead of leaders; left out if not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasPrimaries { get; init; }

    /// <summary>The end of the imports that the view overlaps, in Unix milliseconds: earlier columns may be estimates. Left out if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long EstimatedUntil { get; init; }

    /// <summary>The largest node's CPU in millicores, for percentages; left out if it is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public double Capacity { get; init; }

    /// <summary>By segment, the keys that dominate it: "{tenant-3}, slot 4128". Only the hottest and largest; left out if none is known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<int, string>? Names { get; init; }
}

/// <summary>A cell whose value or 90th percentile is above the scale's top, where a byte says no more than "at least": what it is.</summary>
/// <param name="Cell">Column × rows + row.</param>
/// <param name="Low">10th percentile; NaN where it is measured.</param>
internal readonly record struct HeatmapPeak(int Cell, float Value, float Low, float High);

/// <summary>
/// A whole view. Cells, Low and High are column-major (cell of row r in column c: [c × rows + r]); Low and High cover the forecast columns only.
/// </summary>
/// <param name="RowSegments">Segments of all rows, one row after the other, as many as each row's Count.</param>
/// <param name="ColumnSums">Sum over all segments shown, in the metric's unit; NaN without data.</param>
/// <param name="RowSums">Mean over the time shown of the row's sum, in the metric's unit.</param>
/// <param name="FirstForecastColumn">Number of columns where there is no forecast.</param>
internal sealed record HeatmapFrame(
    HeatmapMode Mode, LoadMetric Metric, uint Sequence, uint Epoch, DateTimeOffset Now, DateTimeOffset? ForecastMadeAt, HeatmapScale Scale,
    int FirstForecastColumn, IReadOnlyList<HeatmapColumn> Columns, IReadOnlyList<HeatmapRow> Rows, ushort[] RowSegments,
    byte[] Cells, byte[] Low, byte[] High, float[] ColumnSums, float[] RowSums, HeatmapMarks Marks)
{
    /// <summary>Most peaks of a frame; the highest are kept.</summary>
    public const int MostPeaks = 4096;

    /// <summary>The hottest cells, exactly: those are the ones that are read.</summary>
    public IReadOnlyList<HeatmapPeak> Peaks { get; init; } = [];
}
