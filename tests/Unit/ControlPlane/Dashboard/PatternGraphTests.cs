using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Patterns;
using ShardConsole.ControlPlane.Dashboard.Pages.Patterns;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.Load.Intake;

namespace ShardConsole.Unit.ControlPlane.Dashboard;

public sealed class PatternGraphTests
{
    // Even segments are of shard 1, odd ones of shard 2.
    private static readonly LinkView[] Links = [Link(2, 4, 10), Link(2, 3, 5), Link(6, 8, 5)];

    [Fact]
    public void In_the_matrix_a_clump_is_a_block_on_the_diagonal()
    {
        var matrix = PatternMatrix.Of(PatternGraph.Of([Link(2, 9, 5), Link(3, 4, 1)], Reports.Map), [new ClumpView([new SegmentId(2), new SegmentId(9)], 5, 1)]);

        Assert.Equal([2, 9, 3, 4], matrix.Segments.Select(s => (int)s.Value));
        Assert.Equal([(0, 1), (1, 0), (2, 3), (3, 2)], matrix.Cells.Select(c => (c.Row, c.Column)).Order());
    }

    [Fact]
    public void Segments_lie_in_the_circles_of_their_shards_and_cut_links_are_told()
    {
        var graph = PatternGraph.Of(Links, Reports.Map);

        Assert.Equal([Reports.S1, Reports.S2], graph.Hulls.Select(h => h.Shard));
        Assert.Equal([2, 3, 4, 6, 8], graph.Dots.Select(d => (int)d.Segment.Value));
        Assert.Equal([(1.0, false), (0.5, true), (0.5, false)], graph.Edges.Select(e => (e.Weight, e.Cut)));
        Assert.All(graph.Dots, d =>
        {
            var hull = graph.Hulls.Single(h => h.Shard == d.Shard);
            Assert.True(Math.Sqrt(Math.Pow(d.X - hull.X, 2) + Math.Pow(d.Y - hull.Y, 2)) < hull.Radius, $"{d.Segment} lies outside of {d.Shard}");
        });
        Assert.All(graph.Hulls, h => Assert.True(h.X - h.Radius >= 0 && h.Y - h.Radius >= 0 && h.X + h.Radius <= PatternGraph.Size && h.Y + h.Radius <= PatternGraph.Size));
    }

    [Fact]
    public void Chains_are_steps_with_a_direction()
    {
        var graph = PatternGraph.OfChains([Chain(4, 2, 9, 3), Chain(1, 9, 3)], Reports.Map);
        var matrix = PatternMatrix.Of(graph, []);

        Assert.Equal([(9, 3, 5.0), (2, 9, 4.0)], graph.Edges.Select(e => ((int)e.One.Segment.Value, (int)e.Other.Segment.Value, e.PerSecond)));
        Assert.True(graph.IsDirected);
        Assert.Equal([2, 3, 9], matrix.Segments.Select(s => (int)s.Value));
        Assert.Equal([(0, 2), (2, 1)], matrix.Cells.Select(c => (c.Row, c.Column)).Order());
    }

    [Fact]
    public void A_key_sets_the_pace_where_its_share_is_no_chance_of_few_samples()
    {
        static HotKeyView Key(double seen, double share) => HotKeyView.Of(new HeavyKey(1, 7, "k", seen + 2, 2, share));

        Assert.True(Key(900, 0.62).SetsThePace);
        Assert.False(Key(5, 0.62).SetsThePace);
        Assert.False(Key(900, 0.4).SetsThePace);
        Assert.Equal(("900 to 902", "900"), (PatternWords.Between(900, 902), PatternWords.Between(900, 900)));
    }

    [Fact]
    public void The_places_do_not_depend_on_the_weights()
    {
        var other = PatternGraph.Of([Link(6, 8, 50), Link(2, 3, 1), Link(2, 4, 2)], Reports.Map);

        Assert.Equal(PatternGraph.Of(Links, Reports.Map).Dots, other.Dots);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(6)]
    [InlineData(12)]
    public void No_name_lies_on_a_line_a_dot_or_another_name(int shards)
    {
        // Each shard holds a clump of three, and every second one is used together with its neighbour and the one after that.
        var map = Reports.Map with { Owners = [.. Reports.Map.Owners.Select((_, i) => new ShardId((ushort)(1 + (i % shards))))] };
        var inside = Enumerable.Range(0, shards).SelectMany(s => new[] { Link(s, s + shards, 5), Link(s + shards, s + (2 * shards), 5), Link(s, s + (2 * shards), 5) });
        var cut = Enumerable.Range(0, shards / 2).SelectMany(s => new[] { Link(2 * s, ((2 * s) + 1) % shards, 1), Link(2 * s, ((2 * s) + 2) % shards, 1) }).Where(l => l.One != l.Other);

        var graph = PatternGraph.Of([.. inside, .. cut], map);

        Assert.Equal(4 * shards, graph.Names.Count);
        Assert.All(graph.Names, name => Assert.True(GraphNames.Room(graph, graph.Names.Where(n => n != name), name) >= 4, $"{name} touches something."));
    }

    [Fact]
    public void Only_the_heaviest_are_drawn_and_none_is_no_graph()
    {
        var many = Enumerable.Range(0, 200).Select(i => Link(i % 31, 31 + (i % 33), 200 - i)).ToList();

        Assert.Equal(PatternGraph.MaxEdges, PatternGraph.Of(many, Reports.Map).Edges.Count);
        Assert.Empty(PatternGraph.Of([], Reports.Map).Hulls);
        Assert.Empty(PatternGraph.Of([Link(1, 9000, 1)], Reports.Map).Edges);
    }

    [Fact]
    public void A_set_of_segments_is_listed_once_whichever_analyses_found_it()
    {
        static SegmentId[] Ids(params ushort[] numbers) => [.. numbers.Select(number => new SegmentId(number))];

        var found = UsedTogether.Of(
            [new(Ids(1, 2, 3), 9, 1)], [new(Ids(3, 1, 2), 9, 3, 1, 9), new(Ids(49, 9, 12), 9, 2, 1, 9)],
            [new(new(1), new(2), 9, 4, 9), new(new(3), new(9), 9, 1, 9)]);

        Assert.Equal(["3>1>2", "49>9>12", "3,9"], found.Select(set => string.Join(set.IsSequence ? '>' : ',', set.Segments)));
    }

    private static ChainView Chain(double perSecond, params int[] segments) => new([.. segments.Select(s => new SegmentId((ushort)s))], perSecond, perSecond, 1, 9);

    private static LinkView Link(int one, int other, double perSecond) => new(new SegmentId((ushort)one), new SegmentId((ushort)other), perSecond, perSecond, 2);
}
