using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Cli.Series;

/// <summary>Counts a table's unusable rows. A few are gaps. More mean that the table is misread, so it is refused.</summary>
internal sealed class UnusableRows
{
    private const int FewRows = 3;
    private const double FewRatio = 0.05;

    private readonly List<(long Line, string Problem)> named = [];
    private long lastLine;
    private long count;

    /// <param name="problem">Starts in lower case and has no full stop.</param>
    public void Add(long line, string problem)
    {
        if (line == lastLine)
        {
            return;
        }

        lastLine = line;
        if (++count <= FewRows)
        {
            named.Add((line, problem));
        }
    }

    /// <param name="rows">Usable or not.</param>
    /// <exception cref="InputException">More than a few rows are unusable.</exception>
    public void Report(long rows, InputWarnings warnings)
    {
        if (count == 0)
        {
            return;
        }

        var first = named[0];
        var text = $"{first.Problem} (unusable rows: {count} of {rows}";
        if (2 * count >= rows || count > Math.Max(FewRows, FewRatio * rows))
        {
            throw new InputException(first.Line, $"{text}, too many to count as gaps)");
        }

        warnings.Add(first.Line, $"{text}, counted as gaps)");
        named[1..].ForEach(row => warnings.Add(row.Line, row.Problem));
    }
}
