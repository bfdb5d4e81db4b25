using System.ComponentModel.DataAnnotations;
using System.Text.Json.Serialization;
using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>A heatmap as JSON.</summary>
/// <param name="Epoch">The epoch of the current shard map.</param>
/// <param name="FirstForecastColumn">The number of measured columns.</param>
internal sealed record HeatmapResponse(
    uint Sequence, uint Epoch, DateTimeOffset Now, DateTimeOffset? ForecastMadeAt,
    [property: JsonConverter(typeof(JsonStringEnumConverter))] HeatmapMode Mode,
    [property: JsonConverter(typeof(JsonStringEnumConverter))] LoadMetric Metric,
    string Unit, int FirstForecastColumn, IReadOnlyList<HeatmapResponseColumn> Columns, IReadOnlyList<HeatmapResponseRow> Rows,
    HeatmapMarks Marks);

/// <summary>One time step. Measured load belongs to the shard and the node that carried it at that time.</summary>
/// <param name="Values">One for each row; null means no data.</param>
/// <param name="MapAssumed">The shard map of this time was not recorded, so the load of shards and nodes rests on an assumed one.</param>
internal sealed record HeatmapResponseColumn(
    DateTimeOffset Start, int Seconds, int Tier, [property: AllowedValues("measured", "forecast")] string Kind, double? Sum,
    IReadOnlyList<double?> Values, bool MapAssumed);

/// <summary>Some segments, a shard or a node.</summary>
/// <param name="Count">The number of segments. For a shard or node it is the current number, which can be 0.</param>
/// <param name="Shard">0 for a node.</param>
/// <param name="Leader">The row's node, or the latest leader of its shard.</param>
internal sealed record HeatmapResponseRow(int FirstSegment, int Count, int Shard, string? Leader, double? Mean);
