namespace ShardConsole.ControlPlane.Platform.Tables;

/// <summary>
/// The fast path for ISO 8601: 2024-11-15, 2024-11-15T16:57, 2024-11-15 16:57:50.250+01:00 and the basic form 20241115T165750Z.
/// </summary>
internal static class IsoTime
{
    private const int MaxOffsetMinutes = 14 * 60;

    /// <summary>Reads an instant; UTC if the text has no offset.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out DateTimeOffset at)
    {
        var isTime = TryParseClock(text, out var time);
        at = new DateTimeOffset(time.Ticks, TimeSpan.Zero);
        return isTime;
    }

    /// <summary>Reads a time of the years 1 to 9999. Its kind is UTC if the text has an offset, and unspecified otherwise.</summary>
    public static bool TryParseClock(ReadOnlySpan<char> text, out DateTime at)
    {
        at = default;
        var kind = DateTimeKind.Unspecified;
        var rest = text;
        var isExtended = text.Length > 4 && text[4] == '-';
        if (!Number(ref rest, 4, out var year) || !Separator(ref rest, '-', isExtended) || !Number(ref rest, 2, out var month)
            || !Separator(ref rest, '-', isExtended) || !Number(ref rest, 2, out var day)
            || year == 0 || month is < 1 or > 12 || day < 1 || day > DateTime.DaysInMonth(year, month))
        {
            return false;
        }

        var ticks = new DateTime(year, month, day, 0, 0, 0, DateTimeKind.Utc).Ticks;
        if (rest.Length > 0)
        {
            if (rest[0] is not ('T' or ' '))
            {
                return false;
            }

            rest = rest[1..];
            if (!TimeOfDay(ref rest, isExtended, out var time) || !Offset(rest, out var minutes))
            {
                return false;
            }

            ticks += time - (minutes * TimeSpan.TicksPerMinute);
            kind = rest.IsEmpty ? kind : DateTimeKind.Utc;
        }

        if (ticks < 0 || ticks > DateTime.MaxValue.Ticks)
        {
            return false;
        }

        at = new DateTime(ticks, kind);
        return true;
    }

    private static bool TimeOfDay(ref ReadOnlySpan<char> rest, bool isExtended, out long ticks)
    {
        ticks = 0;
        if (!Number(ref rest, 2, out var hour) || !Separator(ref rest, ':', isExtended) || !Number(ref rest, 2, out var minute)
            || hour > 23 || minute > 59)
        {
            return false;
        }

        ticks = (hour * TimeSpan.TicksPerHour) + (minute * TimeSpan.TicksPerMinute);
        if (rest.Length == 0 || (isExtended ? rest[0] != ':' : !char.IsAsciiDigit(rest[0])))
        {
            return true;
        }

        if (!Separator(ref rest, ':', isExtended) || !Number(ref rest, 2, out var second) || second > 59)
        {
            return false;
        }

        ticks += second * TimeSpan.TicksPerSecond;
        return rest.Length == 0 || rest[0] is not ('.' or ',') || Fraction(ref rest, ref ticks);
    }

    // Any number of digits; those below 100 ns are dropped.
    private static bool Fraction(ref ReadOnlySpan<char> rest, ref long ticks)
    {
        var digits = 1;
        for (var unit = TimeSpan.TicksPerSecond / 10; digits < rest.Length && char.IsAsciiDigit(rest[digits]); digits++, unit /= 10)
        {
            ticks += (rest[digits] - '0') * unit;
        }

        rest = rest[digits..];
        return digits > 1;
    }

    // Nothing, Z, +01, +01:00 or +0100, to the end of the text.
    private static bool Offset(ReadOnlySpan<char> rest, out int minutes)
    {
        minutes = 0;
        if (rest.Length == 0 || rest is "Z")
        {
            return true;
        }

        var sign = rest[0] == '+' ? 1 : rest[0] == '-' ? -1 : 0;
        rest = rest[1..];
        if (sign == 0 || !Number(ref rest, 2, out var hours))
        {
            return false;
        }

        var more = 0;
        if (rest.Length > 0 && (!Separator(ref rest, ':', rest[0] == ':') || !Number(ref rest, 2, out more)
            || rest.Length > 0 || more > 59))
        {
            return false;
        }

        minutes = sign * ((hours * 60) + more);
        return Math.Abs(minutes) <= MaxOffsetMinutes;
    }

    private static bool Separator(ref ReadOnlySpan<char> rest, char separator, bool isThere)
    {
        if (!isThere)
        {
            return true;
        }

        if (rest.Length == 0 || rest[0] != separator)
        {
            return false;
        }

        rest = rest[1..];
        return true;
    }

    private static bool Number(ref ReadOnlySpan<char> rest, int digits, out int number)
    {
        number = 0;
        if (rest.Length < digits)
        {
            return false;
        }

        foreach (var digit in rest[..digits])
        {
            if (!char.IsAsciiDigit(digit))
            {
                return false;
            }

            number = (number * 10) + digit - '0';
        }

        rest = rest[digits..];
        return true;
    }
}
