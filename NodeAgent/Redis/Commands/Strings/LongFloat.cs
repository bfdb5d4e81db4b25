using System.Buffers;
using System.Globalization;
using System.Numerics;
using System.Text;

namespace ShardConsole.NodeAgent.Redis.Commands.Strings;

/// <summary>
/// A number as Redis's INCRBYFLOAT counts it: 64 significant bits, an exponent of 15, rounded to the nearest and to even between two. The processor's own 80-bit floats are not to be had
/// here, and would not be the same everywhere; whole numbers are, which an entry of a log needs. Value: <paramref name="Significand"/> × 2^<paramref name="Exponent"/>.
/// </summary>
internal readonly record struct LongFloat(BigInteger Significand, int Exponent)
{
    private const int Bits = 64;
    private const int LargestExponent = 16384;
    private const int SmallestExponent = -16445;
    private const int LongestText = 5 * 1024;
    private const int Places = 17;

    // Beyond these powers of ten every number is out of range, whatever its digits.
    private const int LargestPower = 5000;

    // The same for powers of two, with the longest text behind them.
    private const int LargestShift = LargestExponent + (4 * LongestText);

    private static readonly SearchValues<char> Digits = SearchValues.Create("0123456789");
    private static readonly SearchValues<char> HexDigits = SearchValues.Create("0123456789abcdefABCDEF");

    private static readonly BigInteger Shown = BigInteger.Pow(10, Places);

    /// <summary>Reads a number as C does: decimal, or hexadecimal as in "0x1.8p3". False: it is none, or out of range.</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out LongFloat value)
    {
        value = default;
        if (text.Length is 0 or >= LongestText)
        {
            return false;
        }

        var negative = text[0] == '-';
        var number = negative || text[0] == '+' ? text[1..] : text;
        var isHex = number.StartsWith("0x"u8) || number.StartsWith("0X"u8);
        number = isHex ? number[2..] : number;
        var mark = number.IndexOfAny(isHex ? "pP"u8 : "eE"u8);
        var exponent = 0L;
        if (mark >= 0 && !TryReadExponent(number[(mark + 1)..], out exponent))
        {
            return false;
        }

        number = mark < 0 ? number : number[..mark];
        var point = number.IndexOf((byte)'.');
        var fraction = point < 0 ? [] : number[(point + 1)..];
        var digits = Encoding.ASCII.GetString(point < 0 ? number : number[..point]) + Encoding.ASCII.GetString(fraction);
        if (digits.Length == 0 || digits.AsSpan().ContainsAnyExcept(isHex ? HexDigits : Digits))
        {
            return false;
        }

        // Without the zero a first digit of 8 or more would be read as a sign.
        var whole = BigInteger.Parse("0" + digits, isHex ? NumberStyles.AllowHexSpecifier : NumberStyles.None, CultureInfo.InvariantCulture);
        whole = negative ? -whole : whole;
        return whole.IsZero || (isHex ? TryShift(whole, exponent - (4 * fraction.Length), out value) : TryScale(whole, exponent - fraction.Length, digits.Length, out value));
    }

    /// <summary>The sum, rounded; null where it is out of range.</summary>
    public static LongFloat? Add(LongFloat a, LongFloat b)
    {
        var exponent = Math.Min(a.Exponent, b.Exponent);
        var sum = Round((a.Significand << (a.Exponent - exponent)) + (b.Significand << (b.Exponent - exponent)), exponent, more: false);
        return sum.Magnitude > LargestExponent ? null : sum;
    }

    /// <summary>With 17 places, zeros at the end left out.</summary>
    public override string ToString()
    {
        var scaled = BigInteger.Abs(Significand) * Shown;
        var digits = (Exponent >= 0 ? scaled << Exponent : Shift(scaled, -Exponent, more: false)).ToString(CultureInfo.InvariantCulture).PadLeft(Places + 1, '0');
        var text = $"{digits.AsSpan(0, digits.Length - Places)}.{digits.AsSpan(digits.Length - Places)}".TrimEnd('0').TrimEnd('.');
        return Significand.Sign < 0 && text != "0" ? "-" + text : text;
    }

    /// <summary>The power of two that is just above the number; 0 of nothing.</summary>
    private long Magnitude => Significand.IsZero ? 0 : (long)BigInteger.Abs(Significand).GetBitLength() + Exponent;

    private bool IsInRange => Magnitude is <= LargestExponent and >= SmallestExponent;

    private static bool TryReadExponent(ReadOnlySpan<byte> text, out long exponent)
    {
        var signed = text.StartsWith("-"u8) || text.StartsWith("+"u8) ? text[1..] : text;
        exponent = 0;
        foreach (var digit in signed)
        {
            if (digit is < (byte)'0' or > (byte)'9')
            {
                return false;
            }

            exponent = Math.Min((exponent * 10) + digit - '0', int.MaxValue);
        }

        exponent = text.StartsWith("-"u8) ? -exponent : exponent;
        return signed.Length > 0;
    }

    private static bool TryShift(BigInteger whole, long power, out LongFloat value)
    {
        value = default;
        if (Math.Abs(power) > LargestShift)
        {
            return false;
        }

        value = Round(whole, (int)power, more: false);
        return value.IsInRange;
    }

    private static bool TryScale(BigInteger whole, long power, int digits, out LongFloat value)
    {
        value = default;
        if (power > LargestPower || power < -LargestPower - digits)
        {
            return false;
        }

        var ten = BigInteger.Pow(10, (int)Math.Abs(power));
        if (power >= 0)
        {
            value = Round(whole * ten, 0, more: false);
        }
        else
        {
            // Two bits more than are kept, and whether anything is left behind them, decide how it is rounded.
            var shift = (int)Math.Max(0, Bits + 2 + ten.GetBitLength() - BigInteger.Abs(whole).GetBitLength());
            var quotient = BigInteger.DivRem(whole << shift, ten, out var rest);
            value = Round(quotient, -shift, !rest.IsZero);
        }

        return value.IsInRange;
    }

    private static LongFloat Round(BigInteger number, int exponent, bool more)
    {
        var excess = (int)(BigInteger.Abs(number).GetBitLength() - Bits);
        if (excess <= 0)
        {
            return new LongFloat(number, exponent);
        }

        var kept = Shift(BigInteger.Abs(number), excess, more);
        return new LongFloat(number.Sign < 0 ? -kept : kept, exponent + excess);
    }

    /// <summary>Divides by 2^<paramref name="bits"/>, rounded. <paramref name="more"/>: the number is a little larger than it says.</summary>
    private static BigInteger Shift(BigInteger number, int bits, bool more)
    {
        if (bits == 0)
        {
            return number;
        }

        var kept = number >> bits;
        var order = (number - (kept << bits)).CompareTo(BigInteger.One << (bits - 1));
        return order > 0 || (order == 0 && (more || !kept.IsEven)) ? kept + 1 : kept;
    }
}
