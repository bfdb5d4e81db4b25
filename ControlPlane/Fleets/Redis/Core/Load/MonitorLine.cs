using System.Collections.Frozen;
using System.Globalization;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>A request as MONITOR prints it: <c>1700000000.123456 [0 127.0.0.1:5000] "GET" "key"</c>.</summary>
internal sealed record MonitorLine(long UnixMs, string Client, string Command, byte[] Key)
{
    /// <summary>Commands whose first argument is no key. It may be a password, and must not become a sample.</summary>
    private static readonly FrozenSet<string> Keyless = FrozenSet.Create(
        StringComparer.Ordinal,
        "ACL", "AUTH", "CLIENT", "CLUSTER", "COMMAND", "CONFIG", "DEBUG", "ECHO", "FLUSHALL", "FLUSHDB", "FUNCTION", "HELLO", "HOTKEYS",
        "INFO", "KEYS", "LATENCY", "MEMORY", "MIGRATE", "MODULE", "OBJECT", "PING", "PSUBSCRIBE", "PUBLISH", "PUBSUB", "PUNSUBSCRIBE",
        "REPLCONF", "SCAN", "SCRIPT", "SELECT", "SLOWLOG", "SUBSCRIBE", "UNSUBSCRIBE", "WAIT", "WAITAOF", "XGROUP", "XINFO");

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
        var position = names switch
        {
            ["EVAL" or "EVALSHA" or "EVAL_RO" or "EVALSHA_RO" or "FCALL" or "FCALL_RO", _, var keys, ..] => keys == "0" ? -1 : 3,
            ["XREAD" or "XREADGROUP", ..] => names.IndexOf("STREAMS") is > 0 and var streams ? streams + 1 : -1,
            ["BLMPOP" or "BZMPOP", ..] => 3,
            ["BITOP" or "LMPOP" or "ZMPOP" or "SINTERCARD" or "ZDIFF" or "ZINTER" or "ZINTERCARD" or "ZUNION", ..] => 2,
            [var command, ..] when !Keyless.Contains(command) => 1,
            _ => -1,
        };
        return position > 0 && position < words.Count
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
