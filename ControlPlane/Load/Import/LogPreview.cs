using ShardConsole.ControlPlane.Platform.QueryLogs;

namespace ShardConsole.ControlPlane.Load.Import;

/// <summary>The first lines of a file, cut into columns, for somebody who says what they hold.</summary>
/// <param name="Lines">As they are written.</param>
/// <param name="Guess">What the columns seem to hold; time or key may be missing (-1).</param>
public sealed record LogPreview(IReadOnlyList<string> Lines, LogColumns Guess)
{
    /// <summary>Lines that are shown.</summary>
    public const int Rows = 6;

    /// <summary>Columns that are shown; a log has few.</summary>
    public const int Columns = 20;

    /// <summary>What most reads are called: by them, and by writes, a column of operations is known.</summary>
    private static readonly string[] Reads = ["GET", "READ", "R", "HEAD", "MGET", "GETS", "EXISTS", "HGET", "HGETALL", "SELECT"];

    /// <summary>The preview of a file's first lines.</summary>
    public static LogPreview Of(IReadOnlyList<string> lines)
    {
        // What cuts every line into most pieces, the usual ones first.
        var separator = LogColumns.Separators.MaxBy(s => lines.Select(l => LogColumns.Split(l, s)?.Count ?? 1).DefaultIfEmpty(1).Min());
        return new LogPreview(lines, Guessed(lines, separator));
    }

    /// <summary>The same lines, cut otherwise.</summary>
    public LogPreview CutBy(char separator) => this with { Guess = Guessed(Lines, separator) };

    /// <summary>The fields of the lines; as many in each.</summary>
    public IReadOnlyList<IReadOnlyList<string>> Fields(char separator)
    {
        var rows = Lines.Select(l => LogColumns.Split(l, separator) ?? [l]).ToArray();
        var width = Math.Min(Columns, rows.Select(r => r.Count).DefaultIfEmpty(0).Max());
        return [.. rows.Select(r => Enumerable.Range(0, width).Select(i => i < r.Count ? r[i] : "").ToArray())];
    }

    // The first line may be a heading: what it names goes first, and the others are judged without it.
    private static LogColumns Guessed(IReadOnlyList<string> lines, char separator)
    {
        var all = new LogPreview(lines, LogColumns.Default).Fields(separator);
        var named = lines.Count > 0 ? LogColumns.Named(lines[0], separator) : null;
        var rows = all.Skip(1).DefaultIfEmpty(all.Count > 0 ? all[0] : []).ToArray();
        var free = Enumerable.Range(0, rows[0].Count).Select(i => (Column: i, Values: rows.Select(r => r[i].Trim()).ToArray())).ToList();
        int Take(int? known, Func<string[], bool> fits)
        {
            // Of several that fit the one whose values differ most: a key does, the name of a shop does not.
            var found = known >= 0 ? known.Value : free.Where(c => fits(c.Values)).OrderByDescending(c => c.Values.Distinct(StringComparer.Ordinal).Count()).Select(c => c.Column).FirstOrDefault(-1);
            free.RemoveAll(c => c.Column == found);
            return found;
        }

        var time = Take(named?.Time, v => v.All(t => LogLineParser.TryTime(t, out var at) && at.Year > 1990));
        var op = Take(named?.Op, v => v.Any(t => LogLineParser.IsWrite(t) || Reads.Contains(t, StringComparer.OrdinalIgnoreCase)));
        var client = Take(named?.Client, _ => false);
        return new LogColumns(separator, time, Take(named?.Key, v => v.All(t => t.Length > 0)), op, client);
    }
}
