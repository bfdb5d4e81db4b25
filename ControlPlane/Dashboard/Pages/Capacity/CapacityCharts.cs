using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Capacity;

/// <summary>The charts of the Capacity page.</summary>
internal static class CapacityCharts
{
    public static ChartModel Hours(CapacityReport report)
    {
        var times = Stairs(report.Needed.Select(hour => hour.At), TimeSpan.FromHours(1));
        return Chart(report, "hours", report.Summary, report.Needed.Max(hour => Math.Max(hour.PrimariesEvenSplit, hour.Advised))) with
        {
            Series =
            [
                new ChartSeries("demand", "forecast", "area", times, Twice(report.Needed.Select(hour => hour.Demand)), 2),
                new ChartSeries("needed", "accent", "line", times, Twice(report.Needed.Select(hour => hour.Primaries)), 1),
                .. EvenSplit(times, report.Needed.Select(hour => (hour.Primaries, hour.PrimariesEvenSplit))),
                new ChartSeries("advised", "after", "line", times, Twice(report.Needed.Select(hour => hour.Advised)), 2, Dashed: true),
            ],
        };
    }

    /// <param name="midnight">The start of a day for the viewer.</param>
    public static ChartModel Days(CapacityReport report, Func<DateOnly, DateTimeOffset> midnight)
    {
        var (days, times) = (report.Days, Stairs(report.Days.Select(day => midnight(day.Day)), TimeSpan.FromDays(1)));
        var words = $"The busiest of the next {days.Count} days needs {report.Nouns.Size(days.Max(day => day.Primaries))}.";
        return Chart(report, "days", words, days.Max(day => Math.Max(day.High, day.PrimariesEvenSplit))) with
        {
            Bands = [new ChartBand("80 % interval", "forecast", times, Twice(days.Select(d => d.Low)), Twice(days.Select(d => d.High)))],
            Series =
            [
                new ChartSeries("demand", "forecast", "line", times, Twice(days.Select(day => day.Demand)), 2),
                new ChartSeries("needed", "accent", "line", times, Twice(days.Select(day => day.Primaries)), 1),
                .. EvenSplit(times, days.Select(day => (day.Primaries, day.PrimariesEvenSplit))),
            ],
        };
    }

    private static ChartSeries[] EvenSplit(long[] times, IEnumerable<(int Placed, int Even)> needs) =>
        needs.All(need => need.Even == need.Placed) ? []
            : [new ChartSeries("even split", "text2", "line", times, Twice(needs.Select(need => need.Even)), 1)];

    private static ChartModel Chart(CapacityReport report, string name, string words, int highest) =>
        new($"{name} {report.At:O} {report.WhatIf}", words, "count")
        {
            Limits = [new ChartLimit(report.Present, $"capacity: {report.Nouns.Size(report.Present)}", "warn")],
            Max = Math.Max(highest, report.Present) + 1,
        };

    // Each value is drawn from the start of its step to just before its end.
    private static long[] Stairs(IEnumerable<DateTimeOffset> starts, TimeSpan span) =>
        [.. starts.SelectMany(start => new[] { start.ToUnixTimeMilliseconds(), (start + (0.99 * span)).ToUnixTimeMilliseconds() })];

    private static double?[] Twice(IEnumerable<int> values) => Twice(values.Select(value => (double)value));

    private static double?[] Twice(IEnumerable<double> values) => [.. values.SelectMany(value => new double?[] { value, value })];
}
