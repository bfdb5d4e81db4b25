using System.Globalization;
using System.Text.RegularExpressions;

namespace ShardConsole.ControlPlane.Platform.Tables;

/// <summary>Reads the usual spellings of a timestamp. Pure.</summary>
internal static partial class TimeText
{
    private const int MaxLength = 100;
    private const double MaxUnixSeconds = 4.1e9;

    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;
    private static readonly string[] IsoForms = ["yyyy-MM-ddTHH:mm:ss.FFFFFFFK", "yyyy-MM-dd HH:mm:ss.FFFFFFFK"];
    private static readonly string[] CompactForms = ["yyyyMMdd", "yyyyMMddHHmm", "yyyyMMddHHmmss"];
    private static readonly string[] DayFirstDates = ["d/M/yyyy", "d.M.yyyy", "d-M-yyyy", "d/M/yy", "d.M.yy"];
    private static readonly string[] MonthFirstDates = ["M/d/yyyy", "M.d.yyyy", "M-d-yyyy", "M/d/yy", "M.d.yy"];
    private static readonly string[] Clocks = ["H:mm:ss.FFFFFFF", "H:mm", "h:mm:ss.FFFFFFFtt", "h:mmtt", "HHmmss.FFFFFFF", "HHmm"];
    private static readonly string[] Offsets = ["zzz", "%z"];

    // Dates with one reading. A space stands for any punctuation.
    private static readonly string[] Dates =
    [
        "yyyy M d", "d MMM yyyy", "MMM d yyyy", "yyyyMMdd", "yyyy MMM d", "d MMM yy", "d MMMM yyyy", "MMMM d yyyy", "yyyy MMMM d",
        "d MMMM yy",
    ];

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

        return DateTime.TryParseExact(text, IsoForms, Invariant, DateTimeStyles.AdjustToUniversal, out at)
            || TryParts(text, format, out at);
    }

    /// <summary>Whether the text is a timestamp in any format.</summary>
    public static bool IsTime(string text) => TryParse(text, TimeFormat.DayFirst, out _) || TryParse(text, TimeFormat.MonthFirst, out _);

    /// <summary>Like <see cref="IsTime"/>, but a number counts only if it is a time after 1990 and thus hardly a size or a count.</summary>
    public static bool IsClearlyTime(string text) =>
        TryNumber(text, out _) ? TryParse(text, TimeFormat.Auto, out var at) && at.Year > 1990 : IsTime(text);

    public static bool TryNumber(string text, out double number) =>
        double.TryParse(text.Replace(',', '.'), NumberStyles.Float, Invariant, out number) && double.IsFinite(number);

    /// <summary>20260302, 202603020800 or 20260302080000.</summary>
    public static bool TryCompact(string text, out DateTime at)
    {
        at = default;
        return text is ['1', '9', ..] or ['2', '0', ..] && text.Length is 8 or 12 or 14
            && DateTime.TryParseExact(text, CompactForms, Invariant, DateTimeStyles.None, out at);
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

    // Date, clock and zone each have a table, since their combinations would be hundreds of formats.
    private static bool TryParts(string text, TimeFormat format, out DateTime at)
    {
        at = default;
        var parts = Parts().Match(text).Groups;
        var clock = parts["clock"].Success ? parts["clock"].Value.Replace(',', '.') + parts["half"].Value : "0:00";
        var (zone, offset, zoneHours, shifted) = (parts["zone"], parts["offset"], 0, default(DateTimeOffset));
        if (!TryDate(parts["date"].Value, format, out var date) || date.Year is < 1000 or > 9000
            || !TimeOnly.TryParseExact(clock, Clocks, Invariant, DateTimeStyles.None, out var time)
            || (zone.Success && !ZoneHours.TryGetValue(zone.Value, out zoneHours))
            || (offset.Success && !DateTimeOffset.TryParseExact(offset.ValueSpan, Offsets, Invariant, DateTimeStyles.None, out shifted)))
        {
            return false;
        }

        var kind = zone.Success || offset.Success ? DateTimeKind.Utc : DateTimeKind.Unspecified;
        at = date.ToDateTime(time, kind) - (offset.Success ? shifted.Offset : TimeSpan.FromHours(zoneHours));
        return true;
    }

    private static bool TryDate(string text, TimeFormat format, out DateOnly date)
    {
        var words = Punctuation().Replace(text, " ").Replace("Sept ", "Sep ", StringComparison.OrdinalIgnoreCase);
        if (DateOnly.TryParseExact(words, Dates, Invariant, DateTimeStyles.None, out date))
        {
            return true;
        }

        var isDayFirst = DateOnly.TryParseExact(text, DayFirstDates, Invariant, DateTimeStyles.None, out var dayFirst);
        var isMonthFirst = DateOnly.TryParseExact(text, MonthFirstDates, Invariant, DateTimeStyles.None, out var monthFirst);
        if (format == TimeFormat.MonthFirst)
        {
            date = monthFirst;
            return isMonthFirst;
        }

        if (format == TimeFormat.DayFirst || text.Contains('.', StringComparison.Ordinal))
        {
            date = dayFirst;
            return isDayFirst;
        }

        date = isDayFirst ? dayFirst : monthFirst;
        return isDayFirst != isMonthFirst || (isDayFirst && dayFirst == monthFirst);
    }

    [GeneratedRegex(@"[-/.,\s]+")]
    private static partial Regex Punctuation();

    // Digits below 100 ns, and a zone's name after its offset, are dropped. TimeOnly would read 24:00 as the start of the same day.
    [GeneratedRegex(
        """
        ^((mon|tue|wed|thu|fri|sat|sun)[a-z]*,?\s+)?(?<date>[^:]+?[0-9])
        ( ([T:_]|,?\s+(@\s+|at\s+)?)
          (?!24)(?<clock>([0-9]{1,2}:[0-9:]{2,5}|(?<=^[0-9]{8}[T\s])[0-9]{4,6})([.,][0-9]{1,7})?)((?<=[.,][0-9]{7})[0-9]+)?
          (\s*(?<half>[ap]m))?
          (\s*(?<zone>[a-z]{1,4}))?
          (\s*(?<offset>[+-][0-9:]{1,5})(\s+[a-z]{3,5}|\s+\(.*\)|\[.*\])?)?
        | \s*(?<zone>Z|UTC|GMT) )?$
        """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant)]
    private static partial Regex Parts();
}
