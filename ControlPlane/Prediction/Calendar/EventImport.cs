using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Prediction.Calendar;

/// <summary>The events of an uploaded file, ready for <see cref="IEventDesk.AddAllAsync"/>.</summary>
internal sealed record EventImport(IReadOnlyList<(long Line, EventInput Input)> Events, IReadOnlyList<string> Warnings)
{
    /// <summary>How far ahead recurrences are expanded that no rule expresses.</summary>
    public const int ExpandedDays = 90;

    private const int MaxScope = 1000;
    private const int LearntDays = 28;

    /// <summary>Validates the defaults that a caller gives. Returns the field at fault and the error, or null.</summary>
    public static (string Field, string Error)? Problem(string zone, double? factor) =>
        !TimeZones.TryFind(zone, out _) ? ("zone", $"\"{zone}\" {TimeZones.NotFound}")
        : factor is not (null or (>= 1 / CalendarEvent.MaxFactor and <= CalendarEvent.MaxFactor))
            ? ("factor", $"{factor} is outside {1 / CalendarEvent.MaxFactor}..{CalendarEvent.MaxFactor}.") : null;

    /// <summary>Copies an upload into memory, since it can only be read asynchronously. Stops just past the limit.</summary>
    public static async Task<byte[]> ReceiveAsync(Stream content, CancellationToken cancellation)
    {
        var all = new MemoryStream();
        var buffer = new byte[1 << 16];
        for (int read; all.Length <= EventFile.MaxBytes && (read = await content.ReadAsync(buffer, cancellation)) > 0;)
        {
            all.Write(buffer, 0, read);
        }

        return all.ToArray();
    }

    /// <param name="zone">With the factor, valid by <see cref="Problem"/>.</param>
    /// <param name="now">Model time. Occurrences of an iCalendar file that are over are left out, except recent breaks.</param>
    /// <exception cref="InputException">The file cannot be read, or has no event to come.</exception>
    public static EventImport Read(
        byte[] content, string zone, double? factor, IReadOnlyList<EventView> calendar, DateTimeOffset now, CancellationToken cancellation)
    {
        var warnings = new InputWarnings();
        var defaults = new EventDefaults(TimeZones.TryFind(zone, out var known) ? known : TimeZoneInfo.Utc, factor);
        var file = new EventFile(new MemoryStream(content), defaults, warnings, cancellation);
        var until = now.AddDays(ExpandedDays);
        var events = new List<(long, EventInput)>();
        var wanted = file.Between(now, until).Union(file.Between(now.AddDays(-LearntDays), now).Where(one => one.Event.IsBreak));
        foreach (var (line, target, entry, isExpanded) in wanted.SelectMany(one => WithoutEarlyStart(one, now, until)))
        {
            if (target.Length > MaxScope || target.Any(char.IsControl))
            {
                throw new InputException(line, $"the scope must be one line of at most {MaxScope} characters");
            }

            if (events.Count == EventFile.MaxEvents)
            {
                throw new InputException(line, $"there are more than {EventFile.MaxEvents} events, the limit");
            }

            if (isExpanded)
            {
                warnings.Add(line, $"recurrences were added as single events up to {until:yyyy-MM-dd}; import the file again before then");
            }

            if (entry is { Factor: null, IsMark: false, Rule.Repeat: EventRepeat.Once })
            {
                warnings.Add(line, EventFile.NoFactor);
            }

            var name = RawText.Excerpt(entry.Name, EventCheck.MaxName - "...".Length);
            var scope = target is "" or "*" ? EventScope.All.Text : target;
            events.Add((line, new EventInput(name, entry.Rule.ToString(), entry.Length.TotalMinutes, entry.Zone.Id, scope, entry.Factor)));
        }

        EventOverlaps.Warn(events, calendar, new EventSpan(now, until), warnings);
        return events.Count > 0 ? new EventImport(events, warnings.ToList())
            : throw new InputException(0, $"the file has no future event. {string.Join(' ', warnings.ToList())}".TrimEnd(' ', '.'));
    }

    // The calendar's rules have no first day, so a rule that starts later would apply too early.
    private static IEnumerable<FileEvent> WithoutEarlyStart(FileEvent found, DateTimeOffset now, DateTimeOffset until)
    {
        var entry = found.Event;
        if (entry.Since <= now || !entry.Rule.Beginnings(now, entry.Since < until ? entry.Since : until, entry.Zone).Any())
        {
            return [found];
        }

        return entry.Occurrences(now, until).Select(span => DateOnly.FromDateTime(TimeZoneInfo.ConvertTime(span.From, entry.Zone).DateTime))
            .Select(day => entry with { Rule = entry.Rule with { Repeat = EventRepeat.Once, Date = day } })
            .Select(single => found with { Event = single, IsExpanded = true });
    }
}
