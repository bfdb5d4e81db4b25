using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.ControlPlane.Administration.Settings.Core;

/// <summary>One occurrence of a window. <paramref name="End"/> is exclusive.</summary>
internal sealed record WindowSpan(WindowRule Rule, DateTimeOffset Start, DateTimeOffset End)
{
    /// <summary>Why the times of this freeze are unknown, so that it counts as open; null if they are known.</summary>
    public string? Unknown { get; init; }

    /// <summary>Whether freezes follow each other for as far as the calendar looks ahead.</summary>
    public bool IsEndless { get; init; }

    /// <summary>"until 2026-03-02 18:00:00Z", "without an end", or "while this host lacks …".</summary>
    public string Lasts => Unknown is not null ? $"while {Unknown}" : IsEndless ? "without an end" : $"until {End:u}";
}

/// <summary>
/// When windows are open. Starts and ends are read on the zone's wall clock: one that the change to summer time skips is moved to the first moment after the gap, one
/// that comes twice is taken at its first coming, so that a window is never lost and never opens twice a day. A freeze ends at the last: it forbids for all of its time.
/// A window whose zone this host lacks fails closed: a freeze is always open, and a maintenance window never.
/// </summary>
internal static class WindowCalendar
{
    /// <summary>How far ahead a next window is looked for, days.</summary>
    public const int HorizonDays = 400;

    /// <summary>The open window of a kind that ends last; null when none is open. Only enabled ones count.</summary>
    public static WindowSpan? Open(IReadOnlyList<WindowRule> rules, WindowKind kind, DateTimeOffset now) => rules
        .Where(r => r.Enabled && r.Kind == kind).Select(r => Open(r, now)).Where(s => s is not null).MaxBy(s => s!.End);

    /// <summary>The open freeze, extended by those that follow it without a gap; null if none is open.</summary>
    public static WindowSpan? Freeze(IReadOnlyList<WindowRule> rules, DateTimeOffset now)
    {
        if (Open(rules, WindowKind.Freeze, now) is not { } freeze)
        {
            return null;
        }

        var end = AfterFreeze(rules, now);
        return freeze with { End = end, IsEndless = end >= now.AddDays(HorizonDays) };
    }

    /// <summary>The occurrence of one rule that covers a moment; null outside.</summary>
    public static WindowSpan? Open(WindowRule rule, DateTimeOffset now)
    {
        var today = Today(rule, now);
        if (TimeZones.Missing(rule.TimeZone) is { } cause)
        {
            // Zones differ from UTC by less than a day, and an occurrence may end on the day after it began.
            var isInRange = !(today.AddDays(1) < rule.FirstDay || today.AddDays(-2) > rule.LastDay);
            return rule.Kind == WindowKind.Freeze && isInRange ? new WindowSpan(rule, now, now.AddDays(HorizonDays)) { Unknown = cause } : null;
        }

        for (var back = 1; back >= 0; back--)
        {
            if (On(rule, today.AddDays(-back)) is { } span && span.Start <= now && now < span.End)
            {
                return span;
            }
        }

        return null;
    }

    /// <summary>The next maintenance window that is open at or after a moment and not frozen all through; null where none comes within <see cref="HorizonDays"/>.</summary>
    /// <returns>The span with its first moment that is not before <paramref name="from"/> and not frozen.</returns>
    public static (WindowSpan Span, DateTimeOffset Start)? Next(IReadOnlyList<WindowRule> rules, DateTimeOffset from) => rules
        .Where(r => r.Enabled && r.Kind == WindowKind.Maintenance)
        .SelectMany(r => Unfrozen(rules, r, from).Take(1))
        .OrderBy(p => p.Start).Select(p => ((WindowSpan, DateTimeOffset)?)p).FirstOrDefault();

    /// <summary>The maintenance window for whose beginning a moment was chosen: its start, or the end of the freeze that covers that; null: it is no window's.</summary>
    public static WindowSpan? BegunAt(IReadOnlyList<WindowRule> rules, DateTimeOffset moment) => rules
        .Where(r => r.Enabled && r.Kind == WindowKind.Maintenance).Select(r => Open(r, moment)).OfType<WindowSpan>()
        .FirstOrDefault(s => s.Start == moment || AfterFreeze(rules, s.Start) == moment);

    /// <summary>The first moment at or after <paramref name="from"/> that no freeze covers.</summary>
    public static DateTimeOffset AfterFreeze(IReadOnlyList<WindowRule> rules, DateTimeOffset from)
    {
        var horizon = from.AddDays(HorizonDays);
        while (from < horizon && Open(rules, WindowKind.Freeze, from) is { } frozen)
        {
            from = frozen.End;
            if (frozen.Unknown is not null)
            {
                break;
            }
        }

        return from;
    }

    /// <summary>When freezes are open between two moments, ascending by their starts.</summary>
    public static IReadOnlyList<FrozenTime> Frozen(IReadOnlyList<WindowRule> rules, DateTimeOffset from, DateTimeOffset to) =>
    [
        .. rules.Where(r => r.Enabled && r.Kind == WindowKind.Freeze).SelectMany(r => Occurrences(r, from).TakeWhile(s => s.Start < to))
            .OrderBy(s => s.Start).Select(s => new FrozenTime(s.Start, s.End)),
    ];

    /// <summary>Occurrences that end after a moment, in order, for <see cref="HorizonDays"/>.</summary>
    public static IEnumerable<WindowSpan> Occurrences(WindowRule rule, DateTimeOffset from)
    {
        var today = Today(rule, from);
        return Zone(rule.TimeZone) is null ? [] : Enumerable.Range(-1, HorizonDays).Select(d => On(rule, today.AddDays(d))).OfType<WindowSpan>().Where(s => s.End > from);
    }

    /// <summary>Names the first enabled maintenance window whose zone this host lacks; null if there is none.</summary>
    public static string? WhyClosed(IReadOnlyList<WindowRule> rules) => rules
        .Where(r => r.Enabled && r.Kind == WindowKind.Maintenance)
        .Select(r => TimeZones.Missing(r.TimeZone) is { } cause ? $"the window {r.Name} stays closed while {cause}" : null).FirstOrDefault(why => why is not null);

    /// <summary>The zone of a name; null where there is none.</summary>
    public static TimeZoneInfo? Zone(string name) => TimeZones.TryFind(name, out var zone) ? zone : null;

    // A long freeze is walked once, not once for each occurrence that it covers.
    private static IEnumerable<(WindowSpan Span, DateTimeOffset Start)> Unfrozen(IReadOnlyList<WindowRule> rules, WindowRule rule, DateTimeOffset from)
    {
        var free = from;
        foreach (var span in Occurrences(rule, from))
        {
            free = span.End > free ? AfterFreeze(rules, span.Start > free ? span.Start : free) : free;
            if (free < span.End)
            {
                yield return (span, free);
            }
        }
    }

    private static DateOnly Today(WindowRule rule, DateTimeOffset now) =>
        DateOnly.FromDateTime(TimeZoneInfo.ConvertTime(now, Zone(rule.TimeZone) ?? TimeZoneInfo.Utc).DateTime);

    private static WindowSpan? On(WindowRule rule, DateOnly day)
    {
        if ((rule.Days.Count > 0 && !rule.Days.Contains(day.DayOfWeek)) || day < (rule.FirstDay ?? DateOnly.MinValue) || day > (rule.LastDay ?? DateOnly.MaxValue))
        {
            return null;
        }

        var zone = Zone(rule.TimeZone) ?? TimeZoneInfo.Utc;
        var (from, to) = (day.ToDateTime(rule.From), (rule.To > rule.From ? day : day.AddDays(1)).ToDateTime(rule.To));
        var (start, end) = (Moment(from, zone, last: false), Moment(to, zone, last: rule.Kind == WindowKind.Freeze));

        // The change to summer time may skip all of it: then it lasts as long as on other days.
        return new WindowSpan(rule, start, end > start ? end : start + (to - from));
    }

    private static DateTimeOffset Moment(DateTime wall, TimeZoneInfo zone, bool last)
    {
        while (zone.IsInvalidTime(wall))
        {
            wall = wall.AddMinutes(1);
        }

        var offset = !zone.IsAmbiguousTime(wall) ? zone.GetUtcOffset(wall) : last ? zone.GetAmbiguousTimeOffsets(wall).Min() : zone.GetAmbiguousTimeOffsets(wall).Max();
        return new DateTimeOffset(wall, offset).ToUniversalTime();
    }
}
