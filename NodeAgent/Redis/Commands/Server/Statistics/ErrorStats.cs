using System.Text;

namespace ShardConsole.NodeAgent.Redis.Commands.Server.Statistics;

/// <summary>Counts error replies by their first word. Safe for concurrent use.</summary>
internal sealed class ErrorStats
{
    /// <summary>Scripts can make up codes. Further ones count as ERR.</summary>
    public const int MaxCodes = 128;

    private const int MaxCodeBytes = 32;
    private const string Generic = "ERR";

    private readonly Lock gate = new();
    private readonly Dictionary<string, long> counts = new(StringComparer.Ordinal);

    /// <param name="reply">An error reply, beginning with its '-'.</param>
    public void Count(ReadOnlySpan<byte> reply)
    {
        var length = reply[1..].IndexOfAny(" \r"u8);
        var code = length is > 0 and <= MaxCodeBytes && IsFieldName(reply.Slice(1, length))
            ? Encoding.ASCII.GetString(reply.Slice(1, length))
            : Generic;
        lock (gate)
        {
            code = counts.Count < MaxCodes || counts.ContainsKey(code) ? code : Generic;
            counts[code] = counts.GetValueOrDefault(code) + 1;
        }
    }

    public List<KeyValuePair<string, long>> Read()
    {
        lock (gate)
        {
            return [.. counts.OrderBy(count => count.Key, StringComparer.Ordinal)];
        }
    }

    public void Reset()
    {
        lock (gate)
        {
            counts.Clear();
        }
    }

    private static bool IsFieldName(ReadOnlySpan<byte> code) => ClientCommand.IsPlain(code) && !code.ContainsAny(":#"u8);
}
