namespace ShardConsole.ControlPlane.Core.Forecasting.Events;

/// <summary>Finds recurring spikes in a series: by the rules that single spikes follow, and by what has come at the same time on the last three days, or on the same weekday of the last three weeks.</summary>
internal static class ProposalFinder
{
    /// <summary>How far apart two rules begin that are the same, minutes.</summary>
    private const double SameMinutes = 30;

    /// <summary>Times the length of what single spikes show from which on their days together know better how long it lasts.</summary>
    private const double MuchLonger = 1.5;

    /// <summary>Proposals, those with the most occurrences first.</summary>
    /// <param name="values">Oldest first, up to now; NaN is a gap.</param>
    /// <param name="day">Steps in a day.</param>
    /// <param name="first">When the first value's step begins.</param>
    /// <param name="zone">The operator's zone.</param>
    public static List<EventProposal> Find(float[] values, int day, DateTimeOffset first, TimeSpan step, TimeZoneInfo zone)
    {
        var proposals = RecurrenceFinder.Find(SpikeFinder.Find(values, day), values, first, step, zone);
        var single = proposals.Count;
        var rises = new[] { (Repeat: EventRepeat.Daily, Apart: 1), (Repeat: EventRepeat.Weekly, Apart: 7) }
            .SelectMany(kind => RecurringRiseFinder.Find(values, day, [0, kind.Apart, 2 * kind.Apart]).Select(rise => (kind.Repeat, Rise: rise)))
            .OrderByDescending(found => found.Rise.Strength);
        foreach (var (repeat, rise) in rises)
        {
            var local = TimeZoneInfo.ConvertTime(first + (step * rise.From), zone);
            var rule = new EventRule(repeat, DateOnly.FromDateTime(local.DateTime), local.DayOfWeek, local.Day, new TimeOnly(local.Hour, local.Minute));
            var (length, known) = (step * rise.Steps, proposals.FindIndex(p => Covers(p.Rule, rule)));
            if (known >= 0 && known < single && proposals[known].Rule.Repeat == repeat && length > MuchLonger * proposals[known].Length)
            {
                // Only the top of it stood out by itself.
                proposals[known] = proposals[known] with { Rule = rule, Length = length, Factor = rise.Factor };
            }
            else if (known < 0)
            {
                proposals.Add(new EventProposal(rule, length, rise.Factor, RecurringRiseFinder.Occurrences, RecurringRiseFinder.Occurrences));
            }
        }

        return proposals;
    }

    // Of a daily rule the weekday is that of its last occurrence: a weekly event of that day, if it is the clearer one, may be all there is.
    private static bool Covers(EventRule known, EventRule rule) =>
        Apart(known.Time, rule.Time) <= SameMinutes && (known.Repeat == EventRepeat.Daily || (known.Repeat == EventRepeat.Weekly && known.Weekday == rule.Weekday));

    // Minutes, the shorter way round the clock.
    private static double Apart(TimeOnly a, TimeOnly b)
    {
        var minutes = Math.Abs((a.ToTimeSpan() - b.ToTimeSpan()).TotalMinutes);
        return Math.Min(minutes, TimeSpan.FromDays(1).TotalMinutes - minutes);
    }
}
