namespace ShardConsole.ControlPlane.Platform.Tables;

/// <param name="At">UTC. The earlier instant, if the local time occurs twice.</param>
/// <param name="Repeat">How much later the same local time occurs again because clocks go back; otherwise zero.</param>
/// <param name="IsSkipped">The local time does not exist because clocks go forward. It was read with the offset before the change.</param>
internal readonly record struct Timestamp(DateTimeOffset At, TimeSpan Repeat = default, bool IsSkipped = false);

/// <summary>Reads the timestamps of one file: all in one format, and in the user's zone unless they have an offset.</summary>
internal sealed class TimeColumn(TimeZoneInfo zone, TimeFormat format)
{
    private const int NumberSample = 200;

    /// <summary>The years 2010 to 2039 as a spreadsheet's day numbers.</summary>
    private const double FirstDay = 40_179, EndDay = 51_136;

    private static readonly ColumnRole Date = new("date day");

    private (long Minute, TimeSpan Offset, TimeSpan Repeat, bool IsSkipped) cached = (-1, default, default, false);
    private (string Text, DateTime Time) previous = ("0001-01-01", default);

    /// <summary>Whether a timestamp without an offset was read.</summary>
    public bool HasLocalTimes { get; private set; }

    /// <summary>For a summary.</summary>
    public string ZoneText => HasLocalTimes ? $"times without an offset read as {zone.Id}" : "time zone from the timestamps";

    /// <summary>Chooses the format from the file's first timestamps, unless the user has named one.</summary>
    /// <param name="ahead">Enumerated only as far as needed.</param>
    /// <param name="hasDailyRows">Whether whole numbers may be a spreadsheet's dates. In a log they may as well be seconds.</param>
    /// <exception cref="InputException">The timestamps can be read in two ways.</exception>
    public static TimeColumn Detect(
        IEnumerable<(long Line, string Text)> ahead, ReadOptions options, bool hasDailyRows, InputWarnings warnings)
    {
        var times = ahead.Where(time => TimeText.IsTime(time.Text));
        var sample = times.Take(NumberSample).ToList();
        if (options.TimeFormat != TimeFormat.Auto || sample.Count == 0)
        {
            return new TimeColumn(options.Zone, options.TimeFormat);
        }

        if (!TimeText.TryNumber(sample[0].Text, out _))
        {
            return new TimeColumn(options.Zone, DateOrder(sample, times, options));
        }

        var numbers = sample.ConvertAll(time => TimeText.TryNumber(time.Text, out var number) ? number : 0);
        if (2 * numbers.Count(number => number is >= FirstDay and < EndDay) <= numbers.Count)
        {
            var isCompact = sample.TrueForAll(time => TimeText.TryCompact(time.Text, out _));
            return new TimeColumn(options.Zone, isCompact ? TimeFormat.Auto : TimeFormat.Unix);
        }

        var (line, text, option) = (sample[0].Line, sample[0].Text, options.Option("--time-format"));
        if (!hasDailyRows && numbers.TrueForAll(double.IsInteger))
        {
            throw new InputException(line, $"'{text}' can be seconds or a spreadsheet date; set {option} to Unix or Spreadsheet");
        }

        warnings.Add(line, $"'{text}' was read as a spreadsheet date; if it is seconds, set {option} to Unix");
        return new TimeColumn(options.Zone, TimeFormat.Spreadsheet);
    }

    /// <summary>Returns a function that takes the timestamp from a row, joining a date column with a time of day.</summary>
    public static Func<TableRow, string> Selector(IReadOnlyList<string> header, int column)
    {
        var date = Date.Find(header);
        return date < 0 || date == column ? row => row[column].Trim()
            : row => row[column].Trim() is var time && time.IndexOf(':', StringComparison.Ordinal) is 1 or 2
                ? $"{row[date].Trim()} {time}" : time;
    }

    public bool TryParse(string text, out Timestamp timestamp)
    {
        timestamp = default;
        if (text != previous.Text)
        {
            if (!TimeText.TryParse(text, format, out var parsed))
            {
                return false;
            }

            previous = (text, parsed);
        }

        var time = previous.Time;
        if (time.Year is < 1000 or > 9000)
        {
            return false;
        }

        timestamp = time.Kind == DateTimeKind.Utc ? new Timestamp(time) : FromLocal(time);
        return true;
    }

    private static TimeFormat DateOrder(
        List<(long Line, string Text)> sample, IEnumerable<(long Line, string Text)> times, ReadOptions options)
    {
        static bool Fits(string text, TimeFormat format) => TimeText.TryParse(text, format, out _);

        // Only a date that starts with its day or month, before a slash or a dash, has an order to detect.
        if (!sample.Exists(time => time.Text is [_, '/' or '-', >= '0' and <= '9', ..] or [_, _, '/' or '-', >= '0' and <= '9', ..]))
        {
            return TimeFormat.Auto;
        }

        (long Line, string Text)? ambiguous = null;
        foreach (var time in times)
        {
            if (Fits(time.Text, TimeFormat.DayFirst) != Fits(time.Text, TimeFormat.MonthFirst))
            {
                return Fits(time.Text, TimeFormat.DayFirst) ? TimeFormat.DayFirst : TimeFormat.MonthFirst;
            }

            ambiguous ??= Fits(time.Text, TimeFormat.Auto) ? null : time;
        }

        return ambiguous is not { } first ? TimeFormat.Auto : throw new InputException(
            first.Line,
            $"'{RawText.Excerpt(first.Text)}' can be read day first or month first; "
            + $"set {options.Option("--time-format")} to DayFirst or MonthFirst");
    }

    private Timestamp FromLocal(DateTime local)
    {
        HasLocalTimes = true;
        var minute = local.Ticks / TimeSpan.TicksPerMinute;
        if (cached.Minute != minute)
        {
            cached = zone.IsInvalidTime(local) ? (minute, zone.GetUtcOffset(local.AddDays(-1)), TimeSpan.Zero, true)
                : zone.IsAmbiguousTime(local) && zone.GetAmbiguousTimeOffsets(local) is var both
                    ? (minute, both.Max(), both.Max() - both.Min(), false)
                    : (minute, zone.GetUtcOffset(local), TimeSpan.Zero, false);
        }

        return new Timestamp(new DateTimeOffset((local - cached.Offset).Ticks, TimeSpan.Zero), cached.Repeat, cached.IsSkipped);
    }
}
