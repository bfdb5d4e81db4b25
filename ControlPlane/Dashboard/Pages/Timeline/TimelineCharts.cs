using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Dashboard.Controls;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Timeline;

internal sealed record TimelineChart(string Name, string Note, ChartModel Chart);

/// <summary>Draws each figure of the servers, with incidents and gaps behind it.</summary>
internal static class TimelineCharts
{
    public const int MaxLines = 8;

    /// <summary>More would hide the curves. The list of events has all.</summary>
    private const int MaxMarks = 30;

    private const string HitRate = "Hit rate";

    /// <summary>The leading chart first. Only it has the events and the labels.</summary>
    /// <param name="placeOf">The place of a server among all, which decides its colour.</param>
    public static List<TimelineChart> Of(TimelineView view, Incident? focus, Func<string, int> placeOf)
    {
        // The mean of an hour would hide an overload of minutes.
        var (showsPeaks, step) = (view.StepSeconds > 300, Show.Seconds(view.StepSeconds));
        List<(string Name, string Note, string Unit, Func<ServerCurves, IReadOnlyList<double?>> Of)> figures =
        [
            ("CPU", showsPeaks ? $"highest in {step}" : $"mean of {step}", "percent", server => showsPeaks ? server.PeakCpu : server.Cpu),
            ("Memory", "of the limit", "percent", server => server.Memory),
            ("Latency", "round trip, ms", "ms", server => server.LatencyMs),
            ("Errors", "a second", "rate", server => server.ErrorsPerSecond),
            (HitRate, "of key lookups", "percent", server => server.HitRatio),
        ];
        figures = [.. figures.OrderByDescending(figure => figure.Name == LeadingFigure(focus))];

        // A young history would otherwise be a sliver at the right edge.
        var empty = view.Servers.Select(s => s.Cpu.Zip(s.Memory).TakeWhile(both => both is (null, null)).Count())
            .Where(steps => steps < view.Times.Count).DefaultIfEmpty().Min();

        // A value holds for its whole step, so that it lines up with the events, and a lone step between gaps is visible.
        var times = ChartModels.Millis([.. view.Times.Skip(empty).SelectMany(at => new[] { at, at.AddSeconds(view.StepSeconds - 1) })]);
        var (charts, involved) = (new List<TimelineChart>(), focus?.Servers ?? []);
        foreach (var (name, note, unit, of) in figures.Where(figure => view.Servers.Any(server => figure.Of(server).Max() is not null)))
        {
            double? Worst(ServerCurves server) => name == HitRate ? -of(server).Min() : of(server).Max();
            var lines = view.Servers.OrderByDescending(server => (involved.Contains(server.Server), Worst(server))).Take(MaxLines)
                .OrderBy(server => server.Server, StringComparer.Ordinal).Select(server => new ChartSeries(
                    server.Server, $"node{(placeOf(server.Server) % 8) + 1}", "line", times,
                    [.. of(server).Skip(empty).SelectMany(v => new[] { v, v })], involved.Contains(server.Server) ? 2.5 : 1.5)).ToList();
            var key = $"{times[0]}|{times[^1]}|{string.Join(',', lines.Select(line => (line.Name, line.Width, line.Values[^1])))}";
            var isLeading = charts.Count == 0;
            var chart = new ChartModel(key, $"{name} of each node over time, with incidents and gaps.", unit)
            {
                Series = lines,
                Spans = [.. SpansOf(view, focus, times[0], times[^1]).Select(span => isLeading ? span : span with { Label = "" })],
                Marks = isLeading ? MarksOf(view) : [],
            };
            charts.Add(new TimelineChart(name, view.Servers.Count > MaxLines ? $"{note}; worst {MaxLines}" : note, chart));
        }

        return charts;
    }

    private static string LeadingFigure(Incident? focus) => focus switch
    {
        _ when focus?.Kind == ConditionTable.Stalls.Kind => "Latency",
        _ when focus?.Kind == ConditionTable.HitsFell.Kind => HitRate,
        { Group: CauseGroup.Memory } => "Memory",
        _ => "CPU",
    };

    private static IEnumerable<ChartSpan> SpansOf(TimelineView view, Incident? focus, long first, long last)
    {
        long Within(DateTimeOffset? at) => Math.Clamp(at?.ToUnixTimeMilliseconds() ?? last, first, last);

        // Overlapping tints would hide the curves, so each incident is drawn only until the next one begins.
        var until = last;
        var felt = view.Incidents.Where(incident => incident is { IsAboutPlan: false, Group: not CauseGroup.Other });
        foreach (var incident in focus is null ? felt.Take(MaxMarks).OrderByDescending(i => i.Since).ToList() : [focus])
        {
            var (start, end) = (Within(incident.Since), Math.Min(until, Within(incident.OverAt)));
            yield return new ChartSpan(start, end, $"incident {incident.Id}", TimelineEntry.ToneOf(incident));
            until = start;
        }

        foreach (var gap in view.Gaps.TakeLast(MaxMarks))
        {
            yield return new ChartSpan(Within(gap.From), Within(gap.To), "gap", "text3");
        }
    }

    private static List<ChartMark> MarksOf(TimelineView view) =>
    [
        .. view.Events.Where(e => e is { PlanState: null or PlanState.Running, Kind: not TimelineEventKind.Operator })
            .Where(e => e.Kind != TimelineEventKind.LeaderChange)
            .DistinctBy(e => (e.Kind, e.At.ToUnixTimeSeconds() / view.StepSeconds)).Take(MaxMarks)
            .Select(e => new ChartMark(e.At.ToUnixTimeMilliseconds(), TimelineEntry.NameOf(e.Kind), e.Plan is null ? "text3" : "after")),
    ];
}
