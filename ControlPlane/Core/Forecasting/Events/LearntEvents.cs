using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Forecasting.Events;

/// <summary>
/// By which calendar the load of each segment was made quiet before it was learnt. Only events that were taken out of what is learnt may be put on top of a forecast, and by the same factor:
/// those that the profile still holds would count twice. Not safe for concurrent use.
/// </summary>
internal sealed class LearntEvents
{
    // One per segment; segments that were learnt by the same calendar share it, so that there are few different ones.
    private readonly IReadOnlyList<FleetEvent>[] calendars;

    /// <summary>All segments were learnt by one calendar.</summary>
    public LearntEvents(int segments, IReadOnlyList<FleetEvent> calendar) => Array.Fill(calendars = new IReadOnlyList<FleetEvent>[segments], calendar);

    private LearntEvents(IReadOnlyList<FleetEvent>[] calendars) => this.calendars = calendars;

    /// <summary>Number of segments.</summary>
    public int SegmentCount => calendars.Length;

    /// <summary>The events as they are taken out of what comes and put on top of the forecast: each for the segments that were learnt by it.</summary>
    public IReadOnlyList<FleetEvent> InForce()
    {
        var groups = Groups();
        return groups.Count == 1 ? groups[0].Calendar : [.. groups.SelectMany(g => g.Calendar.Select(e => e with { Segments = Within(e.Segments, g.Segments) })).Where(e => e.Segments!.Count > 0)];
    }

    /// <summary>
    /// Gives every segment the calendar as it is now where that changes nothing of what was learnt: events to come, small corrections of a factor (of which the old one stays in force, as it
    /// was taken out). The others keep theirs until they are <see cref="Replace">learnt anew</see>.
    /// </summary>
    /// <param name="from">Beginning of what was learnt.</param>
    /// <param name="end">Its end.</param>
    /// <returns>The others, ascending.</returns>
    public IReadOnlyList<int> Follow(IReadOnlyList<FleetEvent> calendar, DateTimeOffset from, DateTimeOffset end)
    {
        var stale = new List<int>();
        var followed = new List<IReadOnlyList<FleetEvent>> { calendar };
        foreach (var (learnt, segments) in Groups())
        {
            var change = CalendarChange.Of(learnt, calendar, from, end, calendars.Length);
            var same = followed.Find(f => f.Select(e => e.Factor).SequenceEqual(change.Carried.Select(e => e.Factor)));
            if (same is null)
            {
                followed.Add(same = change.Carried);
            }

            foreach (var segment in segments)
            {
                if (change.Touched[segment])
                {
                    stale.Add(segment);
                }
                else
                {
                    calendars[segment] = same;
                }
            }
        }

        stale.Sort();
        return stale;
    }

    /// <summary>Some segments were learnt anew by a calendar.</summary>
    public void Replace(IReadOnlyList<int> segments, IReadOnlyList<FleetEvent> calendar)
    {
        foreach (var segment in segments)
        {
            calendars[segment] = calendar;
        }
    }

    /// <summary>Writes everything for <see cref="Read"/>. The form is persisted.</summary>
    public void Write(BinaryWriter writer)
    {
        var groups = Groups();
        writer.Write(calendars.Length);
        writer.Write(groups.Count);
        foreach (var (calendar, segments) in groups)
        {
            WriteSegments(writer, segments);
            writer.Write(calendar.Count);
            foreach (var known in calendar)
            {
                writer.Write(known.Id);
                writer.Write(known.Event.Name);
                writer.Write(known.Event.Rule.ToString());
                writer.Write(known.Event.Length.Ticks);
                writer.Write(known.Event.Zone.Id);
                writer.Write(known.Event.Since.UtcTicks);
                writer.Write(known.Event.Factor ?? double.NaN);
                writer.Write(known.Factor ?? double.NaN);
                writer.Write(known.Segments is not null);
                WriteSegments(writer, [.. known.Segments?.Select(s => (int)s.Value) ?? []]);
            }
        }
    }

    /// <summary>Reads what <see cref="Write"/> wrote.</summary>
    /// <exception cref="InvalidDataException">It names what there is no more, or cannot be.</exception>
    public static LearntEvents Read(BinaryReader reader)
    {
        var calendars = new IReadOnlyList<FleetEvent>[Count(reader, Slot.Count)];
        for (var groups = Count(reader, calendars.Length); groups > 0; groups--)
        {
            var segments = ReadSegments(reader);
            var calendar = new FleetEvent[Count(reader, ushort.MaxValue)];
            for (var e = 0; e < calendar.Length; e++)
            {
                calendar[e] = ReadEvent(reader);
            }

            foreach (var segment in segments.Where(s => s.Value < calendars.Length))
            {
                calendars[segment.Value] = calendar;
            }
        }

        return Array.Exists(calendars, c => c is null) ? throw new InvalidDataException("The calendar of some segments is missing.") : new LearntEvents(calendars);
    }

    private static FleetEvent ReadEvent(BinaryReader reader)
    {
        var (id, name, words, length, zoneName) = (reader.ReadInt64(), reader.ReadString(), reader.ReadString(), new TimeSpan(reader.ReadInt64()), reader.ReadString());
        if (!EventRule.TryParse(words, out var rule) || !TimeZones.TryFind(zoneName, out var zone))
        {
            throw new InvalidDataException($"The event \"{name}\" has an invalid rule \"{words}\" or an unknown time zone {zoneName}.");
        }

        var since = new DateTimeOffset(reader.ReadInt64(), TimeSpan.Zero);
        double announced = reader.ReadDouble(), factor = reader.ReadDouble();
        var some = reader.ReadBoolean();
        var segments = ReadSegments(reader);
        return new FleetEvent(new CalendarEvent(name, rule, length, zone, Known(announced)) { Since = since }, some ? segments : null, Known(factor)) { Id = id };
    }

    private static double? Known(double factor) => double.IsNaN(factor) ? null : factor;

    private static void WriteSegments(BinaryWriter writer, IReadOnlyList<int> segments)
    {
        writer.Write(segments.Count);
        foreach (var segment in segments)
        {
            writer.Write((ushort)segment);
        }
    }

    private static SegmentId[] ReadSegments(BinaryReader reader)
    {
        var segments = new SegmentId[Count(reader, Slot.Count)];
        for (var s = 0; s < segments.Length; s++)
        {
            segments[s] = new SegmentId(reader.ReadUInt16());
        }

        return segments;
    }

    private static int Count(BinaryReader reader, int most) =>
        reader.ReadInt32() is var count && count >= 0 && count <= most ? count : throw new InvalidDataException($"A stored count of {count} is outside 0..{most}.");

    private static SegmentId[] Within(IReadOnlyList<SegmentId>? concerned, IReadOnlyList<int> segments)
    {
        var only = concerned?.Select(s => (int)s.Value).ToHashSet();
        return [.. segments.Where(s => only is null || only.Contains(s)).Select(s => new SegmentId((ushort)s))];
    }

    private List<(IReadOnlyList<FleetEvent> Calendar, IReadOnlyList<int> Segments)> Groups() =>
        [.. Enumerable.Range(0, calendars.Length).GroupBy(s => calendars[s], ReferenceEqualityComparer.Instance).Select(g => ((IReadOnlyList<FleetEvent>)g.Key!, (IReadOnlyList<int>)[.. g]))];
}
