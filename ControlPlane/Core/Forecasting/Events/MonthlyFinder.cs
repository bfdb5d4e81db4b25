namespace ShardConsole.ControlPlane.Core.Forecasting.Events;

/// <summary>Finds what has begun to recur every month, in hours: they are kept for long enough. A day is looked at when it is over, beside the same date of the two months before.</summary>
internal static class MonthlyFinder
{
    /// <summary>Days that are looked at: two months back, and the day in question.</summary>
    public const int Days = 63;

    private const int HoursPerDay = 24;

    /// <summary>Proposals for the last day.</summary>
    /// <param name="hours">Load per hour by the operator's clock, oldest first, up to the end of a day; NaN is a gap.</param>
    /// <param name="last">The date of that day.</param>
    public static List<EventProposal> Find(ReadOnlySpan<float> hours, DateOnly last)
    {
        var (before, twoBefore) = (Earlier(last, 1), Earlier(last, 2));
        if (before is null || twoBefore is null)
        {
            return [];
        }

        var found = RecurringRiseFinder.Find(hours, HoursPerDay, [0, before.Value, twoBefore.Value]);
        var (length, day) = (hours.Length, IsLast(last) ? EventRule.LastDay : last.Day);
        return
        [
            .. found.Select(rise => new EventProposal(
                new EventRule(EventRepeat.Monthly, last, last.DayOfWeek, day, new TimeOnly(rise.From - length + HoursPerDay, 0)),
                TimeSpan.FromHours(rise.Steps), rise.Factor, RecurringRiseFinder.Occurrences, RecurringRiseFinder.Occurrences)),
        ];
    }

    // How many days ago the same date of an earlier month was; null where that month does not have it.
    private static int? Earlier(DateOnly date, int months)
    {
        var same = IsLast(date) ? date.AddDays(1).AddMonths(-months).AddDays(-1) : date.AddMonths(-months);
        return IsLast(date) || same.Day == date.Day ? date.DayNumber - same.DayNumber : null;
    }

    private static bool IsLast(DateOnly date) => date.AddDays(1).Day == 1;
}
