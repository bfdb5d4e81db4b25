using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

public sealed class StandingPlanTests
{
    private static readonly PlanningOptions Options = new();

    [Fact]
    public void A_waiting_plan_stays_when_the_newest_forecast_would_choose_another_of_equal_worth()
    {
        var waiting = Worded.Run(Case(40, 41).Plan(), Options).Plan!;
        var input = Case([3_000_000, 1_000_000, 2_000_000, 1], 41, 40).Plan();
        var newer = Worded.Run(input, Options);

        Assert.NotEqual(waiting.Moves[0].Segment, newer.Plan!.Moves[0].Segment);
        Assert.True(StandingPlan.Stays(waiting, input, newer, Options));
    }

    [Fact]
    public void It_gives_way_when_the_newer_one_leaves_clearly_less_overload()
    {
        var waiting = Worded.Run(Case(40, 41).Plan(), Options).Plan!;
        var input = new ClusterCase { Nodes = 4, Shards = 4 }.With(1, 40, 41, 30).With(2, 10).With(3, 80, 80).Plan();

        Assert.False(StandingPlan.Stays(waiting, input, Worded.Run(input, Options), Options));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(30, true)]
    public void A_young_plan_that_leaves_its_overload_gives_way_to_one_that_ends_it(int minutes, bool stays)
    {
        var cluster = new ClusterCase { Nodes = 3, Shards = 3, Threshold = 5000, HasForecast = false };
        var input = cluster.With(1, 250, 250, 250, 250, 250, 250).With(2, 10).With(3, 10).Plan();
        var (waiting, whole) = (Worded.Run(input, Options with { MaxMoves = 2 }).Plan!, Worded.Run(input, Options));

        Assert.Equal(stays, StandingPlan.Stays(waiting, input with { Now = input.Now.AddMinutes(minutes) }, whole, Options));
    }

    [Theory]
    [InlineData(50, false)]
    [InlineData(0.01, false)]
    [InlineData(0, true)]
    public void It_gives_way_when_it_takes_apart_what_is_known_to_be_used_together_by_now(double perSecond, bool stays)
    {
        var waiting = Worded.Run(Case(40, 41).Plan(), Options).Plan!;
        var moved = Assert.Single(waiting.Moves).Segment;
        var input = Case(40, 41).Plan() with { Links = [new SegmentLink(moved, new SegmentId(2), perSecond)] };
        var newer = Worded.Run(input, Options);

        Assert.Equal(stays, newer.Plan!.Moves.Select(m => m.Segment).SequenceEqual([moved]));
        Assert.Equal(stays, StandingPlan.Stays(waiting, input, newer, Options));
    }

    [Fact]
    public void It_gives_way_when_what_it_was_for_is_gone()
    {
        var waiting = Worded.Run(Case(40, 41).Plan(), Options).Plan!;
        var input = Case(10, 11).Plan();

        Assert.False(StandingPlan.Stays(waiting, input, Worded.Run(input, Options), Options));
    }

    [Fact]
    public void It_gives_way_when_its_target_can_no_longer_take_the_segment()
    {
        var waiting = Worded.Run(Case(40, 41).Plan(), Options).Plan!;
        var input = Case(40, 41).Plan() with { Excluded = new HashSet<NodeId> { ClusterCase.Node(2), ClusterCase.Node(3) } };

        Assert.False(StandingPlan.Stays(waiting, input, Worded.Run(input, Options), Options));
    }

    [Fact]
    public void Sizing_advice_says_how_many_nodes_are_missing()
    {
        var small = Worded.Run(new ClusterCase { CpuMillicores = 100 }.With(1, 30, 30, 30).With(2, 30, 30, 30).Plan(), Options);
        var fits = Worded.Run(new ClusterCase { CpuMillicores = 100 }.With(1, 60).With(2, 60).Plan(), Options);

        Assert.Matches("^Too small: .*3 nodes now and has 2 up, limited by CPU. Add 1", small.Advice());
        Assert.Null(fits.Advice());
    }

    [Theory]
    [InlineData(80, "4 primaries now and has 3 up, limited by CPU")]
    [InlineData(10, null)]
    public void Replicas_of_a_Valkey_cluster_count_neither_as_capacity_nor_in_the_imbalance(double load, string? advice)
    {
        double[] parts = [.. Enumerable.Repeat(load / 9, 9)];
        var input = new ClusterCase { Nodes = 6, Shards = 3, CpuMillicores = 100 }.With(1, parts).With(2, parts).With(3, parts).Plan();
        var members = input.Scores.Members.Select((member, i) => member with { IsPrimary = i < 3 }).ToList();

        var result = Worded.Run(input with { Scores = input.Scores with { Members = members } }, Options);

        Assert.Equal(1, result.Figures.BalanceBefore, 3);
        Assert.Equal(advice, result.Advice()?.Split("needs ")[^1].Split('.')[0]);
    }

    [Fact]
    public void Sizing_advice_does_not_take_all_nodes_to_peak_at_once()
    {
        // 62 ± 9.3 mcore on each of ten nodes: 74 of each alone comes one time in ten, of all together 658, and the comfort zones have room for 700.
        var ten = new ClusterCase { Nodes = 10, Shards = 10, CpuMillicores = 100, Threshold = 1000, Spread = 0.15 };
        foreach (var shard in Enumerable.Range(1, 10))
        {
            ten.With(shard, 62);
        }

        Assert.Null(Worded.Run(ten.Plan(), Options).Advice());
    }

    [Fact]
    public void Segments_that_no_node_can_carry_ask_for_no_node() =>
        Assert.Null(Worded.Run(new ClusterCase { CpuMillicores = 100 }.With(1, 90).With(2, 90).Plan(), Options).Advice());

    [Fact]
    public void A_swap_is_found_where_no_single_move_fits()
    {
        // 60 + 55 against a limit of 95: only 60 with 30 and 55 with 40 fit.
        var result = Worded.Run(new ClusterCase { Spread = 0 }.With(1, 60, 55).With(2, 30, 40).Plan(), Options);

        Assert.Equal(2, result.Plan!.Moves.Length);
        Assert.Equal(0, result.Figures.MinutesOverAfter);
    }

    private static ClusterCase Case(double one, double other) =>
        Case([1_000_000, 2_000_000, 3_000_000, 1], one, other);

    private static ClusterCase Case(long[] bytes, double one, double other) =>
        new ClusterCase { Nodes = 3, Shards = 3, Bytes = bytes }.With(1, one, other, 30).With(2, 10);
}
