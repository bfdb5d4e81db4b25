using System.Text;
using ShardConsole.NodeAgent.Platform.Probes;

namespace ShardConsole.Simulation;

/// <summary>The sum of the <see cref="PathTally"/> tables of a soak's nodes or runs.</summary>
internal sealed class PathCounts
{
    private const int ShownOverlaps = 4;

    private static readonly RarePath[] All = Enum.GetValues<RarePath>();

    private readonly long[] cells = new long[PathTally.Paths * PathTally.Paths];

    public long this[RarePath path] => cells[PathTally.CellOf(path, path)];

    public void Add(int cell, long count) => Interlocked.Add(ref cells[cell], count);

    public List<RarePath> Missing(IEnumerable<RarePath> expected) => [.. expected.Where(path => this[path] == 0)];

    /// <summary>One line for each expected path and each other that ran, with the paths that it overlapped with most.</summary>
    public string Report(IReadOnlyCollection<RarePath> expected)
    {
        var text = new StringBuilder($"PATH {"",-28}{"runs",9}{"overlaps",10}  most often with\n");
        foreach (var path in All.Where(path => this[path] > 0 || expected.Contains(path)))
        {
            var others = All.Where(other => other != path).Select(other => (Path: other, Count: cells[PathTally.CellOf(path, other)]))
                .Where(other => other.Count > 0).OrderByDescending(other => other.Count).ToList();
            var most = string.Join(", ", others.Take(ShownOverlaps).Select(other => $"{other.Path} {other.Count}"));
            text.AppendLine(null, $"PATH {path,-28}{this[path],9}{others.Sum(other => other.Count),10}  {most}");
        }

        var pairs = All.SelectMany(a => All.Where(b => a < b && this[a] > 0 && this[b] > 0).Select(b => PathTally.CellOf(a, b))).ToList();
        return text.Append(null, $"PATH {pairs.Count(cell => cells[cell] > 0)} of {pairs.Count} pairs overlapped").ToString();
    }
}
