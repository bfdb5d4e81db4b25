using ShardConsole.ControlPlane.Platform.QueryLogs;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Load.Import;

/// <summary>The first lines of a delimited log, for mapping its columns by hand.</summary>
/// <param name="Guess">What the columns seem to hold; time or key may be missing.</param>
public sealed record LogPreview(IReadOnlyList<string> Lines, LogColumns Guess)
{
    /// <summary>Lines that are shown.</summary>
    public const int Rows = 6;

    /// <summary>Columns that are shown.</summary>
    public const int Columns = 20;

    /// <summary>For a file that has no columns.</summary>
    public static readonly LogPreview None = new([], LogColumns.Default);

    /// <param name="text">The start of the file, as UTF-8.</param>
    public static LogPreview Of(byte[] text)
    {
        var lines = Open(text);
        var layout = LogLayout.Detect(lines, new ReadOptions());
        var shown = lines.Ahead().Where(line => line.Number >= (layout.Header?.Line ?? 0)).Take(Rows);
        return new LogPreview([.. shown.Select(line => RawText.Escape(line.Text))], layout.Columns);
    }

    /// <summary>The same lines with another separator.</summary>
    public LogPreview CutBy(char separator) => this with { Guess = LogLayout.Guess(Split(separator)).Columns };

    /// <summary>The fields of the lines, equally many in each.</summary>
    public IReadOnlyList<IReadOnlyList<string>> Fields(char separator)
    {
        var rows = Split(separator).Sample();
        var width = Math.Min(Columns, rows.Select(row => row.Fields.Length).DefaultIfEmpty(0).Max());
        return [.. rows.Select(row => Enumerable.Range(0, width).Select(column => row[column]).ToArray())];
    }

    private static InputLines Open(byte[] text) => new(new InputFile(new MemoryStream(text), LogReader.MaxBytes));

    // The blank line keeps the lines from being taken for the signature of a binary format.
    private Table Split(char separator) => new(Open(RawText.Encode(new string(' ', 512) + '\n' + string.Join('\n', Lines))), separator);
}
