namespace ShardConsole.ControlPlane.Dashboard.Pages.Patterns;

/// <summary>A name in the graph.</summary>
/// <param name="X">Middle of the text.</param>
/// <param name="Y">Middle of the text.</param>
internal sealed record GraphName(string Text, double X, double Y);

/// <summary>Puts the names of shards and segments where lines, dots and other names are farthest.</summary>
internal static class GraphNames
{
    /// <summary>Segments that all get their number; beyond them numbers would lie over each other.</summary>
    public const int MostNamed = 40;

    /// <summary>Half of the room that a letter or a digit takes.</summary>
    private const double HalfLetter = 3.4;

    /// <summary>From the middle of a dot to that of its number, beside and above it.</summary>
    private const double Near = 12;

    /// <summary>What more room than this is worth nothing: then the first place is taken.</summary>
    private const double Ample = 8;

    /// <summary>The names of all shards, then those of the segments.</summary>
    public static IReadOnlyList<GraphName> Of(PatternGraph graph)
    {
        var names = new List<GraphName>();
        foreach (var hull in graph.Hulls)
        {
            // Beside a circle its square has room in the corners.
            var text = hull.Shard.ToString();
            var (across, up) = (hull.Radius + 4 - HalfWidth(text), hull.Radius - 4);
            names.Add(Freest(graph, names, text, [(hull.X - across, hull.Y - up), (hull.X + across, hull.Y - up), (hull.X - across, hull.Y + up), (hull.X + across, hull.Y + up)]));
        }

        foreach (var dot in graph.Dots.Count <= MostNamed ? graph.Dots : [])
        {
            var text = dot.Segment.ToString();
            var (beside, aslant) = (Near - 4 + HalfWidth(text), 4 + HalfWidth(text));
            names.Add(Freest(graph, names, text,
            [
                (dot.X + beside, dot.Y), (dot.X - beside, dot.Y), (dot.X, dot.Y - Near), (dot.X, dot.Y + Near),
                (dot.X + aslant, dot.Y - Near), (dot.X - aslant, dot.Y - Near), (dot.X + aslant, dot.Y + Near), (dot.X - aslant, dot.Y + Near),
            ]));
        }

        return names;
    }

    /// <summary>How far a name lies from the nearest line, dot or other name; below about 5 they touch.</summary>
    public static double Room(PatternGraph graph, IEnumerable<GraphName> others, GraphName name)
    {
        var half = HalfWidth(name.Text);
        return new[] { -half, -half / 2, 0, half / 2, half }.Min(along =>
        {
            var x = name.X + along;
            var lines = graph.Edges.Select(e => FromLine(x, name.Y, e.One, e.Other));
            var dots = graph.Dots.Select(d => double.Hypot(x - d.X, name.Y - d.Y) - 3);
            var texts = others.Select(o => double.Hypot(Math.Max(0, Math.Abs(x - o.X) - HalfWidth(o.Text)), name.Y - o.Y) - 5);
            return lines.Concat(dots).Concat(texts).DefaultIfEmpty(double.MaxValue).Min();
        });
    }

    private static GraphName Freest(PatternGraph graph, List<GraphName> others, string text, (double X, double Y)[] places) =>
        places.Select(p => new GraphName(text, p.X, p.Y)).MaxBy(name => Math.Min(Ample, Room(graph, others, name)))!;

    private static double HalfWidth(string text) => HalfLetter * text.Length;

    private static double FromLine(double x, double y, GraphDot one, GraphDot other)
    {
        var (dx, dy) = (other.X - one.X, other.Y - one.Y);
        var length = (dx * dx) + (dy * dy);
        var along = length > 0 ? Math.Clamp((((x - one.X) * dx) + ((y - one.Y) * dy)) / length, 0, 1) : 0;
        return double.Hypot(x - one.X - (along * dx), y - one.Y - (along * dy));
    }
}
