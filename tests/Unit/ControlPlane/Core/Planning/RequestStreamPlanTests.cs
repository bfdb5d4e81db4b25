using ShardConsole.ControlPlane.Core.Patterns;
using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Four connections read four pairs of segments in random order. Segments 2n and 2n + 1 are a pair.</summary>
public sealed class RequestStreamPlanTests
{
    private static readonly PatternOptions Patterns = new() { Streams = 64 };

    [Theory]
    [InlineData(0.05, 4)]
    [InlineData(0.05, 200)]
    [InlineData(1, 4)]
    [InlineData(1, 200)]
    public void No_plan_splits_a_pair_that_fits(double backToBack, double requestsPerSecond) => Assert.All(Enumerable.Range(1, 12), seed =>
    {
        var random = new Random(seed);
        var sketch = Sample(random, backToBack);
        var links = SeparationCosts.Of(Clumps.Links(sketch, Patterns), ChainFinder.Find(sketch, Patterns))
            .Select(l => new SegmentLink(new((ushort)l.One), new((ushort)l.Other), l.Weight * requestsPerSecond / sketch.Total));
        var cluster = new ClusterCase { Nodes = 3, Shards = 3 }
            .With(1, [.. Enumerable.Range(0, 8).Select(_ => 14 + (10 * random.NextDouble()))]).With(2, random.Next(40)).With(3, 10);

        var result = Planner.Run(cluster.Plan() with { Links = [.. links] }, new PlanningOptions());

        Assert.All(result.Shards, shard => Assert.InRange(shard.AfterMillicores, 0, cluster.Threshold));
        Assert.All(result.Plan!.Moves.GroupBy(move => (move.Segment.Value / 2, move.To)), pair => Assert.Equal(2, pair.Count()));
    });

    [Fact]
    public void Pairs_that_follow_each_other_by_chance_are_no_chain() => Assert.Equal(
        ["0 1", "2 3", "4 5", "6 7"],
        ChainFinder.Find(Sample(new Random(1), backToBack: 1), Patterns).Select(chain => string.Join(' ', chain.Segments)).Order());

    /// <param name="backToBack">The share of the pairs that follow their connection's previous one without a pause.</param>
    private static AccessSketch Sample(Random random, double backToBack)
    {
        var (sketch, clocks) = (new AccessSketch(64, Patterns), new long[4]);
        for (var i = 0; i < 2400; i++)
        {
            var (connection, first) = (random.Next(4), 2 * random.Next(4));
            clocks[connection] += random.NextDouble() < backToBack ? 5 : 2 * Patterns.WindowMs;
            sketch.Add((ulong)connection + 1, clocks[connection], first, (ulong)first, null);
            sketch.Add((ulong)connection + 1, clocks[connection] + 1, first + 1, (ulong)first + 1, null);
        }

        return sketch;
    }
}
