using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning.Simulation;

namespace ShardConsole.ControlPlane.Dashboard.Controls;

/// <summary>What a plan that waits does to the fleet, drawn.</summary>
internal static class PlanCharts
{
    /// <summary>CPU of the busiest node at each step ahead, without and with the plan; null where either is not known.</summary>
    /// <param name="plan">Names the plan in the chart's key.</param>
    public static ChartModel? Busiest(IReadOnlyList<NodeRow> nodes, string plan)
    {
        var known = nodes.Where(n => n.CpuPeaks.Count > 0 && n.CpuPeaksAfterPlan.Count == n.CpuPeaks.Count && n.Capacity.CpuMillicores > 0).ToList();
        if (known.Count == 0)
        {
            return null;
        }

        var starts = known[0].CpuStarts;
        double?[] Highest(Func<NodeRow, IReadOnlyList<double>> of) => [.. Enumerable.Range(0, starts.Count).Select(k => ChartModels.Known(known.Max(n => of(n)[k] / n.Capacity.CpuMillicores)))];
        var (without, with) = (Highest(n => n.CpuPeaks), Highest(n => n.CpuPeaksAfterPlan));
        return Busiest(plan, starts, Comfort(known), [("No moves", "forecast", without), ("This plan", "after", with)]);
    }

    /// <summary>The same three times: without a move, if load was only answered when it is there, and with the plan.</summary>
    public static ChartModel Busiest(PlanCourses courses, IReadOnlyList<NodeRow> nodes, string plan)
    {
        static double?[] Known(Course course) => [.. course.Busiest.Select(ChartModels.Known)];
        return Busiest(plan, courses.Starts, Comfort(nodes), [("No moves", "forecast", Known(courses.NoMove)), ("Reactive", "node2", Known(courses.Reacting)), ("This plan", "after", Known(courses.WithPlan))]);
    }

    private static double Comfort(IEnumerable<NodeRow> nodes) => nodes.SelectMany(n => n.Dimensions).Where(d => d.Name == "cpu").Select(d => d.ComfortZone).FirstOrDefault(0.7);

    private static ChartModel Busiest(string plan, IReadOnlyList<DateTimeOffset> starts, double comfort, (string Name, string Colour, double?[] Values)[] courses)
    {
        var times = ChartModels.Millis(starts);
        var peaks = courses.Select(c => (c.Name, Peak: c.Values.Max())).ToList();
        return new ChartModel(
            $"busiest|{plan}|{starts.FirstOrDefault().ToUnixTimeSeconds()}|{string.Join('|', peaks.Select(p => $"{p.Peak:0.000}"))}",
            $"Peak CPU of the busiest node: {string.Join(", ", peaks.Select(p => $"{p.Name.ToLowerInvariant()} {Show.Percent(p.Peak ?? double.NaN)}"))}.", "percent")
        {
            Series = [.. courses.Select(c => new ChartSeries(c.Name, c.Colour, "line", times, c.Values, c.Colour == "after" ? 2 : 1.5, Dashed: c.Colour == "node2") { Step = "end" })],
            Limits = [new ChartLimit(comfort, "comfort zone", "warn")],
        };
    }
}
