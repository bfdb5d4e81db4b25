using System.Text.RegularExpressions;
using Ical.Net;
using Ical.Net.DataTypes;
using Ical.Net.Evaluation;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Platform.Tables;
using TimeZoneConverter;
using VEvent = Ical.Net.CalendarComponents.CalendarEvent;

namespace ShardConsole.ControlPlane.Prediction.Calendar;

/// <summary>
/// One VEVENT. A recurrence that an <see cref="EventRule"/> expresses stays a rule, so that its factor can be learnt. Any other is expanded
/// into single events. Factor and target come from X-SHARDCONSOLE-FACTOR, -SERIES and -SCOPE, or from lines such as "factor: 3" in the
/// description, which is all that calendar programs let people edit.
/// </summary>
internal sealed partial class IcsEvent
{
    /// <summary>Limit of BYHOUR times BYMINUTE.</summary>
    private const int MaxTimesPerDay = 96;

    private static readonly EvaluationOptions Bounded = new() { MaxUnmatchedIncrementsLimit = 1000 };

    private readonly long line;
    private readonly VEvent source;
    private readonly string target;

    // Its first occurrence; null if it is cancelled or skipped.
    private readonly CalendarEvent? first;

    /// <param name="properties">The unfolded lines between BEGIN and END, each after a line break.</param>
    public IcsEvent(long line, string properties, EventDefaults defaults, InputWarnings warnings)
    {
        this.line = line;
        source = Guarded(() =>
            Ical.Net.Calendar.Load($"BEGIN:VCALENDAR\r\nBEGIN:VEVENT{properties}\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n")!.Events.Single());
        target = Setting("series") ?? Setting("scope") ?? "";
        var start = source.Start ?? throw new InputException(line, "the event has no DTSTART");
        var zone = ZoneOf(start, defaults.Zone);
        var length = Guarded(() => source.Duration?.ToTimeSpanUnspecified()
            ?? (source.End is { } end ? Instant(end, ZoneOf(end, zone)) - Instant(start, zone) : TimeSpan.FromDays(start.HasTime ? 0 : 1)));
        Replaces = source.RecurrenceIdentifier?.StartTime is { } replaced ? Guarded(() => Instant(replaced, ZoneOf(replaced, zone))) : null;
        if (source.RecurrenceRule is { } rule
            && (rule.Frequency is FrequencyType.Secondly or FrequencyType.Minutely || rule.BySecond.Count > 1
            || Math.Max(1, rule.ByHour.Count) * Math.Max(1, rule.ByMinute.Count) > MaxTimesPerDay))
        {
            throw new InputException(line, $"the event recurs by the second or minute, or more than {MaxTimesPerDay} times a day");
        }

        if (string.Equals(source.Status, "CANCELLED", StringComparison.OrdinalIgnoreCase))
        {
            return;
        }

        var name = string.IsNullOrWhiteSpace(source.Summary) ? "Untitled event" : source.Summary.Trim();

        // An all-day event is an hour longer when clocks go back.
        length = !start.HasTime && length.Hours == 1 && (length.Days == 2 || length > CalendarEvent.MaxBreak)
            ? TimeSpan.FromDays(length.Days) : length;

        // A break in every week or month would leave little to learn from.
        var longest = source.RecurrenceRule is null or { Frequency: FrequencyType.Yearly }
            ? CalendarEvent.MaxBreak : CalendarEvent.MaxLength;
        if (length <= TimeSpan.Zero || length > longest)
        {
            warnings.Add(line, $"skipped '{RawText.Excerpt(name)}': it must last more than 0 minutes and at most {longest.Days} days");
            return;
        }

        first = new CalendarEvent(name, Once(start), length, zone, EventTable.FactorOf(Setting("factor") ?? "", line, defaults));
    }

    public string Uid => source.Uid ?? "";

    /// <summary>The occurrence of the recurring event with the same UID that this one moves or cancels.</summary>
    public DateTimeOffset? Replaces { get; }

    /// <summary>The recurrence's COUNT; 0 without one.</summary>
    public int Count => Math.Max(0, source.RecurrenceRule?.Count ?? 0);

    /// <summary>About how many hours or days expanding its recurrence up to a time has to walk through.</summary>
    public double StepsUntil(DateTimeOffset to)
    {
        if (first is null || source.RecurrenceRule is not { Count: null } rule)
        {
            return 0;
        }

        var end = rule.Until is { } until && until.Value < to.UtcDateTime ? until.Value : to.UtcDateTime;
        return Math.Max(0, (end - source.Start!.Value).TotalHours / (rule.Frequency == FrequencyType.Hourly ? 1 : 24));
    }

    /// <param name="replaced">Occurrences that other events move or cancel.</param>
    public List<FileEvent> Between(DateTimeOffset from, DateTimeOffset to, HashSet<DateTimeOffset> replaced) =>
        first is null ? []
        : Guarded<List<FileEvent>>(() => replaced.Count == 0 && AsRule() is { } rule && first.Length <= CalendarEvent.MaxLengthOf(rule)
            ? [new FileEvent(line, target, first with { Rule = rule, Since = Instant(source.Start!, first.Zone) })]
            : [.. Expand(first, from, to, replaced).Take(EventFile.MaxEvents + 1)]);

    private static EventRule Once(CalDateTime at) =>
        new(EventRepeat.Once, at.Date, at.Date.DayOfWeek, 1, new TimeOnly(at.Value.Hour, at.Value.Minute));

    private static DateTimeOffset Instant(CalDateTime at, TimeZoneInfo zone) =>
        new(at.Value.Ticks, zone.GetUtcOffset(new DateTime(at.Value.Ticks)));

    private IEnumerable<FileEvent> Expand(CalendarEvent pattern, DateTimeOffset from, DateTimeOffset to, HashSet<DateTimeOffset> replaced)
    {
        var recurs = source.RecurrenceRule is not null;

        // A day's margin covers any zone's offset.
        var earliest = new CalDateTime((from - pattern.Length).UtcDateTime.AddDays(-1), "UTC");
        foreach (var start in source.GetOccurrences(earliest, Bounded).Select(occurrence => occurrence.Period.StartTime))
        {
            var zone = ZoneOf(start, pattern.Zone);
            var at = Instant(start, zone);

            // Only a recurrence needs an end. A single event is kept however far ahead it is.
            if (recurs && at >= to)
            {
                yield break;
            }

            if (at + pattern.Length > from && !replaced.Contains(at))
            {
                yield return new FileEvent(line, target, pattern with { Rule = Once(start), Zone = zone }, recurs);
            }
        }
    }

    private EventRule? AsRule()
    {
        if (source.RecurrenceRule is not { Interval: 1, Count: null, Until: null } rule
            || source.ExceptionDates.GetAllDates().Any() || source.RecurrenceDates.GetAllDates().Any()
            || rule.ByHour.Count + rule.ByMinute.Count + rule.ByMonth.Count + rule.ByWeekNo.Count + rule.ByYearDay.Count
                + rule.BySetPosition.Count > 0)
        {
            return null;
        }

        var once = first!.Rule;
        return (rule.Frequency, rule.ByDay, rule.ByMonthDay) switch
        {
            (FrequencyType.Daily, [], []) => once with { Repeat = EventRepeat.Daily },
            (FrequencyType.Weekly, [], []) => once with { Repeat = EventRepeat.Weekly },
            (FrequencyType.Weekly, [var day], []) => once with { Repeat = EventRepeat.Weekly, Weekday = day.DayOfWeek },
            (FrequencyType.Monthly, [], []) => once with { Repeat = EventRepeat.Monthly, MonthDay = once.Date.Day },
            (FrequencyType.Monthly, [], [-1]) => once with { Repeat = EventRepeat.Monthly, MonthDay = EventRule.LastDay },
            (FrequencyType.Monthly, [], [> 0 and <= 31 and var day]) => once with { Repeat = EventRepeat.Monthly, MonthDay = day },
            _ => null,
        };
    }

    // Outlook writes Windows' names of zones, and Thunderbird puts a path in front of IANA's.
    private TimeZoneInfo ZoneOf(CalDateTime at, TimeZoneInfo otherwise)
    {
        if (at.TzId is not { Length: > 0 } name)
        {
            return otherwise;
        }

        var id = TZConvert.TryWindowsToIana(name, out var iana) && name != "UTC" ? iana : name;
        return TimeZones.TryFind(id, out var zone) || TimeZones.TryFind(string.Join('/', id.Split('/').TakeLast(2)), out zone) ? zone
            : throw new InputException(line, $"the zone '{RawText.Excerpt(name)}' {TimeZones.NotFound.TrimEnd('.')}");
    }

    private string? Setting(string name) =>
        source.Properties.FirstOrDefault(p => p.Name.Equals($"X-SHARDCONSOLE-{name}", StringComparison.OrdinalIgnoreCase))
            ?.Value?.ToString()?.Trim()
        ?? SettingLine().Matches(source.Description ?? "")
            .FirstOrDefault(match => match.Groups["name"].Value.Equals(name, StringComparison.OrdinalIgnoreCase))
                ?.Groups["value"].Value.Trim();

    // Ical.Net reports bad input with exceptions of many types, Exception itself among them.
    private T Guarded<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is not (InputException or OutOfMemoryException))
        {
            throw new InputException(line, e is EvaluationLimitExceededException
                ? "the event's recurrence rule matches no date, or too few"
                : $"the event is not valid iCalendar: {RawText.Excerpt(e.GetBaseException().Message.TrimEnd('.'), 200)}");
        }
    }

    [GeneratedRegex(
        @"(^|>)[ \t]*(?<name>factor|series|scope)[ \t]*[:=](?<value>[^<\r\n]*)", RegexOptions.IgnoreCase | RegexOptions.Multiline)]
    private static partial Regex SettingLine();
}
