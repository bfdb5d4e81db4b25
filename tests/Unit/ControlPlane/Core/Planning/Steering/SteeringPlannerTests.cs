using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using static ShardConsole.Unit.ControlPlane.Core.Planning.ClusterCase;

namespace ShardConsole.Unit.ControlPlane.Core.Planning.Steering;

/// <summary>Three nodes with room for 700 mcore each. n1 leads s-01 and s-04, which n2 follows; n2 leads s-02 and s-05, which n3 follows; n3 leads the rest. A shard has one segment.</summary>
public sealed class SteeringPlannerTests
{
    private static readonly PlanningOptions Options = new();

    [Fact]
    public void An_overload_is_answered_with_a_transfer()
    {
        var input = Case().Loaded(620, 100, 100, 150, 0, 0).Plan();

        var result = Run(input, Options)!;

        Assert.Equal([(4, 2)], Led(result));
        Assert.Equal(SteeringPlanner.Kind, result.Plan!.Kind);
        Assert.Matches("^n1 .*77 %.*70 %.*1 leader transfer.*62 %", result.Reason);
    }

    [Fact]
    public void Load_within_the_comfort_zone_is_left_alone() =>
        Assert.Null(SteeringPlanner.Run(Case().Loaded(560, 100, 100, 110, 0, 0).Plan(), Options));

    [Fact]
    public void Not_even_an_empty_segment_moves()
    {
        var input = Case().Loaded(620, 690, 100, 150, 0, 0).Plan() with
        {
            SegmentBytes = new long[6],
            ReplicasChanging = new HashSet<ShardId> { Shard(2) },
        };

        Assert.NotEmpty(Planner.Run(input, Options).Plan!.Moves);
        Assert.Null(SteeringPlanner.Run(input, Options));
    }

    [Theory]
    [InlineData(0.008, true)]
    [InlineData(8, false)]
    public void The_minimum_benefit_scales_the_price_of_a_transfer(double minimum, bool steers)
    {
        var result = SteeringPlanner.Run(Case().Loaded(620, 100, 100, 150, 0, 0).Plan(), Options with { MinReliefPerSteering = minimum });

        Assert.Equal(steers, result is not null);
    }

    [Fact]
    public void A_node_is_relieved_while_the_copy_that_is_to_relieve_it_still_runs()
    {
        var input = Case().Loaded(600, 100, 100, 150, 0, 0).Plan() with { UnderWay = [new MoveUnderWay(new SegmentId(3), Shard(4), Shard(6))] };

        var result = SteeringPlanner.Run(input, Options)!;

        Assert.Null(Worded.Run(input, Options).Plan);
        Assert.Equal([(4, 2)], Led(result));
    }

    [Fact]
    public void A_follower_without_room_hands_one_of_its_own_on_first()
    {
        var result = Run(Case().Loaded(600, 450, 100, 150, 160, 0).Plan(), Options)!;

        Assert.Equal([(2, 3), (4, 2)], Led(result));
        Assert.Contains("Makes room for action 2", result.Plan!.Transfers[0].Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Nobody_is_taken_over_the_limit_even_where_that_would_even_load_out() =>
        Assert.Null(SteeringPlanner.Run(Case().Loaded(900, 600, 690, 150, 0, 0).Plan(), Options));

    [Fact]
    public void What_is_left_at_risk_says_why()
    {
        var result = SteeringPlanner.Run(Case().Loaded(720, 100, 100, 150, 0, 0).Plan(), Options)!;

        Assert.Equal([new TransferRefusal(Shard(1), ClusterCase.Node(1), ClusterCase.Node(2), "n2 would reach 97 % of its CPU at 03:00 (comfort zone 70 %)")], result.TransferRefusals);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Leadership_rests_for_two_minutes_and_may_then_go_straight_back(int minutesAgo, bool steers)
    {
        var input = Case().Loaded(680, 100, 680, 70, 0, 0).Plan() with { PastTransfers = [new PastTransfer(Shard(4), ClusterCase.Node(2), ClusterCase.Node(1), Now.AddMinutes(-minutesAgo))] };

        Assert.Equal(steers, SteeringPlanner.Run(input, Options) is not null);
    }

    [Theory]
    [InlineData(nameof(TransferCause.Steering), 1, 0)]
    [InlineData(nameof(TransferCause.Measured), 0, 1)]
    public void What_steering_did_does_not_make_the_planner_copy_instead(string cause, int transfers, int moves)
    {
        var input = Case().Loaded(680, 100, 680, 70, 0, 0).Plan() with { PastTransfers = [new PastTransfer(Shard(4), ClusterCase.Node(2), ClusterCase.Node(1), Now.AddMinutes(-3), Enum.Parse<TransferCause>(cause))] };

        var result = Worded.Run(input, Options);

        Assert.Equal((transfers, moves), (result.Plan!.Transfers.Length, result.Plan.Moves.Length));
        Assert.Empty(PlanVerifier.Violations(input, result, Options));
    }

    [Fact]
    public void Nothing_goes_to_an_excluded_node_and_no_shard_that_an_approved_plan_is_to_hand_over()
    {
        var input = Case().Loaded(680, 100, 680, 70, 0, 0).Plan();

        Assert.NotNull(SteeringPlanner.Run(input, Options));
        Assert.Null(SteeringPlanner.Run(input with { Constraints = [new PlanConstraint("old", ConstraintKind.Exclude, new HashSet<SegmentId>(), new HashSet<NodeId> { ClusterCase.Node(2) })] }, Options));
        Assert.Null(SteeringPlanner.Run(input with { TransfersUnderWay = [new TransferUnderWay(Shard(4), ClusterCase.Node(2))] }, Options));
    }

    [Theory]
    [InlineData(500e6, true)]
    [InlineData(650e6, false)]
    public void No_node_is_given_more_to_send_than_its_network_has_room_for(double second, bool steers)
    {
        var input = Case().Loaded(650, 100, 100, 100, 0, 0).Input();
        input = input with
        {
            Members = [.. input.Members.Select(m => m with { Member = m.Member with { Capacity = new NodeCapacity(1000, 0, 0, 1_000_000_000) } })],
            Bytes = new MeasuredBytes(new float[6], [0, (float)second, 0, 100e6f, 0, 0], new float[6], []),
            Prices = new ResourcePrices(1, 0, 1, 1),
        };
        var board = Scorer.Run(input, new ScoringOptions { ThresholdMillicores = 1000 });

        Assert.Equal(steers, SteeringPlanner.Run(new PlanningInput(Now, board, new long[6]) { ReplicasChanging = new HashSet<ShardId> { Shard(2) } }, Options) is not null);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void In_random_clusters_no_rule_is_broken_nobody_is_taken_over_a_limit_and_overload_falls()
    {
        var plans = 0;
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var nodes = random.Next(3, 9);
            var cluster = new ClusterCase { Nodes = nodes, Shards = 4 * nodes, Replication = 3, Threshold = 1000, FollowerRatio = 0.2, Dead = [random.Next(3 * nodes)] };
            double[] loads = [.. Enumerable.Range(0, 4 * nodes).Select(_ => 220 * random.NextDouble())];
            var options = Options with { MaxMoves = random.Next(1, 8) };
            var input = cluster.Loaded(loads).Plan() with
            {
                Excluded = new HashSet<NodeId> { ClusterCase.Node(random.Next(2 * nodes)) },
                PastTransfers = [.. Enumerable.Range(0, 4).Select(_ => new PastTransfer(Shard(random.Next(1, 4 * nodes)), ClusterCase.Node(1), ClusterCase.Node(2), Now.AddMinutes(-4 * random.NextDouble())))],
            };
            if (Run(input, options) is not { Plan: { } plan } result)
            {
                continue;
            }

            plans++;
            var (map, alive) = (input.Scores.Map, Placement.Alive(input.Scores.Members));
            double Carried(NodeId node, bool planned) => map.Shards.Select((s, i) => !s.Replicas.Contains(node) ? 0
                : loads[i] * (node == ((planned ? plan.Transfers.FirstOrDefault(t => t.Shard == s.Id)?.To : null) ?? Placement.LeaderOf(s, alive)) ? 1 : 0.2)).Sum();
            Assert.Empty(PlanVerifier.BrokenRules(input, plan, result.Basis, options));
            Assert.All(alive, node => Assert.True(Carried(node, true) <= Math.Max(700, Carried(node, false)) + 0.01, $"seed {seed}, node {node}"));
            Assert.True(alive.Sum(n => Math.Max(0, Carried(n, true) - 700)) < alive.Sum(n => Math.Max(0, Carried(n, false) - 700)), $"seed {seed}");
            Assert.All(result.Nodes.Where(n => alive.Contains(n.Node)), n => Assert.Equal(Carried(n.Node, true) / 1000, n.After, 1e-4));
            Assert.Equal(plan.Hash, Run(input, options)!.Plan!.Hash);
        }

        Assert.InRange(plans, 100, 300);
    }

    private static PlanningResult? Run(PlanningInput input, PlanningOptions options) =>
        SteeringPlanner.Run(input, options) is { } found ? PlanText.Write(found, Now) : null;

    private static ClusterCase Case() => new() { Nodes = 3, Shards = 6, Replication = 2, Threshold = 1000 };

    private static IEnumerable<(int Shard, int To)> Led(PlanningResult result) => result.Plan!.Transfers.Select(t => ((int)t.Shard.Value, (int)t.To.Value));
}
