using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>A plan that runs, under another forecast than the one that it was made from.</summary>
public sealed class MoveReviewTests
{
    private static readonly PlanningOptions Options = new();

    // Shard 1 is to be relieved of 35 to 45 mcore, by shards 2 and 3.
    private readonly PlanningInput made = Cluster(30, 25, 45, 35).Plan();

    [Fact]
    public void As_long_as_the_forecast_holds_nothing_is_against_what_is_left() => Assert.Empty(Look(made));

    [Fact]
    public void Where_the_load_does_not_come_what_is_left_is_needless()
    {
        var plan = Worded.Run(made, Options).Plan!;

        var objections = Look(Cluster(20, 15, 25, 20).Plan());

        Assert.Equal(plan.Moves.Select(m => m.Number), objections.Keys.Order());
        Assert.All(objections.Values, o => Assert.True(o.Kind == ObjectionKind.Needless && o.Reason.Names("s-01", "80 millicores")));
    }

    [Fact]
    public void A_needless_move_says_why_it_names_a_follower_of_its_shard()
    {
        static PlanningInput With(double load) =>
            new ClusterCase { Nodes = 3, Shards = 3, Replication = 3, FollowerRatio = 0.1, Threshold = 2000 }
                .With(1, load, load).With(2, 500).With(3, 10).Plan();
        var plan = Worded.Run(With(450) with { Pinned = new HashSet<SegmentId> { new(2) } }, Options).Plan!;

        var objections = MoveReview.Of(With(100), Options, plan, All(plan), PlanBasis.Forecast);

        Assert.StartsWith("n2, the busiest replica of its shard, is now predicted", Assert.Single(objections).Value.Reason);
    }

    [Fact]
    public void Just_below_the_limit_a_plan_keeps_the_move_that_restores_its_headroom() => Assert.Single(Look(Cluster(25, 20, 30, 22).Plan()));

    [Fact]
    public void What_is_not_likely_to_pass_the_limit_is_needless_as_it_would_not_have_been_planned()
    {
        // 88 mcore are expected, and one time in ten more than 99.
        var newest = new ClusterCase { Nodes = 3, Shards = 3, Spread = 0.2 }.With(1, 22, 17, 27, 22).With(2, 10).With(3, 10).Plan();

        Assert.InRange(newest.Scores.Shards[0].Peak, 96, 100);
        Assert.All(Look(newest).Values, o => Assert.True(o.Kind == ObjectionKind.Needless));
        Assert.NotEmpty(Look(newest));
    }

    [Fact]
    public void Without_a_forecast_nothing_is_needless_because_what_is_relieved_may_still_come() => Assert.Empty(Look(new ClusterCase { Nodes = 3, Shards = 3, HasForecast = false }.With(1, 20, 15, 25, 20).With(2, 10).With(3, 10).Plan()));

    [Fact]
    public void A_move_whose_target_has_become_hot_does_harm_and_the_others_go_on()
    {
        var plan = Worded.Run(made, Options).Plan!;
        var to = plan.Moves[^1].To;
        var hot = new ClusterCase { Nodes = 3, Shards = 3 }.With(1, 30, 25, 45, 35).With(2, to == ClusterCase.Shard(2) ? 90 : 10).With(3, to == ClusterCase.Shard(3) ? 90 : 10).Plan();

        var objections = Look(hot);

        Assert.Equal(plan.Moves.Where(m => m.To == to).Select(m => m.Number), objections.Keys.Order());
        Assert.All(objections.Values, o => Assert.Equal(ObjectionKind.Harmful, o.Kind));
        Assert.Matches($"^{to} .* 1[0-9]+ millicores at 03:00", objections.Values.First().Reason);
    }

    [Fact]
    public void A_transfer_that_makes_room_is_needed_as_long_as_the_other_is()
    {
        // n1 is too full, n2 has room for none of its shards, n3 is idle: leadership goes from n2 to n3 and from n1 to n2.
        ClusterCase Led(double load) => new ClusterCase { Nodes = 3, Shards = 6, Replication = 2, FollowerRatio = 0.01, CpuMillicores = 200, Threshold = 150 }
            .With(1, load).With(4, 60).With(2, 60).With(5, 70).With(3, 1).With(6, 1);
        var plan = Worded.Run(Led(90).Plan(), Options).Plan!;
        Assert.Equal(2, plan.Transfers.Length);

        Assert.Empty(MoveReview.Of(Led(90).Plan(), Options, plan, All(plan), PlanBasis.Forecast));
        var (first, second) = (plan.Transfers[0], plan.Transfers[1]);
        var begun = Led(90).Plan() with { TransfersUnderWay = [new TransferUnderWay(first.Shard, first.To)] };
        Assert.Empty(MoveReview.Of(begun, Options, plan, new HashSet<int> { second.Number }, PlanBasis.Forecast));
        Assert.Equal([first.Number, second.Number], MoveReview.Of(Led(20).Plan(), Options, plan, All(plan), PlanBasis.Forecast).Keys.Order());
    }

    [Fact]
    public void A_transfer_is_looked_at_like_a_move()
    {
        ClusterCase Led(double load) => new ClusterCase { Nodes = 2, Shards = 3, Replication = 2, CpuMillicores = 200, FollowerRatio = 0.1 }.With(1, load).With(3, load).With(2, 10);
        var plan = Worded.Run(Led(80).Plan(), Options).Plan!;
        Assert.NotEmpty(plan.Transfers);

        Assert.Empty(MoveReview.Of(Led(80).Plan(), Options, plan, All(plan), PlanBasis.Forecast));
        Assert.All(MoveReview.Of(Led(30).Plan(), Options, plan, All(plan), PlanBasis.Forecast).Values, o => Assert.True(o.Kind == ObjectionKind.Needless));
    }

    [Fact]
    public void What_a_constraint_keeps_together_goes_or_stays_as_one()
    {
        static PlanningInput With(double atTarget, bool together) => new ClusterCase { Nodes = 3, Shards = 3 }.With(1, 10, 45, 50).With(2, atTarget).With(3, 60).Plan() with
        {
            Pinned = new HashSet<SegmentId> { new(2) },
            Constraints = together ? [new PlanConstraint("basket", ConstraintKind.Together, new HashSet<SegmentId> { new(0), new(1) }, new HashSet<NodeId>())] : [],
        };
        var plan = Worded.Run(With(20, true), Options).Plan!;
        Assert.Equal(2, plan.Moves.Length);

        Assert.Equal([1, 2], MoveReview.Of(With(50, true), Options, plan, All(plan), PlanBasis.Forecast).Keys.Order());
        Assert.Empty(MoveReview.Of(With(50, true) with { UnderWay = [new MoveUnderWay(plan.Moves[0].Segment, plan.Moves[0].From, plan.Moves[0].To)] }, Options, plan, new HashSet<int> { 2 }, PlanBasis.Forecast));
    }

    private static ClusterCase Cluster(params double[] first) => new ClusterCase { Nodes = 3, Shards = 3 }.With(1, first).With(2, 10).With(3, 10);

    private static HashSet<int> All(Plan plan) => [.. Enumerable.Range(1, plan.ActionCount)];

    private IReadOnlyDictionary<int, Objection> Look(PlanningInput newest)
    {
        var plan = Worded.Run(made, Options).Plan!;
        return MoveReview.Of(newest, Options, plan, All(plan), PlanBasis.Forecast);
    }
}
