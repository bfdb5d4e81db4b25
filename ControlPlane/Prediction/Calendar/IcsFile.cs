using System.Text;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Prediction.Calendar;

/// <summary>Cuts an iCalendar file into its events. Ical.Net parses each alone, so that an error can name its line.</summary>
internal static class IcsFile
{
    /// <summary>Limit of the sum of all COUNTs. A counted recurrence has to be walked from its start.</summary>
    private const int MaxCounted = 20_000;

    public static List<IcsEvent> Read(InputLines lines, EventDefaults defaults, InputWarnings warnings)
    {
        var events = new List<IcsEvent>();
        var properties = new List<(long Line, StringBuilder Text)>();
        var (start, nested, counted) = (0L, 0, 0L);
        while (lines.Read() is { } line)
        {
            bool Is(string prefix) => line.Text.StartsWith(prefix, StringComparison.OrdinalIgnoreCase);

            if (line.IsTooLong)
            {
                throw new InputException(line.Number, InputLines.TooLong);
            }

            if (start == 0)
            {
                start = Is("BEGIN:VEVENT") ? line.Number : 0;
            }
            else if (Is("BEGIN:") || nested > 0)
            {
                // Alarms.
                nested += Is("BEGIN:") ? 1 : Is("END:") ? -1 : 0;
            }
            else if (Is("END:VEVENT"))
            {
                var text = string.Concat(properties.Select(p => $"\r\n{RawText.RequireUtf8(p.Text.ToString(), p.Line).Trim()}"));
                events.Add(new IcsEvent(start, text, defaults, warnings));
                counted += events[^1].Count;
                if (events.Count > EventFile.MaxEvents || counted > MaxCounted)
                {
                    throw new InputException(start, counted > MaxCounted
                        ? $"the file's COUNTs add up to more than {MaxCounted}, the limit; use UNTIL"
                        : $"there are more than {EventFile.MaxEvents} events, the limit");
                }

                (start, properties) = (0, []);
            }
            else if (line.Text is [' ' or '\t', ..] && !line.IsBlank && properties.Count > 0)
            {
                // Unfolded here, because a fold may split a character's bytes.
                properties[^1].Text.Append(line.Text.AsSpan(1));
            }
            else if (!line.IsBlank)
            {
                properties.Add((line.Number, new StringBuilder(line.Text)));
            }
        }

        return start == 0 ? events : throw new InputException(start, "the event has no END:VEVENT; the file may be cut off");
    }
}
