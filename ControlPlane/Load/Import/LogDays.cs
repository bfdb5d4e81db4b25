using System.Runtime.InteropServices;

namespace ShardConsole.ControlPlane.Load.Import;

/// <summary>
/// Rows of a log by day, and from them where it begins and ends. Its earliest and latest row do not tell that: one wrong timestamp would make a log of a day as long as
/// decades, or all its other rows too old. Not safe for concurrent use.
/// </summary>
internal sealed class LogDays
{
    /// <summary>Days without a row by which a part of the log stands apart from the rest.</summary>
    public const int ApartDays = 7;

    private const long DaySeconds = 86_400;

    private readonly Dictionary<long, long> rows = [];

    /// <summary>Counts a row.</summary>
    public void Add(DateTimeOffset at) => CollectionsMarshal.GetValueRefOrAddDefault(rows, DayOf(at), out _)++;

    /// <summary>
    /// First and last day of the log, days since 1970. At either end a part does not count that stands apart and has fewer rows than the square root of the largest
    /// part's: one of ten, a hundred of ten thousand and more. There is a row.
    /// </summary>
    public (long First, long Last) Span()
    {
        var parts = new List<(long First, long Last, long Rows)>();
        foreach (var (day, count) in rows.OrderBy(r => r.Key))
        {
            if (parts.Count > 0 && day - parts[^1].Last <= ApartDays)
            {
                parts[^1] = (parts[^1].First, day, parts[^1].Rows + count);
            }
            else
            {
                parts.Add((day, day, count));
            }
        }

        var few = Math.Sqrt(parts.Max(p => p.Rows));
        return (parts.First(p => p.Rows >= few).First, parts.Last(p => p.Rows >= few).Last);
    }

    /// <summary>The day of a moment, days since 1970.</summary>
    public static long DayOf(DateTimeOffset at) => at.ToUnixTimeSeconds() / DaySeconds;
}
