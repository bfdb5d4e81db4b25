using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Segments that are asked for together move together where they fit.</summary>
public sealed class ClumpTests
{
    private static readonly PlanningOptions Options = new();

    // s-01 is over its threshold of 100 by one of its segments of 30; the last one may not move.
    private static PlanningInput Case(double perSecond) => new ClusterCase { Nodes = 2, Bytes = [1_000_000, 2_000_000, 3_000_000, 1, 1] }.With(1, 30, 30, 30, 20).With(2, 5).Plan() with
    {
        Pinned = new HashSet<SegmentId> { new(2), new(3) },
        Links = [new SegmentLink(new SegmentId(0), new SegmentId(1), perSecond)],
    };

    [Theory]
    [InlineData(50)]
    [InlineData(0.01)]
    public void A_clump_moves_as_one(double perSecond)
    {
        var moves = Run(Case(perSecond)).Plan!.Moves;

        Assert.Equal([(0, 1), (1, 1)], moves.Select(m => ((int)m.Segment.Value, m.Clump ?? 0)).Order());
    }

    [Fact]
    public void It_is_torn_where_co_accesses_have_no_price()
    {
        var move = Assert.Single(Worded.Run(Case(50), Options with { BytesPerCoAccess = 0 }).Plan!.Moves);

        Assert.Equal((0, null), (move.Segment.Value, move.Clump));
    }

    [Fact]
    public void It_is_torn_where_no_target_takes_all_of_it()
    {
        var input = new ClusterCase { Nodes = 2 }.With(1, 60, 60).With(2, 30).Plan() with { Links = [new SegmentLink(new SegmentId(0), new SegmentId(1), 50)] };

        Assert.Single(Run(input).Plan!.Moves);
    }

    [Fact]
    public void A_segment_of_no_clump_goes_rather_than_one_that_would_tear_one()
    {
        var input = new ClusterCase { Nodes = 2, Bytes = [1, 1, 3_000_000, 1] }.With(1, 40, 40, 40).With(2, 5).Plan() with { Links = [new SegmentLink(new SegmentId(0), new SegmentId(1), 50)] };

        Assert.Equal(new SegmentId(2), Assert.Single(Run(input).Plan!.Moves).Segment);
    }

    [Fact]
    public void A_clump_is_no_larger_than_its_limit_and_grows_by_its_strongest_links()
    {
        var clumps = new PlanClumps([.. Enumerable.Range(1, 20).Select(i => new SegmentLink(new SegmentId(0), new SegmentId((ushort)i), i))]);

        Assert.Equal([0, 14, 15, 16, 17, 18, 19, 20], clumps.Around(0, _ => true));
        Assert.Equal([0, 1, 2], clumps.Around(0, s => s < 3));
        Assert.Equal([5], clumps.Around(5, s => s > 5));
    }

    [Fact]
    public void A_group_that_fits_nowhere_is_cut_at_its_weakest_link()
    {
        var input = new ClusterCase().With(1, 30, 30, 30, 30).With(2, 5).Plan() with
        {
            Links = [new(new(0), new(2), 0.6), new(new(2), new(1), 0.3), new(new(1), new(3), 0.6)],
        };

        Assert.Matches("^(0 2|1 3)$", string.Join(' ', Run(input).Plan!.Moves.Select(move => move.Segment.Value)));
    }

    [Fact]
    public void Incidental_links_do_not_join_groups() => Assert.Equal(
        [0, 1], new PlanClumps([new(new(0), new(1), 600), new(new(1), new(2), 10), new(new(2), new(3), 600)]).Around(0, _ => true));

    [Fact]
    public void The_rest_of_a_group_follows_its_first_segment_even_if_that_was_relief_enough()
    {
        var plan = Run(Case(50)).Plan!;
        var begun = Case(50) with { UnderWay = [new MoveUnderWay(plan.Moves[0].Segment, plan.Moves[0].From, plan.Moves[0].To)] };

        Assert.Empty(MoveReview.Of(begun, Options, plan, new HashSet<int> { 2 }, PlanBasis.Forecast));
    }

    private static PlanningResult Run(PlanningInput input)
    {
        var result = Worded.Run(input, Options);
        Assert.Equal([], PlanVerifier.Violations(input, result, Options));
        return result;
    }
}
