using System.Text.RegularExpressions;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Platform.QueryLogs;

/// <summary>A line of nginx's or Apache's access log, in the common or combined format. The key is the path without its query.</summary>
internal static partial class AccessLogLine
{
    public const string Description = "web server access log (key: the path)";

    public static bool Matches(string line) => Line().IsMatch(line);

    public static LogEntry? Parse(TextLine line)
    {
        var entry = new LogEntry(line.Number, line.Text);
        if (Line().Match(line.Text) is not { Success: true, Groups: var groups })
        {
            return entry with { Problem = line.IsTooLong ? InputLines.TooLong : "not a line of an access log" };
        }

        if (!groups["method"].Success)
        {
            return entry with { Problem = "not an HTTP request" };
        }

        var method = groups["method"].Value;
        return entry with
        {
            Time = groups["time"].Value,
            Client = groups["client"].Value,
            Operation = method,
            Keys = [new KeyAccess(RawText.Unescape(groups["path"].ValueSpan), Operations.IsWrite(method))],
        };
    }

    // Apache's vhost_combined starts with host:port. Some formats have further fields before the time or before the request.
    [GeneratedRegex(
        """
        ^\s*([^\s:]+:[0-9]+\x20(?=\S+\x20\S+\x20\S+\x20\[))?(?<client>[^\s"]+)\x20[^\["]*\[(?<time>[0-9][^\]]{9,40})\]\x20[^"]{0,200}"
        ((?<method>[A-Z]+)\x20(https?://[^/\s"]+)?(?<path>([^\s"?\\]|\\.)+))?
        """,
        RegexOptions.ExplicitCapture | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Line();
}
