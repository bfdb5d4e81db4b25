using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Three nodes lead four shards each, so the sharding threshold is far below a node's limit. n1 leads s-01.</summary>
public sealed class OwnNodePlanTests
{
    private static readonly PlanningOptions Options = new();

    [Theory]
    [InlineData(230)]
    [InlineData(320)]
    [InlineData(440)]
    public void Nearly_idle_segments_stay_beside_one_that_exceeds_the_threshold_by_itself(double burst)
    {
        var cluster = Cluster();
        foreach (var shard in Enumerable.Range(1, 12))
        {
            cluster.With(shard, [.. Enumerable.Repeat(1.5, 14)]);
        }

        var input = cluster.Plan().WithHistory((segment, ago) => segment < 2 && ago % 24 == 5 && ago < 96 ? burst : 1.5);

        var plan = Planner.Run(input, Options).Plan!;

        Assert.InRange(Assert.Single(plan.Moves).Segment.Value, 0, 1);
    }

    [Fact]
    public void Busy_segments_leave_one_that_exceeds_the_threshold_by_itself()
    {
        var input = Cluster().With(1, 320, 70, 70).Plan() with { Pinned = new HashSet<SegmentId> { new(0) } };

        var plan = Planner.Run(input, Options).Plan!;

        Assert.Equal([1, 2], plan.Moves.Select(move => (int)move.Segment.Value).Order());
    }

    [Fact]
    public void A_node_that_has_just_saturated_gives_hot_keys_to_other_nodes()
    {
        // The newest sample holds only the start of the rise, and the emptiest shards are those of n1.
        var cluster = Cluster(hasForecast: false).With(1, 150, 150, 150, 150);
        foreach (var shard in Enumerable.Range(2, 11))
        {
            cluster.With(shard, shard % 3 == 1 ? 1 : 45);
        }

        var input = cluster.Input();
        var members = input.Members.Select((node, i) => node with { LatestMillicores = i == 0 ? 1000 : 180 });
        var board = Scorer.Run(input with { Members = [.. members] }, new() { ThresholdMillicores = cluster.Threshold });

        var plan = Planner.Run(cluster.Plan() with { Scores = board, Episodes = EpisodeLog.Empty }, Options).Plan!;

        Assert.NotEmpty(plan.Moves);
        Assert.All(plan.Moves, move => Assert.NotEqual(ClusterCase.Node(1), board.Map.Find(move.To)!.PreferredLeader));
    }

    [Fact]
    public void The_reason_names_a_node_that_the_plan_overloads_before_a_shard()
    {
        var input = Cluster().With(1, 200, 200).With(4, 440).With(7, 440).With(2, 175, 175).With(5, 50).With(8, 140)
            .With(3, 200).With(6, 200).Plan();
        var move = new Move(1, new(0), ClusterCase.Shard(1), ClusterCase.Shard(8), 200, 1, "");

        var result = PlanText.Write(Planner.Evaluate(input, Options, [move], []), input.Now);

        Assert.EndsWith("; n2 rises to 74 % of its CPU.", result.Reason);
    }

    private static ClusterCase Cluster(bool hasForecast = true) =>
        new() { Nodes = 3, Shards = 12, Threshold = 210, HasForecast = hasForecast };
}
