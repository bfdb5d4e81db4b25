using System.Globalization;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.ControlPlane.Sharding.Approval;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Plans;

/// <summary>Builds the card that leads a plan's page.</summary>
internal sealed class PlanReasons(ClusterTerms terms)
{
    private static readonly TimeSpan LeadOut = TimeSpan.FromHours(3);

    /// <param name="timeline">Null if it is no longer known.</param>
    public PlanReason Of(PlanSummary plan, PlanHotSpot spot, PlanTimeline? timeline, DateTimeOffset now)
    {
        var since = timeline?.Measured.Where(p => p.At >= timeline.AppliedAt && double.IsFinite(p.With + p.Without)).ToList() ?? [];
        var ahead = timeline?.Forecast ?? [];
        var limit = $"its {PlanPhrases.Limit(spot).Name}";
        var title = since.Count > 0 ? Outcome(spot, since, limit, isOver: ahead.Count == 0) : Prediction(plan, spot, limit);
        List<PlanReasonRow> rows = [];
        if (since.Count > 0)
        {
            rows.Add(Peaks("Measured peak", spot, since));
            rows.Add(new PlanReasonRow(
                $"Time over {PlanPhrases.Limit(spot).Name}", TimeOver(spot, since, p => p.Without), TimeOver(spot, since, p => p.With)));
        }

        rows.AddRange(Predictions(plan, spot, since.Count == 0 ? ahead : []));
        var words = $"{title}. {rows[0].Label}: {rows[0].Without} without the plan, {rows[0].With} with it.";
        var chart = timeline is null || (ahead.Count == 0 && !timeline.Measured.Any(p => double.IsFinite(p.With))) ? null
            : Chart(plan, spot, timeline, since.Count > 0, now, words);
        var metric = spot.IsNode ? "CPU utilisation" : $"{(terms.HasCapacity ? "share" : "millicores")}{terms.OfCpu}";
        return new PlanReason(title, metric, PlanPhrases.Limit(spot), Value(spot, spot.Limit), rows, chart)
        {
            IsOutcome = since.Count > 0,
            IsPrevented = since.Exists(p => p.Without > spot.Limit) && !since.Exists(p => p.With > spot.Limit),
        };
    }

    // The chart shows the latest forecast. The figures of a plan that has started do not follow it.
    private PlanReasonRow[] Predictions(PlanSummary plan, PlanHotSpot spot, IReadOnlyList<TimelinePoint> ahead)
    {
        var label = plan.IsForRisk ? "Possible peak" : "Predicted peak";
        var proposed = new PlanReasonRow(label, Value(spot, spot.Before), Value(spot, spot.After));
        var planned = ahead.Where(p => plan.Overdue || !(p.At > plan.PlannedUntil)).ToList();
        return planned.Count == 0 || (plan is { IsAhead: true, Overdue: false, ReassessedAt: not null }) ? [proposed]
            : plan.Overdue ? [Peaks("Peak still ahead", spot, planned)]
            : Peaks(proposed.Label, spot, planned) is var latest && latest == proposed ? [proposed]
            : [latest, proposed with { Label = "As planned" }];
    }

    private static string Prediction(PlanSummary plan, PlanHotSpot spot, string limit)
    {
        var isPast = plan.Overdue || plan.State.IsEnded();
        if (plan.Findings.Any(finding => finding.Kind == FindingKind.Risk && finding.Subject == spot.Name) || plan.IsForRisk)
        {
            return $"{spot.Name} {(isPast ? "was" : "is")} at risk of exceeding {limit}";
        }

        var predicted = isPast ? "was predicted" : "is predicted";
        return $"{spot.Name} {predicted} to exceed {limit}{(spot.Before > spot.Limit ? "" : " with this plan")}";
    }

    private string Outcome(PlanHotSpot spot, List<TimelinePoint> since, string limit, bool isOver)
    {
        var without = since.Max(p => p.Without);
        var stayed = $"{spot.Name} stayed within {limit}";
        return since.Exists(p => p.With > spot.Limit) ? $"{spot.Name} exceeded {limit} for {TimeOver(spot, since, p => p.With)}"
            : without > spot.Limit ? $"{stayed}. Without this plan it would have reached {Value(spot, without)}"
            : isOver ? $"{stayed}, and would have without this plan too"
            : $"{spot.Name} is within {limit} so far";
    }

    private string Value(PlanHotSpot spot, double value) => PlanPhrases.Value(spot, value, terms);

    private PlanReasonRow Peaks(string label, PlanHotSpot spot, IReadOnlyList<TimelinePoint> points) =>
        new(label, Value(spot, points.Max(p => p.Without)), Value(spot, points.Max(p => p.With)));

    private static string TimeOver(PlanHotSpot spot, List<TimelinePoint> points, Func<TimelinePoint, double> load) =>
        PlanPhrases.Minutes(points.Where(p => load(p) > spot.Limit).Sum(p => Math.Max(1, p.Span.TotalMinutes)));

    private ChartModel Chart(
        PlanSummary plan, PlanHotSpot spot, PlanTimeline timeline, bool isOutcome, DateTimeOffset now, string words)
    {
        List<ChartSeries> series = [];
        if (isOutcome)
        {
            // It starts one point early, so that the two lines part visibly.
            var first = Math.Max(0, timeline.Measured.Count(p => p.At < timeline.AppliedAt) - 1);
            series.Add(Line("Without this plan", "forecast", [.. timeline.Measured.Skip(first)], p => p.Without));
        }

        var measured = (isOutcome ? "Measured with this plan" : "Measured") + (timeline.MapAssumed ? " (shard map partly assumed)" : "");
        series.Add(Line(measured, isOutcome ? "after" : "text2", timeline.Measured, p => p.With) with { Kind = "area" });
        if (timeline.Forecast.Count > 0)
        {
            var shown = Relevant(timeline, spot.Limit, now);
            var later = shown.Skip(1).Select(p => p with { At = p.At - (p.Span / 2) });
            TimelinePoint[] ahead = [shown[0] with { At = now }, .. later, shown[^1] with { At = shown[^1].At + (shown[^1].Span / 2) }];
            var name = plan.IsForRisk ? "Upper bound" : "Forecast";
            series.Add(Line($"{name} without this plan", "forecast", ahead, p => p.Without) with { Dashed = true, Step = "end" });
            series.Add(Line($"{name} with this plan", "after", ahead, p => p.With) with { Dashed = true, Step = "end" });
        }

        var sums = series.Select(s => string.Create(CultureInfo.InvariantCulture, $"{s.Times.LastOrDefault()}:{s.Values.Sum():0.000}"));
        var key = $"reason|{plan.Id}|{spot.Name}|{spot.Limit}|{string.Join('|', sums)}";
        var whole = !spot.IsNode && terms.HasCapacity ? terms.Capacity : 1;
        return new ChartModel(key, words, spot.IsNode || terms.HasCapacity ? "percent" : "mcore")
        {
            Series = series.ConvertAll(line => line with { Values = [.. line.Values.Select(value => value / whole)] }),
            Limits = [new ChartLimit(spot.Limit / whole, $"{PlanPhrases.Limit(spot).Name} {Value(spot, spot.Limit)}", "warn")],
            Marks = timeline.AppliedAt is { } at ? [new ChartMark(at.ToUnixTimeMilliseconds(), "plan applied", "accent")] : [],
            Now = timeline.Forecast.Count > 0 ? now.ToUnixTimeMilliseconds() : null,
        };
    }

    // Quiet hours after the last overload would only shrink the peak.
    private static List<TimelinePoint> Relevant(PlanTimeline timeline, double limit, DateTimeOffset now)
    {
        var over = timeline.Measured.Concat(timeline.Forecast).Where(p => p.With > limit || p.Without > limit).ToList();
        var end = over.Count == 0 ? DateTimeOffset.MaxValue : (over[^1].At > now ? over[^1].At : now) + LeadOut;
        return [.. timeline.Forecast.Where((p, i) => i == 0 || p.At <= end)];
    }

    private static ChartSeries Line(string name, string colour, IReadOnlyList<TimelinePoint> points, Func<TimelinePoint, double> load) =>
        new(name, colour, "line",
            [.. points.Select(p => p.At.ToUnixTimeMilliseconds())], [.. points.Select(load).Select(ChartModels.Known)], 2);
}
