using System.Text;

namespace ShardConsole.NodeAgent.Redis.Commands.Strings;

/// <summary>Adds two decimal texts as INCRBYFLOAT does, to the same digits as Redis and with the same bits on every machine.</summary>
internal static class FloatSum
{
    private const string Infinite = "ERR increment would produce NaN or Infinity";

    /// <summary>Null and the sum's text, or the error.</summary>
    public static string? TryAdd(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right, out byte[] sum)
    {
        sum = [];
        LongFloat a = default, b = default;
        if ((!IsInfinite(left) && !LongFloat.TryParse(left, out a)) || (!IsInfinite(right) && !LongFloat.TryParse(right, out b)))
        {
            return Errors.NotFloat;
        }

        if (IsInfinite(left) || IsInfinite(right) || LongFloat.Add(a, b) is not { } total)
        {
            return Infinite;
        }

        sum = Encoding.ASCII.GetBytes(total.ToString());
        return null;
    }

    public static bool IsInfinite(ReadOnlySpan<byte> text)
    {
        var word = text.Length > 0 && text[0] is (byte)'-' or (byte)'+' ? text[1..] : text;
        return Ascii.EqualsIgnoreCase(word, "inf"u8) || Ascii.EqualsIgnoreCase(word, "infinity"u8);
    }
}
