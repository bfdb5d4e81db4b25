using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Platform.QueryLogs;

/// <summary>How a delimited log is laid out, as its header or its values show.</summary>
/// <param name="Columns">Time and key may be missing.</param>
/// <param name="Header">Null if it has none.</param>
/// <param name="IsGuess">Several columns could be the key.</param>
internal sealed record LogLayout(LogColumns Columns, TableRow? Header, bool IsGuess = false)
{
    /// <summary>Twitter's cache traces: seconds, key, key size, value size, client, operation, TTL.</summary>
    public static readonly LogColumns CacheTrace = new(',', 0, 1, 5, 4);

    /// <summary>Consumes nothing.</summary>
    public static LogLayout Detect(InputLines lines, ReadOptions options)
    {
        if (options.HasColumnList && LogColumns.Parse(options.Columns) is { } given)
        {
            return Given(lines, given);
        }

        // A header further down than the first request belongs to a second file that was appended.
        var firstRequest = Table.Separators.Except([' ']).SelectMany(s => new Table(lines, s).Sample().Where(IsRequest).Take(1))
            .Select(row => row.Line).DefaultIfEmpty(long.MaxValue).Min();
        if (Table.FindHeader(lines, (row, next) => row.Line >= firstRequest ? 0 : Score(row, next, options)) is var (table, header))
        {
            var named = LogColumns.Named(header.Fields, table.Separator, options.Columns);
            return Complete(named, [.. table.Sample().Where(row => row.Line > header.Line)], header);
        }

        // Any text has spaces, so they count as separators only around an operation.
        return Table.Separators.Select(separator => Guess(new Table(lines, separator)))
            .Where(found => found.Columns is { IsComplete: true } and not { Separator: ' ', Op: < 0 })
            .OrderBy(found => found.Columns.Op < 0).FirstOrDefault() ?? new LogLayout(LogColumns.Default, null);
    }

    /// <summary>The layout that the values suggest with this table's separator.</summary>
    public static LogLayout Guess(Table table)
    {
        var rows = table.Sample();
        return Most(rows, IsCacheTrace) ? new LogLayout(CacheTrace with { Separator = table.Separator }, null)
            : Complete(new LogColumns(table.Separator, -1, -1, -1, -1), rows, null);
    }

    private static LogLayout Given(InputLines lines, LogColumns given)
    {
        bool HasTime(TableRow row) => row.Fields.Length >= given.Needed && TimeText.IsTime(row[given.Time].Trim());

        var (separator, rows) = Table.Separators.Prepend(given.Separator).Select(s => (s, Rows: new Table(lines, s).Sample()))
            .FirstOrDefault(tried => tried.Rows.Exists(HasTime), (given.Separator, []));

        // The given columns replace the header: the first row, or one below a title that names the timestamp.
        var above = rows.TakeWhile(row => !HasTime(row)).ToList();
        var header = above.Count == 0 ? -1 : Math.Max(0, above.FindIndex(row => ColumnRole.Time.Find(row.Fields) >= 0));
        return new LogLayout(given with { Separator = separator }, header < 0 ? null : above[header]);
    }

    private static int Score(TableRow row, IEnumerable<TableRow> next, ReadOptions options)
    {
        var named = LogColumns.Named(row.Fields, ',', options.Columns);
        if ((named.Time < 0 && named.Key < 0) || Array.Exists(row.Fields, TimeText.IsClearlyTime))
        {
            return 0;
        }

        var time = TimeColumn.Selector(row.Fields, named.Time);
        var hasTimes = next.Take(5).Any(below => named.Time >= 0 ? TimeText.IsTime(time(below)) : IsRequest(below));
        return (hasTimes ? 2 : 0) + (named.IsComplete ? 3 : 0);
    }

    // Fills in the columns that the header does not name.
    private static LogLayout Complete(LogColumns named, List<TableRow> rows, TableRow? header)
    {
        var width = rows.CountBy(row => row.Fields.Length)
            .OrderByDescending(n => n.Value).ThenByDescending(n => n.Key).FirstOrDefault().Key;
        var free = Enumerable.Range(0, Math.Min(width, LogColumns.Most)).Except([named.Time, named.Key, named.Op, named.Client]).ToList();
        int Take(int known, int usual, Func<string, bool> fitsUsual, Func<string, bool> fits)
        {
            var column = known >= 0 ? known
                : free.Contains(usual) && Most(rows, row => fitsUsual(row[usual].Trim())) ? usual
                : free.FirstOrDefault(other => Most(rows, row => fits(row[other].Trim())), -1);
            free.Remove(column);
            return column;
        }

        var time = Take(named.Time, 0, TimeText.IsClearlyTime, TimeText.IsClearlyTime);

        // Seconds since the start of a trace look like any other number, so they count in the first column only.
        time = Take(time, 0, TimeText.IsTime, _ => false);
        var op = Take(named.Op, 2, Operations.IsKnown, Operations.IsKnown);
        free.RemoveAll(column => rows.TrueForAll(row => string.IsNullOrWhiteSpace(row[column])));
        var columns = named with { Time = time, Op = op };
        if (time < 0 || named.Key >= 0)
        {
            return new LogLayout(columns, header);
        }

        if (time == 0 && free.Contains(1) && (op == 2 || (op < 0 && free.Contains(2) && named.Separator != ' ')))
        {
            // The documented order. Operations may have any name, and further columns are ignored.
            return new LogLayout(columns with { Key = 1, Op = 2 }, header, IsGuess: header is not null && op < 0);
        }

        var key = free.OrderByDescending(column => rows.DistinctBy(row => row[column]).Count()).FirstOrDefault(-1);
        return new LogLayout(columns with { Key = key }, header, IsGuess: free.Count > 1);
    }

    private static bool Most(List<TableRow> rows, Func<TableRow, bool> fits) => rows.Count > 0 && 2 * rows.Count(fits) >= rows.Count;

    private static bool IsRequest(TableRow row) =>
        row.Fields.Length > 2 && Array.Exists(row.Fields, TimeText.IsTime) && Array.Exists(row.Fields, Operations.IsKnown);

    private static bool IsCacheTrace(TableRow row) =>
        row.Fields is [var time, _, var keySize, var valueSize, _, var op, var ttl] && Operations.IsKnown(op)
        && Array.TrueForAll([time, keySize, valueSize, ttl], field => TimeText.TryNumber(field, out _));
}
