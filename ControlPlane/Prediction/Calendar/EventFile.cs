using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Prediction.Calendar;

/// <summary>An event of a file.</summary>
/// <param name="Target">A pattern of series, or a scope in the cluster. Empty: everything.</param>
/// <param name="IsExpanded">It is one occurrence of a recurrence that no <see cref="EventRule"/> expresses.</param>
internal sealed record FileEvent(long Line, string Target, CalendarEvent Event, bool IsExpanded = false);

/// <summary>What applies to events whose file does not say.</summary>
/// <param name="Factor">Null: learn it.</param>
internal sealed record EventDefaults(TimeZoneInfo Zone, double? Factor = null);

/// <summary>The events of a table or of an iCalendar file. Every failure is an <see cref="InputException"/>.</summary>
internal sealed class EventFile
{
    /// <summary>Limit of the unpacked size.</summary>
    public const int MaxBytes = 16 << 20;

    /// <summary>Limit of the file's events, and of their occurrences where they are expanded.</summary>
    public const int MaxEvents = 10_000;

    /// <summary>The warning for a single event without a factor.</summary>
    public const string NoFactor =
        "the event has no factor and no earlier occurrence to learn one from, so it does not change the forecast";

    /// <summary>Limit of the sum of <see cref="IcsEvent.StepsUntil"/>.</summary>
    private const int MaxSteps = 2_000_000;

    private readonly Func<DateTimeOffset, DateTimeOffset, IEnumerable<FileEvent>> between;

    /// <param name="source">Read to its end and disposed.</param>
    public EventFile(Stream source, EventDefaults defaults, InputWarnings warnings, CancellationToken cancellation = default)
    {
        using var file = new InputFile(source, MaxBytes, cancellation);
        var lines = new InputLines(file);
        if (lines.Ahead().FirstOrDefault().Text?.TrimStart().StartsWith("BEGIN:V", StringComparison.OrdinalIgnoreCase) == true)
        {
            var events = IcsFile.Read(lines, defaults, warnings);
            var moved = events.Where(e => e.Replaces is not null).ToLookup(e => e.Uid, e => e.Replaces!.Value);
            between = (from, to) => Expand(events, moved, from, to, cancellation);
        }
        else
        {
            var events = Limited(EventTable.Read(lines, defaults, warnings));
            between = (_, _) => events;
        }
    }

    /// <summary>The events that matter from one time to another. A table gives all of its events.</summary>
    public IReadOnlyList<FileEvent> Between(DateTimeOffset from, DateTimeOffset to) => Limited(between(from, to));

    private static IEnumerable<FileEvent> Expand(
        List<IcsEvent> events, ILookup<string, DateTimeOffset> moved, DateTimeOffset from, DateTimeOffset to,
        CancellationToken cancellation)
    {
        if (events.Sum(e => e.StepsUntil(to)) > MaxSteps)
        {
            throw new InputException(0, "the recurrences start too far in the past to be expanded; give them a later DTSTART");
        }

        return events.SelectMany(e =>
        {
            cancellation.ThrowIfCancellationRequested();
            return e.Between(from, to, e.Replaces is null ? [.. moved[e.Uid]] : []);
        });
    }

    private static List<FileEvent> Limited(IEnumerable<FileEvent> events)
    {
        var list = events.Take(MaxEvents + 1).ToList();
        return list.Count <= MaxEvents ? list
            : throw new InputException(list[^1].Line, $"there are more than {MaxEvents} events, the limit");
    }
}
