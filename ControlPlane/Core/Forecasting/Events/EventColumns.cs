using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Forecasting.Events;

/// <summary>An event as the forecast of a fleet takes it.</summary>
/// <param name="Segments">What it concerns; null: all.</param>
/// <param name="Factor">What the load is multiplied by; null while nothing is known of it.</param>
internal sealed record FleetEvent(CalendarEvent Event, IReadOnlyList<SegmentId>? Segments, double? Factor)
{
    /// <summary>Its row of the calendar, by which it is known again when it was changed.</summary>
    public long Id { get; init; }
}

/// <summary>Events of a fleet: out of the columns that are learnt from, into the spikes that are put on top of a forecast.</summary>
internal static class EventColumns
{
    /// <summary>
    /// The columns without the events' effect: divided by the factor for the share of a step that an event covers, a gap in a break or
    /// where its factor is not known yet. Columns that no event touches are those given; none is changed.
    /// </summary>
    /// <param name="columns">[time][segment], oldest first.</param>
    /// <param name="first">When the first one begins.</param>
    /// <param name="step">Length of one.</param>
    public static IReadOnlyList<float[]> Quiet(IReadOnlyList<float[]> columns, DateTimeOffset first, TimeSpan step, IReadOnlyList<FleetEvent> events)
    {
        var quiet = columns.ToArray();
        var effective = events.Where(e => e.Event.Rule.Mark != HistoryMark.Keep);
        foreach (var (known, span) in Occurrences(effective, first, first + (step * columns.Count)))
        {
            for (var k = Math.Max(0, (int)Math.Floor((span.From - first) / step)); k < quiet.Length && first + (step * k) < span.To; k++)
            {
                var share = span.ShareOf(first + (step * k), step);
                if (share > 0)
                {
                    var effect = known is { Event.IsBreak: false, Factor: { } factor } ? 1 + ((factor - 1) * share) : double.NaN;
                    quiet[k] = Divided(quiet[k], known.Segments, effect);
                }
            }
        }

        return quiet;
    }

    /// <summary>What is put on top of a forecast of [from, to).</summary>
    public static IReadOnlyList<AnnouncedEvent> Announced(IReadOnlyList<FleetEvent> events, DateTimeOffset from, DateTimeOffset to) =>
    [
        .. Occurrences(events.Where(e => e.Factor is not null), from, to)
            .Select(one => new AnnouncedEvent(one.Of.Event.Name, one.Span.From, one.Span.To, one.Of.Factor!.Value, one.Of.Segments)),
    ];

    /// <summary>The occurrences that touch [from, to). Those with the same time, scope and announced factor count once.</summary>
    public static IEnumerable<(FleetEvent Of, EventSpan Span)> Occurrences(
        IEnumerable<FleetEvent> events, DateTimeOffset from, DateTimeOffset to) =>
        events.SelectMany(known => known.Event.Occurrences(from, to).Select(span => (Of: known, Span: span)))
            .DistinctBy(one => (one.Span, one.Of.Event.Factor, one.Of.Event.Rule.Mark, string.Join(',', one.Of.Segments ?? [])));

    /// <summary>One series of the load that an event concerns: the sum over its segments; NaN where none of them was measured.</summary>
    public static float[] Total(IReadOnlyList<float[]> columns, IReadOnlyList<SegmentId>? segments)
    {
        var total = new float[columns.Count];
        for (var t = 0; t < total.Length; t++)
        {
            double sum = 0;
            var measured = false;
            var column = columns[t];
            for (var k = 0; k < (segments?.Count ?? column.Length); k++)
            {
                var s = segments is null ? k : segments[k].Value;
                if (s < column.Length && !float.IsNaN(column[s]))
                {
                    sum += column[s];
                    measured = true;
                }
            }

            total[t] = measured ? (float)sum : float.NaN;
        }

        return total;
    }

    private static float[] Divided(float[] column, IReadOnlyList<SegmentId>? segments, double factor)
    {
        var divided = (float[])column.Clone();
        for (var k = 0; k < (segments?.Count ?? divided.Length); k++)
        {
            var s = segments is null ? k : segments[k].Value;
            if (s < divided.Length)
            {
                divided[s] = (float)(divided[s] / factor);
            }
        }

        return divided;
    }
}
