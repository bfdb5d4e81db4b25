using System.Globalization;

namespace ShardConsole.ControlPlane.Platform.QueryLogs;

/// <summary>Understands one line of a request log. Fields may be quoted.</summary>
internal sealed class LogLineParser(LogColumns columns)
{
    /// <summary>Operations that change a key. Whatever is not known here counts as a read: it is never guessed that data change.</summary>
    private static readonly HashSet<string> Writes = new(StringComparer.OrdinalIgnoreCase)
    {
        "WRITE", "W", "PUT", "POST", "PATCH", "DELETE", "UPDATE", "INSERT", "ADD", "REPLACE", "CAS", "PREPEND", "STORE",
        "SET", "SETNX", "SETEX", "PSETEX", "GETSET", "GETDEL", "GETEX", "MSET", "MSETNX", "APPEND", "SETRANGE", "SETBIT", "BITOP", "BITFIELD", "INCR", "DECR", "INCRBY", "DECRBY",
        "INCRBYFLOAT", "DEL", "UNLINK", "EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT", "PERSIST", "RENAME", "RENAMENX", "COPY", "HSET", "HSETNX", "HMSET", "HDEL",
        "HINCRBY", "HINCRBYFLOAT", "LPUSH", "RPUSH", "LPUSHX", "RPUSHX", "LPOP", "RPOP", "LSET", "LREM", "LTRIM", "LINSERT", "SADD", "SREM", "SPOP", "SMOVE", "ZADD",
        "ZREM", "ZINCRBY", "ZPOPMIN", "ZPOPMAX", "PFADD", "XADD", "XDEL", "XTRIM", "GEOADD",
    };

    /// <summary>Whether an operation changes its key.</summary>
    public static bool IsWrite(string operation) => Writes.Contains(operation);

    /// <summary>Parses a line. Null, or why it cannot be understood.</summary>
    public string? Parse(string line, out LoggedRequest request)
    {
        request = default;
        if (line.Length > LogReader.MaxLineLength)
        {
            return $"longer than {LogReader.MaxLineLength} characters";
        }

        if (line.Contains('\0', StringComparison.Ordinal))
        {
            return "not text";
        }

        if (LogColumns.Split(line, columns.Separator) is not { } fields)
        {
            return "a quote is not closed";
        }

        if (fields.Count < columns.Needed)
        {
            return string.Create(CultureInfo.InvariantCulture, $"{fields.Count} field{(fields.Count == 1 ? "" : "s")} instead of {columns.Needed}");
        }

        if (!TryTime(fields[columns.Time].Trim(), out var at))
        {
            return "the timestamp is neither ISO 8601 nor Unix time of the years 1970 to 2100";
        }

        if (fields[columns.Key].Length == 0)
        {
            return "the key is empty";
        }

        var op = columns.Op < 0 ? "READ" : fields[columns.Op].Trim();
        if (op.Length == 0)
        {
            return "the operation is empty";
        }

        request = new LoggedRequest(at, fields[columns.Key], IsWrite(op), columns.Client >= 0 && columns.Client < fields.Count ? fields[columns.Client] : null);
        return null;
    }

    /// <summary>Reads ISO 8601 (UTC where it names no zone, see <see cref="IsoTime"/>) or Unix time in s, ms, µs or ns, which their sizes tell apart. Years 1970 to 2100.</summary>
    public static bool TryTime(string text, out DateTimeOffset at)
    {
        if (double.TryParse(text, NumberStyles.AllowDecimalPoint | NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
        {
            var seconds = number < 1e11 ? number : number < 1e14 ? number / 1e3 : number < 1e17 ? number / 1e6 : number / 1e9;
            var fits = seconds is >= 0 and < 4.1e9;
            at = fits ? DateTimeOffset.UnixEpoch.AddTicks((long)Math.Round(seconds * TimeSpan.TicksPerSecond)) : default;
            return fits;
        }

        return IsoTime.TryParse(text, out at) && at.Year is >= 1970 and <= 2100;
    }
}
