using System.Globalization;
using System.Text.RegularExpressions;

namespace ShardConsole.ControlPlane.Platform.Tables;

/// <summary>Reads the usual spellings of a timestamp. Pure.</summary>
internal static partial class TimeText
{
    private const int MaxLength = 100;
    private const double MaxUnixSeconds = 4.1e9;
    private static readonly string[] CompactForms = ["yyyyMMdd", "yyyyMMddHHmm", "yyyyMMddHHmmss"];
    private static readonly string[] Months = CultureInfo.InvariantCulture.DateTimeFormat.MonthNames;

    // CST, IST and BST are absent because each names several zones.
    private static readonly Dictionary<string, int> ZoneHours = new(StringComparer.OrdinalIgnoreCase)
    {
        { "Z", 0 }, { "UT", 0 }, { "UTC", 0 }, { "GMT", 0 }, { "WET", 0 }, { "WEST", 1 }, { "CET", 1 }, { "CEST", 2 }, { "EET", 2 },
        { "EEST", 3 }, { "JST", 9 }, { "KST", 9 }, { "EST", -5 }, { "EDT", -4 }, { "MST", -7 }, { "MDT", -6 }, { "PST", -8 }, { "PDT", -7 },
    };

    /// <summary>The result's kind is UTC if the text names an instant, and unspecified if it names a local time.</summary>
    public static bool TryParse(string text, TimeFormat format, out DateTime at)
    {
        at = default;
        if (text.Length > MaxLength)
        {
            return false;
        }

        if (!text.Contains(':', StringComparison.Ordinal) && TryNumber(text, out var number))
        {
            return format == TimeFormat.Spreadsheet ? TrySpreadsheet(number, out at)
                : (format != TimeFormat.Unix && TryCompact(text, out at)) || TryUnix(number, out at);
        }

        return IsoTime.TryParseClock(text, out at) || TrySpelt(text, format, out at);
    }

    /// <summary>Whether the text is a timestamp in any format.</summary>
    public static bool IsTime(string text) => TryParse(text, TimeFormat.DayFirst, out _) || TryParse(text, TimeFormat.MonthFirst, out _);

    /// <summary>Like <see cref="IsTime"/>, but a number counts only if it is a time after 1990 and thus hardly a size or a count.</summary>
    public static bool IsClearlyTime(string text) =>
        TryNumber(text, out _) ? TryParse(text, TimeFormat.Auto, out var at) && at.Year > 1990 : IsTime(text);

    public static bool TryNumber(string text, out double number)
    {
        // Several times as fast, with the same result.
        if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var whole))
        {
            number = whole;
            return true;
        }

        return double.TryParse(text.Replace(',', '.'), NumberStyles.Float, CultureInfo.InvariantCulture, out number)
            && double.IsFinite(number);
    }

    /// <summary>20260302, 202603020800 or 20260302080000.</summary>
    public static bool TryCompact(string text, out DateTime at)
    {
        at = default;
        return text is ['1', '9', ..] or ['2', '0', ..] && text.Length is 8 or 12 or 14
            && DateTime.TryParseExact(text, CompactForms, CultureInfo.InvariantCulture, DateTimeStyles.None, out at);
    }

    // Seconds, milliseconds, microseconds and nanoseconds are told apart by their size.
    private static bool TryUnix(double number, out DateTime at)
    {
        var seconds = number < 1e11 ? number : number < 1e14 ? number / 1e3 : number < 1e17 ? number / 1e6 : number / 1e9;
        var fits = seconds is >= 0 and < MaxUnixSeconds;
        at = fits ? DateTime.UnixEpoch.AddTicks((long)Math.Round(seconds * TimeSpan.TicksPerSecond)) : default;
        return fits;
    }

    // Rounded to seconds, since a third of a day has no exact decimal form.
    private static bool TrySpreadsheet(double days, out DateTime at)
    {
        var fits = days is >= 0 and < 100_000;
        at = fits ? new DateTime(1899, 12, 30).AddSeconds(Math.Round(days * TimeSpan.SecondsPerDay)) : default;
        return fits;
    }

    private static bool TrySpelt(string text, TimeFormat format, out DateTime at)
    {
        at = default;
        if (Spelling().Match(text) is not { Success: true } match)
        {
            return false;
        }

        var groups = match.Groups;
        int Number(string name) => groups[name] is { Success: true } part ? int.Parse(part.ValueSpan, CultureInfo.InvariantCulture) : 0;

        var (year, month, day) = (Number("year"), Number("month"), Number("day"));
        year += groups["year"].Length > 2 ? 0 : year < 70 ? 2000 : 1900;
        if (groups["name"] is { Success: true, Value: var monthName })
        {
            month = Array.FindIndex(Months, full => full.StartsWith(monthName, StringComparison.OrdinalIgnoreCase)) + 1;
        }
        else if (groups["mark"] is { Success: true, Value: var mark })
        {
            if (format == TimeFormat.MonthFirst || (format != TimeFormat.DayFirst && mark != "." && month > 12))
            {
                (day, month) = (month, day);
            }
            else if (format != TimeFormat.DayFirst && mark != "." && day <= 12 && day != month)
            {
                return false;
            }
        }

        var (hour, minute, second) = (Number("hour"), Number("minute"), Number("second"));
        if (groups["half"] is { Success: true, Value: var half })
        {
            hour = hour > 12 ? 24 : (hour % 12) + (half is "p" or "P" ? 12 : 0);
        }

        var offset = (Number("hours") * 60) + Number("minutes");
        var zoneHours = 0;
        if (year is < 1000 or > 9000 || month is < 1 or > 12 || day < 1 || day > DateTime.DaysInMonth(year, month)
            || hour > 23 || minute > 59 || second > 59 || offset > 14 * 60
            || (groups["zone"].Success && !ZoneHours.TryGetValue(groups["zone"].Value, out zoneHours)))
        {
            return false;
        }

        var kind = groups["zone"].Success || groups["sign"].Success ? DateTimeKind.Utc : DateTimeKind.Unspecified;
        var fraction = groups["fraction"].Success ? int.Parse(groups["fraction"].Value.PadRight(7, '0'), CultureInfo.InvariantCulture) : 0;
        offset = !groups["sign"].Success ? zoneHours * 60 : groups["sign"].ValueSpan is "-" ? -offset : offset;
        at = new DateTime(year, month, day, hour, minute, second, kind).AddTicks(fraction).AddMinutes(-offset);
        return true;
    }

    [GeneratedRegex(
        """
        ^((mon|tue|wed|thu|fri|sat|sun)[a-z]*,?\s+)?
        ( (?<year>[0-9]{4})[-/.](?<month>[0-9]{1,2})[-/.](?<day>[0-9]{1,2})
        | (?<year>[0-9]{4})[-/\s](?<name>[a-z]{3,9})[-/\s](?<day>[0-9]{1,2})
        | (?<day>[0-9]{1,2})(?<mark>[/.])(?<month>[0-9]{1,2})[/.](?<year>[0-9]{4}|[0-9]{2})
        | (?<day>[0-9]{1,2})(?<mark>-)(?<month>[0-9]{1,2})-(?<year>[0-9]{4})
        | (?<day>[0-9]{1,2})\.?[-/\s](?<name>[a-z]{3,9})\.?[-/\s](?<year>[0-9]{4}|[0-9]{2})
        | (?<name>[a-z]{3,9})\.?\s+(?<day>[0-9]{1,2}),?\s+(?<year>[0-9]{4}) )
        ( ([T:_]|,?\s+(@\s+|at\s+)?)
          (?<hour>[0-9]{1,2}):(?<minute>[0-9]{2})(:(?<second>[0-9]{2})([.,](?<fraction>[0-9]{1,7})[0-9]*)?)?
          (\s*(?<half>[ap])m)? )?
        (\s*(?<zone>[a-z]{1,4}))?
        (\s*(?<sign>[+-])(?<hours>[0-9]{1,2})(:?(?<minutes>[0-5][0-9]))?(\s+[a-z]{3,5}|\s+\(.*\)|\[.*\])?)?$
        """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant)]
    private static partial Regex Spelling();
}
