using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Platform.QueryLogs;

/// <summary>A log with one entry per line.</summary>
/// <param name="parse">Returns null for a line that is no entry and no error either.</param>
internal sealed class LineLog(InputLines lines, string description, Func<TextLine, LogEntry?> parse) : ILogFormat
{
    public string Description => description;

    public IEnumerable<LogEntry> Ahead() => lines.Ahead().Select(parse).OfType<LogEntry>();

    public LogEntry? Read()
    {
        while (lines.Read() is { } line)
        {
            if (!line.IsBlank && parse(line) is { } entry)
            {
                return entry;
            }
        }

        return null;
    }
}
