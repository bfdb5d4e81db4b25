using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Segments that each exceed the threshold of 100. The comfort zone of a node is 700.</summary>
public sealed class SeparationTests
{
    private static readonly PlanningOptions Options = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Two_that_overload_their_node_are_separated_with_and_without_a_forecast(bool hasForecast)
    {
        var result = Run(new ClusterCase { HasForecast = hasForecast }.With(1, 400, 400).With(2, 10).Plan());

        Assert.Equal(ClusterCase.Shard(2), Assert.Single(result.Plan!.Moves).To);
        Assert.Equal([400.0, 410.0], After(result));
        Assert.Equal([0.4, 0.41], result.Nodes.Select(n => Math.Round(n.After, 3)));
        Assert.Equal(result.Figures.MinutesOverBefore, result.Figures.GainMinutes);
    }

    [Fact]
    public void The_reason_names_the_shard_that_the_plan_takes_over_its_threshold() =>
        Assert.EndsWith("; s-02 rises to 410 millicores.", Run(new ClusterCase().With(1, 400, 400).With(2, 10).Plan()).Reason);

    [Fact]
    public void Three_get_a_shard_each_even_on_a_node_with_headroom() => Assert.Equal(
        [150.0, 155.0, 160.0], After(Run(new ClusterCase { Nodes = 3, Shards = 3 }.With(1, 150, 150, 150).With(2, 5).With(3, 10).Plan())));

    [Fact]
    public void They_end_on_different_nodes_although_a_shard_on_the_same_node_is_emptier() => Assert.All(
        Run(new ClusterCase { Shards = 3 }.With(1, 400, 400).With(2, 50).With(3, 0).Plan()).Nodes,
        n => Assert.InRange(n.After, 0.39, 0.46));

    [Fact]
    public void The_smaller_one_moves_unless_it_is_pinned()
    {
        var input = new ClusterCase { Bytes = [9_000_000, 1000, 1] }.With(1, 400, 400).With(2, 10).Plan();

        Assert.Equal(1, Assert.Single(Run(input).Plan!.Moves).Segment.Value);
        Assert.Equal(0, Assert.Single(Run(input with { Pinned = new HashSet<SegmentId> { new(1) } }).Plan!.Moves).Segment.Value);
    }

    [Fact]
    public void Other_hot_spots_are_removed_by_the_same_plan() => Assert.Equal(
        [400.0, 400.0, 60.0, 90.0],
        After(Run(new ClusterCase { Nodes = 4, Shards = 4 }.With(1, 400, 400).With(3, 60, 60).With(4, 30).Plan())));

    [Fact]
    public void A_plan_of_one_move_still_has_room_for_it() =>
        Assert.Single(Run(new ClusterCase().With(1, 400, 400).With(2, 10).Plan(), new PlanningOptions { MaxMoves = 1 }).Plan!.Moves);

    [Fact]
    public void Once_separated_they_stay() =>
        Assert.Null(Run(new ClusterCase { Nodes = 3, Shards = 3 }.With(1, 400).With(2, 400, 10).Plan()).Plan);

    [Fact]
    public void No_node_is_overloaded_for_it() =>
        Assert.Null(Run(new ClusterCase { Base = n => n == 2 ? 350 : 0 }.With(1, 400, 400).Plan()).Plan);

    [Fact]
    public void A_target_that_would_get_nearly_as_hot_is_spared() =>
        Assert.Null(Run(new ClusterCase().With(1, 110, 110).With(2, 105).Plan()).Plan);

    [Fact]
    public void Segments_that_are_hot_at_different_times_stay_together() =>
        Assert.Null(Run(new ClusterCase { MeasuredRatio = 0, Course = (s, k) => (s + k) % 2 }.With(1, 400, 400).Plan()).Plan);

    [Fact]
    public void A_constraint_keeps_them_together()
    {
        var both = new PlanConstraint("pair", ConstraintKind.Together, new HashSet<SegmentId> { new(0), new(1) }, new HashSet<NodeId>());

        Assert.Null(Run(new ClusterCase().With(1, 400, 400).With(2, 10).Plan() with { Constraints = [both] }).Plan);
    }

    [Fact]
    public void The_plan_keeps_waiting_after_the_next_forecast()
    {
        var input = new ClusterCase().With(1, 400, 400).With(2, 10).Plan();
        var result = Run(input);

        Assert.True(StandingPlan.Stays(result.Plan!, input, result, Options));
    }

    [Theory]
    [InlineData(200, 0, ObjectionKind.Needless)]
    [InlineData(90, 90, ObjectionKind.Harmful)]
    internal void The_move_is_refused_at_its_start_if_the_target_has_become_hot(double one, double other, ObjectionKind kind)
    {
        var result = Run(new ClusterCase().With(1, 150, 150).With(2, 10, 0).Plan());
        var later = new ClusterCase().With(1, 150, 150).With(2, one, other).Plan();

        var objections = MoveReview.Of(later, Options, result.Plan!, Numbers(result.Plan!), result.Basis);

        Assert.Equal(kind, Assert.Single(objections).Value.Kind);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void Random_clusters_with_a_low_threshold_get_sound_plans_that_run_in_full()
    {
        var options = new PlanningOptions { MaxEvaluations = 5000 };
        var gains = Enumerable.Range(1, 40).Select(RandomPlanTests.DrawMore).Select(input => input with
        {
            Scores = input.Scores with { ThresholdMillicores = input.Scores.Segments.Select(s => s.Peak).OrderDescending().ElementAt(8) },
        }).Select(input => Run(input, options).Figures.GainMinutes).ToArray();

        Assert.Contains(gains, minutes => minutes > 0);
    }

    private static IEnumerable<double> After(PlanningResult result) => result.Shards.Select(s => Math.Round(s.AfterMillicores, 2));

    private static HashSet<int> Numbers(Plan plan) => [.. Enumerable.Range(1, plan.ActionCount)];

    private static PlanningResult Run(PlanningInput input, PlanningOptions? options = null)
    {
        var result = Worded.Run(input, options ??= Options);
        Assert.Equal([], PlanVerifier.Violations(input, result, options));
        if (result.Plan is { } plan)
        {
            Assert.Empty(MoveReview.Of(input, options, plan, Numbers(plan), result.Basis));
        }

        return result;
    }
}
