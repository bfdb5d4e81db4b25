using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Prediction.Calendar;

/// <summary>Warns of new events that coincide with each other or with the calendar.</summary>
internal static class EventOverlaps
{
    public static void Warn(
        IEnumerable<(long Line, EventInput Input)> added, IEnumerable<EventView> calendar, EventSpan period, InputWarnings warnings)
    {
        var known = calendar.Select(e => Entry.Of(new EventInput(e.Name, e.Rule, e.Minutes, e.Zone, e.Scope, e.Factor), period)).ToList();
        foreach (var (line, input) in added)
        {
            var entry = Entry.Of(input, period);
            if (known.Exists(other => other.Input with { Factor = input.Factor } == entry.Input))
            {
                continue;
            }

            var overlapping = known.FindAll(entry.Overlaps);
            if (overlapping.Find(entry.Repeats) is { } same)
            {
                warnings.Add(line, $"the event has the time, scope and factor of \"{same.Input.Name}\", so it counts once");
            }
            else if (overlapping is [{ Input: var other }, ..])
            {
                var product = input.Factor * other.Factor is { } both ? FormattableString.Invariant($" to {both:0.###}") : "";
                var where = entry.IsComparableWith(overlapping[0]) ? "" : " in any segment that they share";
                warnings.Add(line, $"the event overlaps \"{other.Name}\", so their factors multiply{product}{where}");
            }

            known.Add(entry);
        }
    }

    /// <param name="Spans">Ascending; empty for an invalid event or a mark.</param>
    /// <param name="Segments">Null for all. For keys it holds their slot, since the cluster's layout is not known here.</param>
    private sealed record Entry(EventInput Input, EventSpan[] Spans, HashSet<SegmentId>? Segments)
    {
        private bool NamesSegments => Input.Scope.StartsWith("segments ", StringComparison.Ordinal);

        public static Entry Of(EventInput input, EventSpan period)
        {
            input = EventCheck.AsStored(input);
            if (!EventRule.TryParse(input.Rule, out var rule) || rule.Mark != HistoryMark.None
                || !TimeZones.TryFind(input.Zone, out var zone))
            {
                return new Entry(input, [], null);
            }

            var entry = new CalendarEvent(input.Name, rule, TimeSpan.FromMinutes(input.Minutes), zone, input.Factor);
            var end = rule.Repeat == EventRepeat.Once ? period.To.AddYears(10) : period.To;
            var scope = EventScope.Parse(input.Scope, Slot.Count).Scope;
            return new Entry(input, [.. entry.Occurrences(period.From, end)], scope?.Segments?.ToHashSet());
        }

        public bool Repeats(Entry other) =>
            Input.Factor == other.Input.Factor && Input.Scope == other.Input.Scope && Spans.Intersect(other.Spans).Any();

        public bool IsComparableWith(Entry other) => Segments is null || other.Segments is null || NamesSegments == other.NamesSegments;

        public bool Overlaps(Entry other)
        {
            var (mine, theirs) = (0, 0);
            while (mine < Spans.Length && theirs < other.Spans.Length)
            {
                if (Spans[mine].To <= other.Spans[theirs].From)
                {
                    mine++;
                }
                else if (other.Spans[theirs].To <= Spans[mine].From)
                {
                    theirs++;
                }
                else
                {
                    return Segments is null || other.Segments is null || !IsComparableWith(other) || Segments.Overlaps(other.Segments);
                }
            }

            return false;
        }
    }
}
