namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

/// <summary>A weekly window on the wall clock of its zone. No edge may lie in an hour that a clock change skips or repeats.</summary>
/// <param name="Days">The days on which it opens; empty for every day.</param>
internal sealed record Window(string Name, bool IsFreeze, IReadOnlyList<DayOfWeek> Days, TimeOnly From, TimeOnly To, TimeZoneInfo Zone)
{
    public bool IsEnabled { get; init; } = true;

    /// <summary>The only day on which it opens; null if it recurs.</summary>
    public DateOnly? Day { get; init; }

    public bool IsOpen(DateTimeOffset at)
    {
        var local = TimeZoneInfo.ConvertTime(at, Zone).DateTime;
        return Openings(at, days: 0).Any(opening => opening.Start <= local && local < opening.End);
    }

    public bool OpensAt(DateTimeOffset at) =>
        Openings(at, days: 0).Any(opening => opening.Start == TimeZoneInfo.ConvertTime(at, Zone).DateTime);

    /// <summary>The times at which it opens or closes in the next eight days.</summary>
    public IEnumerable<DateTimeOffset> EdgesAfter(DateTimeOffset at) => Openings(at, days: 8)
        .SelectMany(opening => new[] { opening.Start, opening.End })
        .Select(local => new DateTimeOffset(local, Zone.GetUtcOffset(local)).ToUniversalTime()).Where(edge => edge > at);

    public override string ToString() => FormattableString.Invariant(
        $"{(IsFreeze ? "freeze" : "maintenance window")} {Name}, {From:HH:mm} to {To:HH:mm} {Zone.Id}, {DaysText()}");

    private string DaysText()
    {
        if (!IsEnabled)
        {
            return "disabled";
        }

        return Day is { } day ? $"only on {day:O}" : string.Join(' ', Days.Select(weekday => $"{weekday}").DefaultIfEmpty("daily"));
    }

    // In local time, from yesterday's on, since that one may last past midnight.
    private IEnumerable<(DateTime Start, DateTime End)> Openings(DateTimeOffset at, int days)
    {
        var today = DateOnly.FromDateTime(TimeZoneInfo.ConvertTime(at, Zone).DateTime);
        return Enumerable.Range(-1, days + 2).Select(today.AddDays)
            .Where(day => IsEnabled && (Day ?? day) == day && (Days.Count == 0 || Days.Contains(day.DayOfWeek)))
            .Select(day => (day.ToDateTime(From), day.AddDays(To > From ? 0 : 1).ToDateTime(To)));
    }
}
