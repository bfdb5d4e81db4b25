using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Cli.Series;

/// <summary>Counts a table's unusable rows. A few are gaps. More mean that the table is misread, so it is refused.</summary>
internal sealed class UnusableRows
{
    private const int FewRows = 3;
    private const double FewRatio = 0.05;

    private (long Line, string Problem) first;
    private long lastLine;
    private long count;

    /// <param name="problem">Starts in lower case and has no full stop.</param>
    public void Add(long line, string problem)
    {
        first = count == 0 ? (line, problem) : first;
        count += line == lastLine ? 0 : 1;
        lastLine = line;
    }

    /// <param name="rows">Usable or not.</param>
    /// <exception cref="InputException">More than a few rows are unusable.</exception>
    public void Report(long rows, InputWarnings warnings)
    {
        if (count == 0)
        {
            return;
        }

        var text = $"{first.Problem} (unusable rows: {count} of {rows}";
        if (2 * count >= rows || count > Math.Max(FewRows, FewRatio * rows))
        {
            throw new InputException(first.Line, $"{text}, too many to count as gaps)");
        }

        warnings.Add(first.Line, $"{text}, counted as gaps)");
    }
}
