using ShardConsole.ControlPlane.Core.Patterns;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Core.Patterns;

public sealed class SeparationCostsTests
{
    [Fact]
    public void Each_step_of_a_chain_adds_to_the_co_accesses_of_its_pair() =>
        Assert.Equal([(2, 5, 50.0), (5, 7, 20.0), (1, 3, 9.0)], SeparationCosts.Of([Link(2, 5, 30), Link(1, 3, 9)], [Chain(20, 7, 5, 2)]));

    [Fact]
    public void A_step_that_overlapping_chains_share_counts_once() =>
        Assert.Equal([(1, 2, 20.0), (2, 3, 20.0), (3, 4, 15.0)], SeparationCosts.Of([], [Chain(20, 1, 2, 3), Chain(15, 2, 3, 4)]));

    [Theory]
    [InlineData(0, 1, 2)]
    [InlineData(3, 2, 0)]
    public void Of_two_equally_co_accessed_pairs_the_planner_splits_the_one_that_is_no_chain(int first, int second, int moved)
    {
        var costs = SeparationCosts.Of([Link(0, 1, 5), Link(2, 3, 5)], [Chain(5, first, second)]);
        var input = new ClusterCase().With(1, 27, 27, 27, 27).With(2, 45).Plan() with
        {
            Links = [.. costs.Select(c => new SegmentLink(new SegmentId((ushort)c.One), new SegmentId((ushort)c.Other), c.Weight))],
        };

        var plan = Planner.Run(input, new PlanningOptions()).Plan!;

        Assert.Equal(moved, Assert.Single(plan.Moves).Segment.Value);
    }

    private static AccessLink Link(int one, int other, double weight) => new(one, other, weight, Lift: 10);

    private static AccessChain Chain(double count, params int[] segments) => new(segments, count, Confidence: 1, Lift: 10);
}
