using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Nodes of 1,000 millicores, a threshold of 600, and a trough in step 20, nine hours ahead.</summary>
public sealed class RebalancePlannerTests
{
    private static readonly PlanningOptions Options = new() { MaxEvaluations = 5000 };
    private static readonly DateTimeOffset Trough = ClusterCase.Now.AddHours(9);

    [Fact]
    public void An_imbalance_below_all_limits_is_evened_out_in_the_trough()
    {
        var result = Run(Uneven())!;

        Assert.Null(Worded.Run(Uneven(), Options).Plan);
        Assert.Equal(RebalancePlanner.Kind, result.Plan!.Kind);
        Assert.Equal([Trough, Trough], result.Plan.Moves.Select(m => m.StartAt));
        Assert.Equal((1.67, 1.0), (Math.Round(result.Figures.BalanceBefore, 2), Math.Round(result.Figures.BalanceAfter, 2)));
        Assert.Equal((Trough, null), (result.Figures.SuggestedStart, result.Figures.CrossesAt));
    }

    [Theory]
    [InlineData(false, 1, 0)]
    [InlineData(true, 0, 2)]
    public void Leader_transfers_come_first_where_the_cluster_has_them(bool leadersStay, int transfers, int moves)
    {
        var cluster = new ClusterCase { Shards = 4, Replication = 2, Threshold = 600 };
        var input = cluster.With(1, 100, 100).With(3, 100, 100, 100).With(2, 100).Plan() with { LeadersStay = leadersStay };

        var plan = Run(input)!.Plan!;

        Assert.Equal((transfers, moves), (plan.Transfers.Length, plan.Moves.Length));
    }

    [Fact]
    public void A_large_segment_moves_even_if_its_target_ends_above_the_aim() =>
        Assert.Single(Run(Cluster().With(1, 200, 200).With(2, 60).Plan())!.Plan!.Moves);

    [Theory]
    [InlineData(0, 0, false, false)]
    [InlineData(150, 0, false, false)]
    [InlineData(350, 250, false, false)]
    [InlineData(375, 225, false, true)]
    [InlineData(400, 200, true, true)]
    [InlineData(650, 100, false, false)]
    public void The_watch_has_hysteresis_and_skips_idle_and_overloaded_clusters(double n1, double n2, bool begins, bool continues)
    {
        var input = Cluster().Loaded(n1, n2).Plan();

        Assert.Equal(begins, RebalancePlanner.IsNeeded(input, isWatched: false));
        Assert.Equal(continues, RebalancePlanner.IsNeeded(input, isWatched: true));
    }

    [Fact]
    public void A_small_benefit_gets_no_plan() => Assert.Null(Run(Cluster().With(1, 380, 20).With(2, 100).Plan()));

    [Fact]
    public void A_cluster_that_is_changing_degraded_or_without_a_forecast_gets_no_plan()
    {
        Assert.Null(Run(Uneven() with { Excluded = new HashSet<NodeId> { ClusterCase.Node(1) } }));
        Assert.Null(Run(Uneven() with { UnderWay = [new MoveUnderWay(new SegmentId(0), ClusterCase.Shard(1), ClusterCase.Shard(2))] }));
        Assert.Null(Run(new ClusterCase { Nodes = 3, Dead = [3], Threshold = 600 }.With(1, 200, 200).Plan()));
        Assert.Null(Run(new ClusterCase { HasForecast = false, Threshold = 600 }.With(1, 200, 200).Plan()));
    }

    [Fact]
    public void A_frozen_trough_is_avoided() => Assert.Equal(
        ClusterCase.Now.AddHours(1), Run(Uneven() with { Frozen = [new FrozenTime(Trough, Trough.AddHours(1))] })!.Figures.SuggestedStart);

    [Fact]
    public void Constraints_hold()
    {
        var both = new PlanConstraint("pair", ConstraintKind.Together, new HashSet<SegmentId> { new(3), new(4) }, new HashSet<NodeId>());

        var result = Run(Uneven() with { Constraints = [both], Pinned = new HashSet<SegmentId> { new(0), new(1), new(2) } });

        Assert.Equal([3, 4], result!.Plan!.Moves.Select(m => (int)m.Segment.Value));
    }

    [Fact]
    public void A_split_group_is_reunited_where_the_least_is_copied()
    {
        var move = Assert.Single(Run(Split(200))!.Plan!.Moves);

        Assert.Equal((new SegmentId(2), ClusterCase.Shard(1), Trough), (move.Segment, move.To, move.StartAt!.Value));
    }

    [Fact]
    public void A_group_stays_split_if_it_is_rarely_used_too_large_or_would_cause_an_imbalance()
    {
        Assert.Null(Run(Split(20)));
        Assert.Null(Run(Split(200) with { SegmentBytes = [500_000_000, 1, 500_000_000, 1] }));
        Assert.Null(Run(Cluster().With(1, 100, 200).With(2, 100, 200).Plan() with { Links = Split(200).Links }));
    }

    [Fact]
    public void No_primary_loses_its_last_segment()
    {
        var input = Cluster().With(1, 10).With(2, 10).Plan() with { LeadersStay = true, Links = [new SegmentLink(new(0), new(1), 200)] };

        Assert.Null(Run(input));
    }

    [Fact]
    public void A_waiting_plan_stays_until_its_benefit_or_its_trough_is_gone_or_a_hot_spot_comes()
    {
        var plan = Run(Uneven())!.Plan!;
        Withdrawal? With(double first, double second) =>
            RebalancePlanner.WhyWithdrawn(plan, Cluster().With(1, [.. Enumerable.Repeat(first, 5)]).With(2, second).Plan(), Options);

        Assert.Null(With(70, 170));
        Assert.NotNull(With(60, 300));
        Assert.Equal(Withdrawal.GivesWay, With(130, 100));
        Assert.NotNull(RebalancePlanner.WhyWithdrawn(plan, Uneven() with { Now = Trough.AddHours(2) }, Options));
        Assert.Null(RebalancePlanner.WhyWithdrawn(Run(Split(200))!.Plan!, Split(2), Options));
    }

    [Fact]
    public void A_running_plan_starts_nothing_more_while_another_plan_removes_a_hot_spot()
    {
        var result = Run(Uneven())!;
        var hot = Cluster().With(1, 130, 130, 130, 130, 130).With(2, 100).Plan() with
        {
            UnderWay = [new MoveUnderWay(new SegmentId(4), ClusterCase.Shard(1), ClusterCase.Shard(2))],
        };

        var objections = SecondLook.At(hot, Options, result.Plan!, Numbers(result.Plan!), result.Basis);

        Assert.Equal([true, true], objections.Values.Select(o => o.IsNeedless));
    }

    [Fact]
    public void Plans_for_random_clusters_are_sound_and_never_cause_a_hot_spot()
    {
        var results = Enumerable.Range(1, 30).Select(RandomPlanTests.DrawMore)
            .Select(input => input with { UnderWay = [], Scores = input.Scores with { ThresholdMillicores = 400 } })
            .Select(Run).OfType<PlanningResult>().ToArray();

        Assert.NotEmpty(results);
        Assert.All(results, r => Assert.True(r.Figures.GainMinutes >= 0));
    }

    private static ClusterCase Cluster() => new() { Threshold = 600, Shape = k => k == 20 ? 0.2 : 1 };

    private static PlanningInput Uneven() => Cluster().With(1, 100, 100, 100, 100, 100).With(2, 100).Plan();

    // Balanced; segments 0 and 2 are co-accessed.
    private static PlanningInput Split(double perSecond) => Cluster().With(1, 20, 280).With(2, 20, 280).Plan() with
    {
        SegmentBytes = [9_000_000, 1, 1000, 1],
        Links = [new SegmentLink(new SegmentId(0), new SegmentId(2), perSecond)],
    };

    private static HashSet<int> Numbers(Plan plan) => [.. Enumerable.Range(1, plan.ActionCount)];

    private static PlanningResult? Run(PlanningInput input)
    {
        if (RebalancePlanner.Run(input, Options) is not { } found || PlanText.Write(found, input.Now) is not { Plan: { } plan } result)
        {
            return null;
        }

        Assert.Equal([], PlanVerifier.Violations(input, result, Options));
        Assert.Empty(SecondLook.At(input, Options, plan, Numbers(plan), result.Basis));
        Assert.Null(RebalancePlanner.WhyWithdrawn(plan, input, Options));
        return result;
    }
}
