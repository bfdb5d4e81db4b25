using System.Buffers.Text;
using System.Globalization;
using System.Text;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Collections;

/// <summary>Doubles as Redis 7.0 reads and writes them: C's strtod and "%.17g". NaN is never accepted.</summary>
internal static class FloatText
{
    private const int MaxLength = 32;
    private const NumberStyles DecimalStyle = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;

    /// <summary>Reads a score, a weight or a timeout. Refuses blanks, and a number that overflows or underflows.</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out double value) => TryRead(text, out value, out var isInRange) && isInRange;

    /// <summary>Reads the bound of a range. It may start with blanks or be out of range, and an empty one is 0.</summary>
    public static bool TryParseBound(ReadOnlySpan<byte> text, out double value)
    {
        value = 0;
        return text.IsEmpty || TryRead(text.TrimStart(" \t\n\v\f\r"u8), out value, out _);
    }

    /// <summary>Writes a double in RESP3, and a bulk string in RESP2.</summary>
    public static void Write(RespWriter reply, double value)
    {
        Span<byte> line = stackalloc byte[MaxLength + 3];
        var length = Format(value, line[1..]);
        if (reply.Protocol < 3)
        {
            reply.Bulk(line.Slice(1, length));
            return;
        }

        line[0] = (byte)',';
        "\r\n"u8.CopyTo(line[(1 + length)..]);
        reply.Raw(line[..(length + 3)]);
    }

    private static int Format(double value, Span<byte> text)
    {
        if (double.IsInfinity(value))
        {
            var word = value < 0 ? "-inf"u8 : "inf"u8;
            word.CopyTo(text);
            return word.Length;
        }

        if (double.IsInteger(value) && Math.Abs(value) < 1e17 && !(value == 0 && double.IsNegative(value)))
        {
            return RespNumber.Write((long)value, text);
        }

        _ = value.TryFormat(text, out var length, "g17", CultureInfo.InvariantCulture);
        return length;
    }

    private static bool TryRead(ReadOnlySpan<byte> text, out double value, out bool isInRange)
    {
        isInRange = true;
        if (RespNumber.TryParseInteger(text, out var integer))
        {
            value = integer;
            return true;
        }

        var sign = text is [(byte)'-', ..] ? -1.0 : 1.0;
        var number = text is [(byte)'-' or (byte)'+', ..] ? text[1..] : text;
        if (Ascii.EqualsIgnoreCase(number, "inf"u8) || Ascii.EqualsIgnoreCase(number, "infinity"u8))
        {
            value = sign * double.PositiveInfinity;
            return true;
        }

        value = 0;
        var isHex = number is [(byte)'0', (byte)'x' or (byte)'X', ..];
        var mark = number.IndexOfAny(isHex ? "pP"u8 : "eE"u8);
        var digits = number[(isHex ? 2 : 0)..(mark < 0 ? number.Length : mark)];
        var isNumber = isHex
            ? TryReadHex(digits, mark < 0 ? "0"u8 : number[(mark + 1)..], out value)
            : number is [(byte)'.' or (>= (byte)'0' and <= (byte)'9'), ..] && number[^1] != 0
                && double.TryParse(number, DecimalStyle, CultureInfo.InvariantCulture, out value);
        value *= sign;
        isInRange = double.IsFinite(value) && (value != 0 || !digits.ContainsAnyExcept((byte)'0', (byte)'.'));
        return isNumber;
    }

    private static bool TryReadHex(ReadOnlySpan<byte> digits, ReadOnlySpan<byte> exponentText, out double value)
    {
        value = 0;
        var point = digits.IndexOf((byte)'.');
        if (digits.Length == (point < 0 ? 0 : 1) || !Utf8Parser.TryParse(exponentText, out int power, out var used)
            || used < exponentText.Length)
        {
            return false;
        }

        var (mantissa, exponent) = (0L, power - (point < 0 ? 0 : 4L * (digits.Length - point - 1)));
        for (var i = 0; i < digits.Length; i++)
        {
            var digit = "0123456789abcdef".IndexOf(char.ToLowerInvariant((char)digits[i]), StringComparison.Ordinal);
            if (digit < 0 && i != point)
            {
                return false;
            }

            // Digits beyond the mantissa leave a sticky bit, which decides a tie in the rounding.
            (mantissa, exponent) = digit < 0 ? (mantissa, exponent)
                : mantissa < 1L << 58 ? ((mantissa << 4) + digit, exponent)
                : (mantissa | (digit > 0 ? 1L : 0), exponent + 4);
        }

        value = Math.ScaleB(mantissa, (int)Math.Clamp(exponent, -5000, 5000));
        return true;
    }
}
