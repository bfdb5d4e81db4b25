using System.Globalization;
using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>The choices of the heatmap's toolbar, and what they mean for a view.</summary>
internal static class HeatmapChoices
{
    public const string CustomRange = "custom";

    private const string NoneAhead = "No forecast";
    private const string ShardRows = "One row per shard";
    private const string NodeRows = "One row per node";

    public static readonly string[] RangeItems = ["5m", "30m", "2h", "6h", "24h", "48h", "7d", "4w", CustomRange];
    public static readonly string[] AheadItems = ["24 h ahead", "6 h ahead", "1 h ahead", NoneAhead];
    public static readonly string[] LeadItems = ["1 h lead time", "24 h lead time"];

    /// <summary>Each <see cref="HeatmapOrder"/>, and then the summed rows, which have no order of their own.</summary>
    public static readonly string[] RowItems = ["By slot", "By shard", "By node", "Hottest first", ShardRows, NodeRows];

    public static readonly LoadMetric[] Metrics =
    [
        LoadMetric.Cpu, LoadMetric.Reads, LoadMetric.Writes, LoadMetric.BytesIn, LoadMetric.BytesOut, LoadMetric.FollowerCpu,
        LoadMetric.Keys, LoadMetric.DataBytes,
    ];

    public static string RangeText(string word) => word switch
    {
        CustomRange => "Custom…",
        [.. var count, 'm'] => $"{count}\u00A0min",
        _ => $"{word[..^1]}\u00A0{word[^1]}",
    };

    public static TimeSpan RangeOf(string word) => HeatmapView.Parse(name => name == "range" ? word : null).View!.Range;

    public static string AheadText(HeatmapView view) => view.AheadHours == 0 ? NoneAhead : $"{view.AheadHours} h ahead";

    public static int AheadOf(string text) => text == NoneAhead ? 0 : int.Parse(text.Split(' ')[0], CultureInfo.InvariantCulture);

    public static string RowText(HeatmapView view) => view.Rows switch
    {
        HeatmapRows.Shards => ShardRows,
        HeatmapRows.Nodes => NodeRows,
        _ => RowItems[(int)view.Order],
    };

    public static HeatmapView WithRows(HeatmapView view, string text) => text switch
    {
        ShardRows => view with { Rows = HeatmapRows.Shards },
        NodeRows => view with { Rows = HeatmapRows.Nodes },
        _ => view with { Rows = HeatmapRows.Segments, Order = (HeatmapOrder)Array.IndexOf(RowItems, text) },
    };

    public static string ModeText(string word) => word switch { "err" => "Forecast error", "ap" => "After plan", _ => "Load" };
}
