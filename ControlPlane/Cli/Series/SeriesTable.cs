using System.Text.RegularExpressions;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Cli.Series;

/// <summary>Reads the values of a table of series.</summary>
internal sealed partial class SeriesTable
{
    private readonly Table table;
    private readonly SeriesHeader header;
    private readonly Func<TableRow, string> timeOf;
    private readonly TimeColumn times;
    private readonly ReadOptions options;
    private readonly InputWarnings warnings;
    private readonly UnusableRows unusable = new();

    public SeriesTable(InputLines lines, ReadOptions options, InputWarnings warnings)
    {
        (this.options, this.warnings) = (options, warnings);
        (table, header) = SeriesHeader.Read(lines, options);
        timeOf = TimeColumn.Selector(header.Names, header.Time);
        times = TimeColumn.Detect(table.Ahead().Select(row => (row.Line, timeOf(row))), options, hasDailyRows: true, warnings);
    }

    public char Separator => table.Separator;

    public string Description => $"{table.Format} ({header}), {times.ZoneText}";

    public IEnumerable<SeriesValue> Read()
    {
        var rows = 0L;
        while (table.Read() is { } row)
        {
            Array.ForEach(row.Fields, field => RawText.RequireUtf8(field, row.Line));
            if (!TryTime(row, isFirst: rows++ == 0, out var time))
            {
                continue;
            }

            var label = header.Labels is [var only] ? row[only].Trim() : string.Join(' ', header.Labels.Select(i => row[i].Trim())).Trim();
            if (label.Length == 0 && header.Labels.Length > 0)
            {
                unusable.Add(row.Line, $"'{RawText.Excerpt(row.Text)}' names no series");
                continue;
            }

            foreach (var column in header.Values)
            {
                var name = label.Length == 0 ? header.Names[column] : header.Values.Length == 1 ? label : $"{label} {header.Names[column]}";
                yield return new SeriesValue(name, row.Line, time, Number(row, column));
            }
        }

        unusable.Report(rows, warnings);
        if (times.HasLocalTimes && !options.Zone.HasSameRules(TimeZoneInfo.Utc)
            && header.Names[header.Time].Contains("utc", StringComparison.OrdinalIgnoreCase))
        {
            warnings.Add(0, $"times without an offset were read as {options.Zone.Id}; if they are UTC, add --input-zone UTC");
        }
    }

    // False for a row that is unusable or is no data: units below the header, a total, or a comment.
    private bool TryTime(TableRow row, bool isFirst, out Timestamp time)
    {
        time = default;
        if (row.Problem == InputLines.TooLong)
        {
            throw new InputException(row.Line, row.Problem);
        }

        if (row.Problem is not null)
        {
            unusable.Add(row.Line, row.Problem);
            return false;
        }

        var text = timeOf(row);
        if (times.TryParse(text, out time))
        {
            if (!options.HasColumnList && row.Fields.Length > header.Names.Count
                && row.Fields.Skip(header.Names.Count).Any(field => !string.IsNullOrWhiteSpace(field)))
            {
                unusable.Add(
                    row.Line, $"'{RawText.Excerpt(row.Text)}' has more fields than the header; quote a field that contains the separator");
                return false;
            }

            // In some zones midnight is the hour that is skipped, and a bare date is still that day.
            return !time.IsSkipped || !text.Contains(':', StringComparison.Ordinal) ? true : throw new InputException(
                row.Line, $"'{text}' does not exist in {options.Zone.Id}, where clocks go forward; name the file's zone with --input-zone");
        }

        var isUnits = isFirst && !header.Values.Any(column => row[column].Any(char.IsAsciiDigit)) && !text.Any(char.IsAsciiDigit);
        if (isUnits || NoData().IsMatch(row.Fields.First(field => !string.IsNullOrWhiteSpace(field)).Trim()))
        {
            warnings.Add(row.Line, "skipped a row of units, totals or comments");
            return false;
        }

        unusable.Add(row.Line, text.Length == 0 ? $"'{RawText.Excerpt(row.Text)}' has no timestamp"
            : $"'{RawText.Excerpt(text)}' is not a timestamp like the others, or like 2026-03-01T10:05:00Z");
        return false;
    }

    private ParsedNumber Number(TableRow row, int column)
    {
        var text = row[column].Trim();
        if (NumberText.TryParse(text, options.Decimal, out var number))
        {
            return number;
        }

        if (!NumberText.IsMissing(text))
        {
            unusable.Add(
                row.Line,
                $"'{RawText.Excerpt(text)}' is not a number like 12.5; "
                + $"export values without units, or use --columns if '{RawText.Excerpt(header.Names[column])}' is not a column of values");
        }

        return new ParsedNumber(double.NaN);
    }

    [GeneratedRegex(@"^(#|((grand |sub)?totals?|sum|summe|average|mean|min|max|count)\b)", RegexOptions.IgnoreCase)]
    private static partial Regex NoData();
}
