using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Cli.Series;

/// <summary>The columns of a table of series: one value per row under a name, or one column per series as Grafana exports them.</summary>
/// <param name="Labels">The columns that name a row's series.</param>
internal sealed record SeriesHeader(IReadOnlyList<string> Names, int Time, int[] Labels, int[] Values)
{
    private const string Example = "series_id,timestamp,value";

    private static readonly ColumnRole SeriesId = new("seriesid", "series seriesname uniqueid itemid metric metricname name id");
    private static readonly ColumnRole Value = new("value", "y");
    private static readonly ColumnRole[] Roles = [SeriesId, ColumnRole.Time, Value];

    // The documented name wins over any other column with times.
    private static readonly ColumnRole DocumentedTime = new("timestamputciso8601");

    /// <summary>Validates <see cref="ReadOptions.Columns"/>. Returns the error, or null.</summary>
    public static string? Problem(string columns) => columns.Length == 0 ? null
        : columns.Contains('=', StringComparison.Ordinal) ? ColumnRole.PairsProblem(columns, Roles)
        : ColumnRole.Time.Find(List(columns)) < 0 ? $"{columns} lacks timestamp. List the columns in order, such as {Example}." : null;

    /// <summary>Consumes the header and any title rows.</summary>
    public static (Table Table, SeriesHeader Header) Read(InputLines lines, ReadOptions options)
    {
        if (options.HasColumnList)
        {
            return Given(lines, List(options.Columns));
        }

        if (Table.FindHeader(lines, (row, next) => Score(row, [.. next.Take(5)], options)) is not var (table, row))
        {
            var first = lines.Ahead().FirstOrDefault(new TextLine(1, "", ""));
            throw new InputException(first.Number, first.IsTooLong ? InputLines.TooLong
                : first.IsBlank ? $"the file is empty; it needs a header such as {Example}"
                : $"'{RawText.Excerpt(first.Text)}' is no header such as {Example}; add one, or list the columns with --columns");
        }

        table.SkipHeader(row);
        var names = row.Fields.Select(name => RawText.RequireUtf8(name.Trim(), row.Line)).ToList();
        Array.ForEach(Roles, role => role.Require(names, row.Line, options));
        var sample = table.Sample();
        var header = Of(names, TimeOf(row, [.. sample.Take(5)], options), sample, options.Columns);
        return header.Values.Length > 0 ? (table, header) : throw new InputException(
            row.Line, $"no column of '{RawText.Excerpt(row.Text)}' holds numbers; name one with --columns value=NAME");
    }

    public override string ToString()
    {
        string Show(IEnumerable<int> columns) => RawText.Excerpt(string.Join("+", columns.Select(column => Names[column])));

        return $"{(Labels.Length > 0 ? $"series={Show(Labels)}, " : "")}timestamp={Show([Time])}, value={Show(Values)}";
    }

    private static string[] List(string columns) => columns.Split([.. Table.Separators.Except([' '])], StringSplitOptions.TrimEntries);

    private static (Table, SeriesHeader) Given(InputLines lines, string[] names)
    {
        var time = ColumnRole.Time.Find(names);
        bool HasTime(TableRow row) => row.Fields.Length > 1 && TimeText.IsTime(row[time].Trim());

        var tables = Table.Separators.Select(separator => new Table(lines, separator)).ToList();
        var table = tables.Find(tried => tried.Sample().Exists(HasTime)) ?? tables[0];
        if (table.Sample() is var rows && rows.FindIndex(HasTime) is > 0 and var first)
        {
            table.SkipHeader(rows[first - 1]);
        }

        var label = SeriesId.Find(names);
        int[] values = [.. Enumerable.Range(0, names.Length).Where(i => i != time && i != label && names[i] is not ("" or "-"))];
        return values.Length > 0 ? (table, new SeriesHeader(names, time, label < 0 ? [] : [label], values))
            : throw new InputException(0, "--columns lists no column of values");
    }

    private static int Score(TableRow row, List<TableRow> next, ReadOptions options)
    {
        var time = TimeOf(row, next, options);
        if (time < 0 || row.Fields.Any(field => TimeText.IsTime(field.Trim()) && !TimeText.TryNumber(field, out _))
            || TimeText.IsTime(row[time].Trim()))
        {
            return 0;
        }

        var isNamed = ColumnRole.Time.Find(row.Fields, options.Columns) >= 0;
        var hasValue = Value.Find(row.Fields, options.Columns) >= 0;
        var select = TimeColumn.Selector(row.Fields, time);
        var hasTimes = next.Exists(below => below.Fields.Length > 1 && TimeText.IsTime(select(below)));

        // A title may be followed by times too, but not directly.
        var isAdjacent = next.Count > 0 && TimeText.IsTime(select(next[0]));
        return !hasTimes && !(isNamed && hasValue) ? 0 : (isNamed ? 2 : 0) + (hasValue ? 2 : 0) + (hasTimes ? 3 : 0) + (isAdjacent ? 1 : 0);
    }

    private static int TimeOf(TableRow row, List<TableRow> next, ReadOptions options)
    {
        var named = options.Columns.Length == 0 && DocumentedTime.Find(row.Fields) is >= 0 and var documented ? documented
            : ColumnRole.Time.Find(row.Fields, options.Columns);
        return named >= 0 || next.Count == 0 ? named : Enumerable.Range(0, row.Fields.Length)
            .FirstOrDefault(column => next.TrueForAll(below => TimeText.IsClearlyTime(below[column].Trim())), -1);
    }

    private static SeriesHeader Of(List<string> names, int time, List<TableRow> sample, string columns)
    {
        var (label, value) = (SeriesId.Find(names, columns), Value.Find(names, columns));
        if (label >= 0 && value >= 0)
        {
            return new SeriesHeader(names, time, [label], [value]);
        }

        // "1.2 K" counts as a number here, so that it is refused with its line instead of being taken for a name.
        static bool IsNumber(string cell) => cell.TrimStart("+-$€£".ToCharArray()) is [>= '0' and <= '9' or '.', ..] or "NaN" or "Inf";
        IEnumerable<string> Cells(int column) => sample.Select(row => row[column].Trim()).Where(cell => !NumberText.IsMissing(cell));
        bool IsText(int column) => 2 * Cells(column).Count(IsNumber) < Cells(column).Count();
        bool IsDate(int column) => Cells(column).Any() && Cells(column).All(c => TimeText.IsTime(c) && !TimeText.TryNumber(c, out _));

        var others = Enumerable.Range(0, names.Count).Where(i => i != time && i != label && names[i].Length > 0 && !IsDate(i)).ToList();
        int[] labels = label >= 0 ? [label] : [.. others.Where(i => i != value && IsText(i))];
        var isValueGiven = value >= 0 && Value.IsGiven(columns);
        return new SeriesHeader(names, time, labels, isValueGiven ? [value] : [.. others.Where(i => i == value || !IsText(i))]);
    }
}
