using ShardConsole.NodeAgent.Redis.Commands.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Blocking;

/// <summary>The timeout argument of the blocking pops.</summary>
internal static class BlockingTimeout
{
    /// <summary>Reads seconds, and rounds up, because 0 waits without limit. Returns the error, or null.</summary>
    public static string? Parse(ReadOnlySpan<byte> text, out long timeoutMs)
    {
        var isNumber = FloatText.TryParse(text, out var seconds);
        var rounded = Math.Ceiling(seconds * 1000);
        timeoutMs = (long)rounded;
        return !isNumber ? "ERR timeout is not a float or out of range"
            : rounded < 0 ? "ERR timeout is negative"
            : rounded > long.MaxValue ? "ERR timeout is out of range"
            : null;
    }
}
