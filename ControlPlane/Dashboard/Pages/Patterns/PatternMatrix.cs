using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Patterns;

/// <summary>A cell of the matrix: two segments that are used together.</summary>
internal sealed record MatrixCell(int Row, int Column, GraphEdge Edge);

/// <summary>The links of a graph as a matrix of segments by segments. The segments of a clump stand beside each other, so a clump is a block on the diagonal. Pure.</summary>
internal sealed record PatternMatrix(IReadOnlyList<SegmentId> Segments, IReadOnlyList<MatrixCell> Cells)
{
    /// <summary>The matrix of what a graph draws. Both halves are filled; where the graph has directions, a row tells what comes after its segment.</summary>
    /// <param name="clumps">Heaviest first; segments of none stand behind them, by number.</param>
    public static PatternMatrix Of(PatternGraph graph, IReadOnlyList<ClumpView> clumps)
    {
        var clumpOf = clumps.SelectMany((clump, i) => clump.Segments.Select(s => (Segment: s, Clump: i))).DistinctBy(p => p.Segment).ToDictionary(p => p.Segment, p => p.Clump);
        SegmentId[] segments = [.. graph.Dots.Select(d => d.Segment).OrderBy(s => clumpOf.GetValueOrDefault(s, int.MaxValue)).ThenBy(s => s)];
        var place = segments.Select((s, i) => (s, i)).ToDictionary(p => p.s, p => p.i);
        return new PatternMatrix(
            segments,
            [
                .. graph.Edges.Select(e => new MatrixCell(place[e.One.Segment], place[e.Other.Segment], e)),
                .. graph.IsDirected ? [] : graph.Edges.Select(e => new MatrixCell(place[e.Other.Segment], place[e.One.Segment], e)),
            ]);
    }
}
