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
    public void Uneven_load_within_all_limits_gets_no_plan()
    {
        var uneven = Cluster().With(1, 100, 100, 100, 100, 100).With(2, 100).Plan().WithHistory((_, _) => 100);

        Assert.Null(Worded.Run(uneven, Options).Plan);
        Assert.Null(Run(uneven));
    }

    [Fact]
    public void A_cluster_that_is_changing_or_has_too_little_history_gets_no_plan()
    {
        Assert.Null(Run(Split(200) with { Excluded = new HashSet<NodeId> { ClusterCase.Node(2) } }));
        Assert.Null(Run(Split(200) with { UnderWay = [new MoveUnderWay(new SegmentId(3), ClusterCase.Shard(2), ClusterCase.Shard(1))] }));
        Assert.Null(Run(Split(200).WithHistory((_, _) => 10, hours: 5)));
        Assert.Null(RebalancePlanner.Run(Split(200), Options with { RebalanceAfterHours = 0 }));
    }

    [Fact]
    public void A_frozen_trough_is_avoided() => Assert.Equal(
        ClusterCase.Now.AddHours(1),
            Run(Split(200) with { Frozen = [new FrozenTime(Trough, Trough.AddHours(1))] })!.Figures.SuggestedStart);

    [Fact]
    public void A_pinned_segment_stays() =>
        Assert.Equal(new SegmentId(0),
            Assert.Single(Run(Split(200) with { Pinned = new HashSet<SegmentId> { new(2) } })!.Plan!.Moves).Segment);

    [Fact]
    public void A_split_group_is_reunited_where_the_least_is_copied()
    {
        var move = Assert.Single(Run(Split(200))!.Plan!.Moves);

        Assert.Equal((new SegmentId(2), ClusterCase.Shard(1), Trough), (move.Segment, move.To, move.StartAt!.Value));
    }

    [Fact]
    public void A_group_stays_split_if_it_is_rarely_used_too_large_or_would_overload_its_target()
    {
        Assert.Null(Run(Split(20)));
        Assert.Null(Run(Split(200) with { SegmentBytes = [500_000_000, 1, 500_000_000, 1] }));
        Assert.Null(Run(Linked(Cluster().With(1, 150, 250).With(2, 150, 250))));
        Assert.Null(Run(Split(200).WithHistory((segment, _) => segment % 2 == 0 ? 250 : 330)));
    }

    [Fact]
    public void No_primary_loses_its_last_segment()
    {
        var input = Linked(Cluster().With(1, 10).With(2, 10)) with { LeadersStay = true, Links = [new SegmentLink(new(0), new(1), 200)] };

        Assert.Null(Run(input));
    }

    [Fact]
    public void A_waiting_plan_stays_until_its_benefit_is_gone_or_a_hot_spot_comes()
    {
        var plan = Run(Split(200))!.Plan!;

        Assert.Null(RebalancePlanner.WhyWithdrawn(plan, Split(2), Options));
        Assert.Equal(Withdrawal.BenefitTooSmall, RebalancePlanner.WhyWithdrawn(plan, Split(0), Options));
        Assert.Equal(Withdrawal.GivesWay, RebalancePlanner.WhyWithdrawn(plan, Hot(), Options));
    }

    [Fact]
    public void A_running_plan_starts_nothing_more_while_another_plan_removes_a_hot_spot()
    {
        var result = Run(Split(200))!;
        var hot = Hot() with { UnderWay = [new MoveUnderWay(new SegmentId(0), ClusterCase.Shard(1), ClusterCase.Shard(2))] };

        var objections = MoveReview.Of(hot, Options, result.Plan!, Numbers(result.Plan!), result.Basis);

        Assert.Equal(new Objection(ObjectionKind.Needless, RebalancePlanner.GivesWay), Assert.Single(objections.Values));
    }

    private static ClusterCase Cluster() => new() { Threshold = 600, Shape = k => k == 20 ? 0.2 : 1 };

    private static PlanningInput Hot() => Linked(Cluster().With(1, 350, 350).With(2, 20, 20));

    private static PlanningInput Linked(ClusterCase cluster) =>
        cluster.Plan().WithHistory((_, _) => 10) with { Links = [new SegmentLink(new SegmentId(0), new SegmentId(2), 200)] };

    // Balanced; segments 0 and 2 are co-accessed.
    private static PlanningInput Split(double perSecond) => Linked(Cluster().With(1, 20, 280).With(2, 20, 280)) with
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
        Assert.Empty(MoveReview.Of(input, Options, plan, Numbers(plan), result.Basis));
        Assert.Null(RebalancePlanner.WhyWithdrawn(plan, input, Options));
        return result;
    }
}
