using System.Globalization;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>A request as MONITOR prints it: <c>1700000000.123456 [0 127.0.0.1:5000] "GET" "key"</c>.</summary>
internal sealed record MonitorLine(long UnixMs, string Client, string Command, byte[] Key)
{
    /// <summary>Null for a line without a key.</summary>
    /// <param name="line">Without the leading '+'. It may be cut off after the key.</param>
    public static MonitorLine? Parse(string line)
    {
        var (open, close) = (line.IndexOf('[', StringComparison.Ordinal), line.IndexOf("] \"", StringComparison.Ordinal));
        if (open < 1 || close < open || !double.TryParse(line.AsSpan(0, open - 1), CultureInfo.InvariantCulture, out var seconds))
        {
            return null;
        }

        var words = Words(line, close + 2).Take(16).ToList();
        var names = words.ConvertAll(word => System.Text.Encoding.ASCII.GetString(word).ToUpperInvariant());
        return CommandKinds.KeyPosition(names) is > 0 and var position
            ? new MonitorLine((long)(1000 * seconds), line[(open + 1)..close], names[0], words[position]) : null;
    }

    private static IEnumerable<byte[]> Words(string line, int at)
    {
        var word = new List<byte>();
        for (at++; at < line.Length; at++)
        {
            if (line[at] == '"')
            {
                yield return [.. word];
                word.Clear();
                at += 2;
            }
            else if (line[at] != '\\' || at + 1 == line.Length)
            {
                word.Add((byte)line[at]);
            }
            else if (line[++at] == 'x' && at + 2 < line.Length
                && byte.TryParse(line.AsSpan(at + 1, 2), NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var value))
            {
                word.Add(value);
                at += 2;
            }
            else
            {
                word.Add((byte)(line[at] switch { 'n' => '\n', 'r' => '\r', 't' => '\t', 'a' => '\a', 'b' => '\b', var other => other }));
            }
        }
    }
}
