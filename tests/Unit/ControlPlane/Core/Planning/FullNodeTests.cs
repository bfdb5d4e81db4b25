using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Nodes of 1,000 millicores, when the forecast and the measurement disagree.</summary>
public sealed class FullNodeTests
{
    private static readonly PlanningOptions Options = new();

    [Fact]
    public void A_full_node_is_relieved_by_measured_room_whatever_is_predicted_for_it()
    {
        var input = new ClusterCase { Threshold = 840, Course = (segment, _) => segment == 4 ? 5 : 1 }
            .With(1, 250, 250, 250, 250).With(2, 200).Plan();

        var result = Worded.Run(input, Options);

        Assert.True(result.Basis.IsUrgent);
        Assert.InRange(result.Nodes[0].After, 0, 0.75);
        Assert.Empty(PlanVerifier.Violations(input, result, Options));
        Assert.Empty(MoveReview.Of(input, Options, result.Plan!, result.Plan!.Moves.Select(move => move.Number).ToHashSet(), result.Basis));
    }

    [Fact]
    public void A_segment_moves_on_from_a_full_node_during_its_cooldown_but_never_back()
    {
        var cluster = new ClusterCase { Nodes = 3, Shards = 3, Threshold = 840 }.With(1, 500, 480).With(2, 50).With(3, 300);
        PastMove Arrived(ushort segment) => new(new SegmentId(segment), ClusterCase.Shard(2), ClusterCase.Shard(1), ClusterCase.Now);

        var result = Worded.Run(cluster.Plan() with { Past = [Arrived(0), Arrived(1)] }, Options);

        Assert.Equal(ClusterCase.Shard(3), Assert.Single(result.Plan!.Moves, move => move.From == ClusterCase.Shard(1)).To);
    }

    [Fact]
    public void A_forecast_that_does_not_fit_is_spread_evenly_and_the_plan_says_so()
    {
        var input = new ClusterCase { Threshold = 840, Course = (segment, step) => segment < 8 && step is >= 6 and < 9 ? 10 : 1 }
            .With(1, [.. Enumerable.Repeat(30.0, 8)]).With(2, 10).Plan();

        var result = Worded.Run(input, Options);

        Assert.Equal([1.2, 1.21], result.Nodes.Select(node => Math.Round(node.After, 2)).Order());
        Assert.EndsWith("The cluster cannot carry this load.", result.Reason, StringComparison.Ordinal);
        Assert.Empty(PlanVerifier.Violations(input, result, Options));
        Assert.Empty(MoveReview.Of(input, Options, result.Plan!, result.Plan!.Moves.Select(move => move.Number).ToHashSet(), result.Basis));
    }

    [Fact]
    public void An_uncertain_peak_is_not_spread_beyond_what_the_target_can_carry()
    {
        var input = new ClusterCase
        {
            Threshold = 840,
            Spread = 0.25,
            Correlation = 1,
            Course = (segment, step) => segment < 8 && step is >= 6 and < 9 ? 10 : 1,
        }.With(1, [.. Enumerable.Repeat(30.0, 8)]).With(2, 10).Plan();

        Assert.InRange(Worded.Run(input, Options).Nodes[1].After, 0, 0.9);
    }

    [Theory]
    [InlineData(650, false)]
    [InlineData(750, true)]
    public void Only_a_mean_that_does_not_fit_asks_for_a_node(double load, bool isTooSmall)
    {
        var cluster = new ClusterCase { Threshold = 840, Spread = 0.25, Correlation = 1 }
            .With(1, load / 2, load / 2).With(2, load / 2, load / 2);

        var result = Worded.Run(cluster.Plan(), Options);

        Assert.Equal(
            (isTooSmall, isTooSmall), (result.Shortage is not null, result.Reason.Contains("add a node", StringComparison.Ordinal)));
    }
}
