namespace ShardConsole.ControlPlane.Core.Forecasting.Events;

/// <summary>What a change of the calendar means for load that was learnt by the old one.</summary>
/// <param name="Touched">Per segment: the new calendar takes clearly other load out of its history.</param>
/// <param name="Carried">The new calendar for the segments that are not touched: with the factors that were taken out of their history.</param>
internal sealed record CalendarChange(bool[] Touched, IReadOnlyList<FleetEvent> Carried)
{
    /// <summary>Compares two calendars over [from, end), by the events' ids.</summary>
    /// <param name="segments">Number of segments.</param>
    public static CalendarChange Of(IReadOnlyList<FleetEvent> learnt, IReadOnlyList<FleetEvent> calendar, DateTimeOffset from, DateTimeOffset end, int segments)
    {
        var touched = new bool[segments];
        var before = learnt.ToDictionary(e => e.Id);
        var carried = new List<FleetEvent>(calendar.Count);
        foreach (var now in calendar)
        {
            var was = before.GetValueOrDefault(now.Id);
            before.Remove(now.Id);
            if (was is not null && IsSame(was, now))
            {
                carried.Add(now);
                continue;
            }

            var differs = Differs(was, now, from, end);
            Touch(touched, was, now, differs, from, end);
            carried.Add(!differs && !now.Event.IsBreak && was?.Factor is { } factor && now.Factor is not null
                && now.Event.Occurrences(from, end).Any() ? now with { Factor = factor } : now);
        }

        // What came once does not come again: the profile is the better one without it.
        foreach (var gone in before.Values.Where(e => e.Event.Rule.Repeat != EventRepeat.Once || e.Event.IsBreak))
        {
            Touch(touched, gone, null, Differs(gone, null, from, end), from, end);
        }

        return new CalendarChange(touched, carried);
    }

    private static void Touch(bool[] touched, FleetEvent? was, FleetEvent? now, bool differs, DateTimeOffset from, DateTimeOffset end)
    {
        var (left, joined) = (was is not null && Differs(was, null, from, end), now is not null && Differs(null, now, from, end));
        if (!differs && !left && !joined)
        {
            return;
        }

        var (inWas, inNow) = (Concerned(was, touched.Length), Concerned(now, touched.Length));
        for (var s = 0; s < touched.Length; s++)
        {
            touched[s] |= inWas[s] && inNow[s] ? differs : (inWas[s] && left) || (inNow[s] && joined);
        }
    }

    // Whether clearly other load is taken out of the history of a segment that both concern; null: no event.
    private static bool Differs(FleetEvent? was, FleetEvent? now, DateTimeOffset from, DateTimeOffset end)
    {
        EventSpan[] before = [.. was?.Event.Occurrences(from, end) ?? []], after = [.. now?.Event.Occurrences(from, end) ?? []];
        var (wasBreak, isBreak) = (was?.Event.IsBreak == true && before.Length > 0, now?.Event.IsBreak == true && after.Length > 0);
        if (wasBreak || isBreak)
        {
            return wasBreak != isBreak || !before.SequenceEqual(after);
        }

        if (!before.SequenceEqual(after))
        {
            return (before.Length > 0 && FactorLearning.IsClear(was!.Factor ?? 1)) || (after.Length > 0 && FactorLearning.IsClear(now!.Factor ?? 1));
        }

        // While nothing was known of it, it was a gap: of one that comes again, its load is learnt after all.
        return before.Length > 0 && now!.Factor is { } factor && (was!.Factor is { } old ? FactorLearning.IsClear(factor / old) : now.Event.Rule.Repeat != EventRepeat.Once);
    }

    private static bool IsSame(FleetEvent was, FleetEvent now) =>
        was.Event == now.Event && was.Factor == now.Factor && (was.Segments is null ? now.Segments is null : now.Segments is not null && was.Segments.SequenceEqual(now.Segments));

    private static bool[] Concerned(FleetEvent? known, int segments)
    {
        var concerned = new bool[segments];
        if (known is { Segments: null })
        {
            Array.Fill(concerned, true);
        }

        foreach (var segment in known?.Segments ?? [])
        {
            if (segment.Value < segments)
            {
                concerned[segment.Value] = true;
            }
        }

        return concerned;
    }
}
