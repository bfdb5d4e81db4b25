using ShardConsole.ControlPlane.Core.Forecasting.Events;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>Steps by their <see cref="LocalBuckets">local numbers</see>.</summary>
/// <param name="To">Exclusive.</param>
internal readonly record struct StepRange(long From, long To)
{
    /// <summary>The steps that the calendar declares part of the pattern.</summary>
    public static IReadOnlyList<StepRange> KeptBy(IEnumerable<CalendarEvent> events, LocalBuckets buckets) =>
    [
        .. from entry in events
           where entry.Rule.Mark == HistoryMark.Keep && entry.Rule.Date.Year is > 1 and < 9999
           let day = new DateTimeOffset(entry.Rule.Date, TimeOnly.MinValue, TimeSpan.Zero)
           from span in entry.Occurrences(day.AddDays(-1), day.AddDays(2))
           select new StepRange(buckets.NextAt(span.From), buckets.NextAt(span.To)),
    ];
}
