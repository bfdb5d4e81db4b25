using System.Text.RegularExpressions;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Platform.QueryLogs;

/// <summary>A line of redis-cli MONITOR: 1772438400.000000 [0 192.0.2.1:50000] "SET" "user:17" "a".</summary>
internal static partial class MonitorLine
{
    public const string Description = "Redis MONITOR output";

    public static bool Matches(string line) => Prefix().IsMatch(line);

    public static LogEntry? Parse(TextLine line)
    {
        var entry = new LogEntry(line.Number, line.Text);
        if (Prefix().Match(line.Text) is not { Success: true } prefix)
        {
            return line.Text.AsSpan().Trim() is "OK" or "+OK" ? null : entry with { Problem = "not a line of MONITOR" };
        }

        var words = new List<string>();
        var rest = line.Text.AsSpan(prefix.Length);
        while (rest is ['"', ..] && ClosingQuote(rest) is > 0 and var end)
        {
            words.Add(RawText.Unescape(rest[1..end]));
            rest = rest[(end + 1)..].TrimStart();
        }

        // Large values make long lines. They are of no use here, so a cut line is enough if its only key comes first.
        if (line.IsTooLong ? words.Count < 2 || !Operations.HasOneKey(words[0]) : !rest.IsEmpty)
        {
            return entry with { Problem = line.IsTooLong ? InputLines.TooLong : "a quote is not closed" };
        }

        var (time, client) = (prefix.Groups["time"].Value, prefix.Groups["client"].Value);
        return entry with { Time = time, Client = client, Operation = words[0], Keys = Operations.KeysOf(words) };
    }

    private static int ClosingQuote(ReadOnlySpan<char> text)
    {
        for (var i = 1; i < text.Length; i += text[i] == '\\' ? 2 : 1)
        {
            if (text[i] == '"')
            {
                return i;
            }
        }

        return -1;
    }

    [GeneratedRegex("""^\s*\+?(?<time>[0-9]+(\.[0-9]+)?) \[[0-9]+ (?<client>[^"]*)\] (?=")""", RegexOptions.ExplicitCapture)]
    private static partial Regex Prefix();
}
