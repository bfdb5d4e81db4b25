using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Cli;

/// <summary>Lists the cycles that the forecast command found, by series name. <see cref="Add"/> is safe for concurrent use.</summary>
internal sealed class CycleSummary
{
    private const int MaxLines = 50;
    private const int MaxNameLength = 80;

    private readonly Lock gate = new();
    private readonly SortedList<string, string> listed = new(StringComparer.Ordinal);
    private int count;

    /// <summary>Notes the cycles of one series.</summary>
    public void Add(string series, IReadOnlyList<DetectedCycle> cycles)
    {
        if (cycles.Count == 0)
        {
            return;
        }

        lock (gate)
        {
            count++;
            listed[series] = string.Join(", ", cycles.Select(c => $"every {c.Period}"));
            if (listed.Count > MaxLines)
            {
                listed.RemoveAt(MaxLines);
            }
        }
    }

    /// <summary>Writes the list; nothing where no series has a cycle.</summary>
    public void WriteTo(TextWriter writer)
    {
        if (count == 0)
        {
            return;
        }

        writer.WriteLine($"Found cycles other than the day and the week in {count} series:");
        foreach (var (series, periods) in listed)
        {
            var printable = string.Concat(series.Take(MaxNameLength).Select(c => char.IsControl(c) ? '?' : c));
            writer.WriteLine($"  {printable}: {periods}");
        }

        if (count > listed.Count)
        {
            writer.WriteLine($"  and {count - listed.Count} more");
        }
    }
}
