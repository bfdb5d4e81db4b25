using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>What the heatmap page says in words: answer line, chips, table.</summary>
public sealed partial class HeatmapPage
{
    private string ClickHint => View.Rows == HeatmapRows.Segments ? "Click a row for its keys and the cause of its load."
        : Terms.Say("Click a row for its segments and their keys.");

    private string HottestKeys => Queries.KeyGroups().HotSlots is [{ IsHot: true } slot, ..] ? $" The hottest is {slot.Description}." : "";

    private CanvasLabel[] MapLabels =>
    [
        .. Shards.Select(shard => (shard.Id, Spot: Heat.Of(shard))).Where(row => row.Spot.IsHot)
            .Select(row => new CanvasLabel(
                row.Id.ToString(), HeatWords.Overload(row.Spot) + HeatWords.PeakClause(row.Spot), HeatWords.Brief(row.Spot))),
    ];

    private IEnumerable<(string Title, string Text, string Tone, string Link)> Chips
    {
        get
        {
            if (IsAfterPlan)
            {
                var highest = effects.Where(e => double.IsFinite(e.After)).MaxBy(e => e.After);
                yield return highest is null ? ("Moved segments", "are outlined in their target shards", "after", Urls.Plans)
                    : ("Busiest node", $"{highest.Name}, {Show.Percent(highest.After)}{InsteadOf(highest)}", "after", Urls.Plan(Labels.ShortId(View.Plan ?? planId ?? "")));
            }

            foreach (var hot in IsAfterPlan ? [] : Heat.Hot.Take(3))
            {
                yield return ("Hot spot", HeatWords.Brief(hot), "warn", hot.Link);
            }

            foreach (var chip in patterns.Select(PatternChip))
            {
                yield return chip;
            }
        }
    }

    private (string Title, string Text, string Tone, string Link) PatternChip(HeatmapPattern p)
    {
        var share = $"{Show.Percent(p.Share)} of the cluster's load";
        var part = View with { Rows = HeatmapRows.Segments, From = p.From, To = p.To, FirstSegment = p.FirstSegment, LastSegment = p.LastSegment };
        return p.Kind switch
        {
            HeatmapPatternKind.HotLine => ("Always busiest", Terms.Keys(p.FirstSegment), "accent", SegmentUrl(p.FirstSegment)),
            HeatmapPatternKind.Sequential => ("Sequential scan", $"segments {p.FirstSegment}–{p.LastSegment}, {Zone.When(p.From, Queries.Summary().Now)}–{Zone.Clock(p.To)}", "plain", UrlOf(part)),
            HeatmapPatternKind.Periodic => ("Daily cycle", share, "plain", UrlOf(View.WithRange(TimeSpan.FromDays(7)))),
            _ => ("Steady", share, "plain", UrlOf(View.WithRange(TimeSpan.FromDays(7)))),
        };
    }

    private IReadOnlyList<HotRow> HotRows
    {
        get
        {
            var (map, now) = (Queries.Map(), Queries.Summary().Now);
            if (Forecasts.Latest(View.Metric) is not { } frame || Enumerable.Range(0, frame.Starts.Count).Where(k => frame.Starts[k] + frame.Spans[k] > now).ToArray() is not { Length: > 0 } ahead)
            {
                return [];
            }

            var unit = Terms.HasCapacity && View.Metric.Unit() == "mcore" ? 100 / Terms.Capacity : 1;
            var rows = new List<HotRow>(map.SegmentCount);
            for (var s = 0; s < map.SegmentCount; s++)
            {
                var shard = map.Owners[s];
                if (!IsShown(s, shard))
                {
                    continue;
                }

                var peak = ahead.MaxBy(k => frame.Q50[k][s]);
                rows.Add(new HotRow(s, shard.ToString(), NameOf(LeaderOf(shard)), unit * At(frame, s, now.AddMinutes(5)), unit * At(frame, s, now.AddHours(1)), unit * At(frame, s, now.AddHours(6)), unit * frame.Q50[peak][s], frame.Starts[peak]));
            }

            return [.. rows.OrderByDescending(r => r.Peak).ThenBy(r => r.Segment)];
        }
    }

    private static double At(ForecastFrame frame, int segment, DateTimeOffset at)
    {
        for (var k = 0; k < frame.Starts.Count; k++)
        {
            if (at < frame.Starts[k] + frame.Spans[k])
            {
                return frame.Q50[k][segment];
            }
        }

        return double.NaN;
    }

    private string InsteadOf(NodeEffect busiest)
    {
        var former = effects.MaxBy(e => e.Before)!;
        var before = Show.Percent(former.Before);
        if (former.Node != busiest.Node)
        {
            return $" ({former.Name} at {before} without the plan)";
        }

        // A plan for a shard may leave the busiest node as it is.
        return before == Show.Percent(busiest.After) ? " (unchanged)" : $" ({before} without the plan)";
    }

    private sealed record HotRow(int Segment, string Shard, string Leader, double Soon, double InOneHour, double InSixHours, double Peak, DateTimeOffset At);
}
