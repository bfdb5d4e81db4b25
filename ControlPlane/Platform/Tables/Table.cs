using System.Text;

namespace ShardConsole.ControlPlane.Platform.Tables;

/// <param name="Line">The row's first line, from 1.</param>
/// <param name="Text">That line as it is written.</param>
/// <param name="Problem">Why the row has no fields; otherwise null.</param>
internal readonly record struct TableRow(long Line, string Text, string[] Fields, string? Problem = null)
{
    /// <summary>A field; empty if the row has no such column.</summary>
    public string this[int column] => (uint)column < (uint)Fields.Length ? Fields[column] : "";

    /// <summary>Spreadsheets write rows of bare separators.</summary>
    public bool IsEmpty => Problem is null && Array.TrueForAll(Fields, string.IsNullOrWhiteSpace);
}

/// <summary>The rows of delimited text. Empty rows and repeats of the header are skipped.</summary>
/// <param name="trim">Whether blanks outside quotes belong to the separator.</param>
internal sealed class Table(InputLines lines, char separator, bool trim = true)
{
    /// <summary>In the order of preference.</summary>
    public static readonly IReadOnlyList<char> Separators = [',', ';', '\t', '|', ' '];

    /// <summary>Rows that are searched for the header.</summary>
    private const int HeaderRows = 50;

    private const int SampleRows = 200;

    /// <summary>Line breaks inside the quoted fields of one row.</summary>
    private const int MaxLineBreaks = 100;

    private readonly CsvSplitter splitter = new(separator, trim);
    private string? header;

    public char Separator => separator;

    /// <summary>For a summary.</summary>
    public string Format => separator switch
    {
        ',' => "CSV",
        ';' => "semicolon-separated text",
        '\t' => "tab-separated text",
        '|' => "pipe-separated text",
        _ => "space-separated text",
    };

    /// <summary>Finds the separator and the header below any title rows. Consumes nothing.</summary>
    /// <remarks>CsvHelper's detection only counts characters, so title rows and keys such as a|b|c|d mislead it.</remarks>
    /// <param name="score">How well a row serves as the header of the rows after it; 0 if it is none. Of equals, the first wins.</param>
    public static (Table Table, TableRow Header)? FindHeader(InputLines lines, Func<TableRow, IEnumerable<TableRow>, int> score)
    {
        (Table, TableRow)? found = null;
        var best = 0;
        foreach (var table in Separators.Select(separator => new Table(lines, separator)))
        {
            var rows = table.Sample();
            for (var i = 0; i < Math.Min(rows.Count, HeaderRows); i++)
            {
                var points = rows[i].Fields.Length < 2 ? 0 : score(rows[i], rows.Skip(i + 1));
                (found, best) = points > best ? ((table, rows[i]), points) : (found, best);
            }
        }

        return found;
    }

    /// <summary>The rows that are yet to be read, as far as the look ahead goes. Consumes nothing.</summary>
    public IEnumerable<TableRow> Ahead()
    {
        for (var offset = 0; lines.Peek(offset++) is { } line;)
        {
            if (Parse(line, ref offset) is { } row)
            {
                yield return row;
            }
        }
    }

    /// <summary>The first of <see cref="Ahead"/>.</summary>
    public List<TableRow> Sample() => [.. Ahead().Take(SampleRows)];

    /// <summary>Consumes the header and all rows above it.</summary>
    public void SkipHeader(TableRow row)
    {
        while (Read() is { } skipped && skipped.Line < row.Line)
        {
            // A title.
        }

        header = row.Text;
    }

    /// <summary>The next row; null after the last.</summary>
    public TableRow? Read()
    {
        while (lines.Read() is { } line)
        {
            var further = 0;
            var row = Parse(line, ref further);
            for (; further > 0; further--)
            {
                lines.Read();
            }

            if (row is not null)
            {
                return row;
            }
        }

        return null;
    }

    // The offset is that of the next line in the look ahead. It is advanced if the row has several lines.
    private TableRow? Parse(TextLine line, ref int offset)
    {
        if (line.IsBlank || line.Text == header)
        {
            return null;
        }

        if (line.IsTooLong)
        {
            return new TableRow(line.Number, line.Text, [], InputLines.TooLong);
        }

        if ((splitter.Split(line.Text) ?? Continue(line, ref offset)) is not { } fields)
        {
            return new TableRow(line.Number, line.Text, [], "a quote is not closed");
        }

        var row = new TableRow(line.Number, line.Text, trim && separator == ' ' ? Array.FindAll(fields, f => f.Length > 0) : fields);
        return row.IsEmpty ? null : row;
    }

    // Joins lines only if they form a well-formed record. Otherwise the quote is a stray one, and costs only its own line.
    private string[]? Continue(TextLine line, ref int offset)
    {
        var record = new StringBuilder(line.Text);
        for (var i = 0; i < MaxLineBreaks && lines.Peek(offset + i) is { } next; i++)
        {
            if (record.Length + next.Text.Length >= InputLines.MaxLength)
            {
                return null;
            }

            record.Append(line.End).Append(next.Text);
            line = next;
            if (next.Text.Contains('"', StringComparison.Ordinal) && splitter.Split(record.ToString()) is { } fields)
            {
                offset += splitter.HasStrayQuote ? 0 : i + 1;
                return splitter.HasStrayQuote ? null : fields;
            }
        }

        return null;
    }
}
