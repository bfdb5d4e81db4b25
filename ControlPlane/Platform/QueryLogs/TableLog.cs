using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Platform.QueryLogs;

/// <summary>A log in delimited text.</summary>
internal sealed class TableLog : ILogFormat
{
    private readonly Table table;
    private readonly LogColumns columns;
    private readonly Func<TableRow, string> time;
    private readonly InputWarnings warnings;

    /// <exception cref="InputException">The columns are ambiguous.</exception>
    public TableLog(InputLines lines, ReadOptions options, InputWarnings warnings)
    {
        var (found, header, isGuess) = LogLayout.Detect(lines, options);
        var line = header?.Line ?? lines.Ahead().FirstOrDefault().Number;
        var option = options.Option("--columns");
        Array.ForEach(LogColumns.Roles, role => role.Require(header?.Fields ?? [], line, options));
        if (isGuess || !found.IsComplete)
        {
            throw new InputException(line, found.IsComplete
                ? $"several columns could be the key; list the columns with {option}, such as '{found with { Separator = ',' }}'"
                : $"no column is the {(found.Time < 0 ? "timestamp" : "key")}; set {option}, for example to timestamp,key,op");
        }

        (columns, this.warnings) = (found, warnings);
        time = TimeColumn.Selector(header?.Fields ?? [], columns.Time);
        table = new Table(lines, columns.Separator, IsPadded(lines, header));
        if (header is { } names)
        {
            table.SkipHeader(names);
        }

        if (columns.Op < 0 && !options.HasColumnList)
        {
            warnings.Add(0, $"no column names the operation, so all requests count as reads; name one with {option}");
        }

        var format = header is null && columns == LogLayout.CacheTrace ? "Twitter cache trace" : table.Format;
        Description = $"{format} (columns {columns with { Separator = ',' }})";
    }

    public string Description { get; }

    public IEnumerable<LogEntry> Ahead() => table.Ahead().Select(Parse);

    public LogEntry? Read()
    {
        if (table.Read() is not { } row)
        {
            return null;
        }

        if (row[columns.Key] is [' ', ..] or [.., ' '])
        {
            warnings.Add(row.Line, "the key starts or ends with a space, which was kept");
        }

        return Parse(row);
    }

    // A blank may be part of a key. It belongs to the separator only if the header, or the other fields of every row, have blanks too.
    private bool IsPadded(InputLines lines, TableRow? header)
    {
        bool HasBlanks(string field) => columns.Separator == ' ' ? field.Length == 0 : field.AsSpan().Trim().Length < field.Length;

        var rows = new Table(lines, columns.Separator, trim: false).Sample().FindAll(row => row.Line >= (header?.Line ?? 0));
        var skipped = header is null ? 0 : 1;
        return rows.Take(skipped).Any(row => Array.Exists(row.Fields, HasBlanks))
            || rows.Skip(skipped).All(row => row.Fields.Where((_, column) => column != columns.Key).Any(HasBlanks));
    }

    private LogEntry Parse(TableRow row)
    {
        var count = row.Fields.Length;
        var problem = row.Problem
            ?? (row.Text.Contains('\0', StringComparison.Ordinal) ? "not text"
                : count < columns.Needed ? $"{count} field{(count == 1 ? "" : "s")} instead of {columns.Needed}" : null);
        var operation = columns.Op < 0 ? Operations.Read : row[columns.Op].Trim();
        return new LogEntry(row.Line, row.Text)
        {
            Problem = problem,
            Time = time(row),
            Operation = operation,
            Keys = [new KeyAccess(row[columns.Key], Operations.IsWrite(operation))],
            Client = columns.Client >= 0 && columns.Client < count ? row[columns.Client] : null,
        };
    }
}
