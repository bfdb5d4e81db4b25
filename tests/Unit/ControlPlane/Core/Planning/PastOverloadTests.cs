using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Three nodes are calm now and in the forecast. Segments 0 and 1 of n1 burst together in the past.</summary>
public sealed class PastOverloadTests
{
    private static readonly PlanningOptions Options = new();

    [Fact]
    public void A_plan_guards_against_a_peak_that_no_forecast_shows_and_says_so()
    {
        var result = Worded.Run(Bursts(days: 3), Options);

        Assert.Equal(
            "n1, with its present keys, was above 85 % of its CPU on 3 of the last 7 days, and peaked at 100 %. "
            + "1 move (1.0 MB) lowers that peak to 55 %.",
            result.Reason);
        Assert.Equal("45 % of n1's peak load; n2 then peaks at 55 %.", result.Plan!.Moves[0].Reason);
        Assert.Equal((Planner.Predictive, 180, 1), (result.Plan.Kind, result.Figures.GainMinutes, result.Figures.Confidence));
        Assert.Equal((ClusterCase.Now, null), (result.Figures.SuggestedStart, result.Figures.CrossesAt));
    }

    [Fact]
    public void In_a_plan_for_a_predicted_overload_a_move_for_the_past_states_its_share_of_the_past_peak()
    {
        var input = new ClusterCase { Nodes = 4, Shards = 4, Threshold = 840 }.With(1, 0, 0, 100).With(2, 100).With(3, 500, 500).With(4, 10)
            .Plan().WithHistory((segment, ago) => segment < 2 && IsBurst(ago, 3) ? 450 : 100);

        var result = Worded.Run(input, Options);

        Assert.StartsWith("n3 is ", result.Reason);
        Assert.StartsWith("45", Assert.Single(result.Plan!.Moves, move => move.From == ClusterCase.Shard(1)).Reason);
    }

    [Fact]
    public void It_names_the_past_peak_that_it_leaves()
    {
        var input = Calm().WithHistory((segment, ago) => IsBurst(ago, 3) && segment < 2 ? 450 : ago == 40 && segment == 5 ? 950 : 100);

        Assert.Matches(@"; n3 would have peaked at \d+.% of its CPU.$", Worded.Run(input, Options).Reason);
    }

    [Fact]
    public void The_target_is_the_node_that_was_calm_during_those_bursts()
    {
        var input = Calm().WithHistory((segment, ago) => IsBurst(ago, 3) && segment is 0 or 1 or 3 ? 450 : 100);

        Assert.Equal(ClusterCase.Shard(3), Assert.Single(Worded.Run(input, Options).Plan!.Moves).To);
    }

    [Fact]
    public void A_segment_that_is_idle_now_does_not_move_to_a_node_that_is_full_now()
    {
        var input = new ClusterCase { Threshold = 2000 }.With(1, 0, 0, 100).With(2, 950).Plan()
            .WithHistory((segment, ago) => segment < 2 && IsBurst(ago, 3) ? 450 : 50);

        Assert.Null(Planner.Run(input, Options).Plan);
    }

    [Fact]
    public void A_peak_that_returns_weighs_more_than_one_of_the_same_length_that_came_once()
    {
        var once = Calm().WithHistory((segment, ago) => segment < 2 && ago is >= 5 and < 8 ? 450 : 100);

        Assert.True(Planner.Run(Bursts(days: 3), Options).Value > 1.9 * Planner.Run(once, Options).Value);
    }

    [Fact]
    public void The_past_is_no_reason_for_a_plan_if_it_stayed_within_the_limits_or_is_too_short()
    {
        Assert.Null(Planner.Run(Calm().WithHistory((segment, _) => segment < 3 ? 230 : 10), Options).Plan);
        Assert.Null(Planner.Run(Calm().WithHistory((segment, _) => segment < 2 ? 450 : 100, hours: 5), Options).Plan);
        Assert.Null(Planner.Run(Bursts(days: 3), Options with { RebalanceAfterHours = 0 }).Plan);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(10, true)]
    public void After_a_rejection_only_a_newer_overload_brings_another_plan(int rejectedHoursAgo, bool isPlanned) => Assert.Equal(
        isPlanned,
            Planner.Run(Bursts(days: 3) with { DismissedAt = ClusterCase.Now.AddHours(-rejectedHoursAgo) }, Options).Plan is not null);

    [Fact]
    public void The_rollout_starts_such_a_plan_although_nothing_is_overloaded_and_drops_it_once_the_bursts_are_a_week_old()
    {
        var result = Worded.Run(Bursts(days: 3), Options);
        IReadOnlyDictionary<int, Objection> Review(PlanningInput input) =>
            MoveReview.Of(input, Options, result.Plan!, new HashSet<int> { 1 }, result.Basis);

        Assert.Empty(Review(Bursts(days: 1)));
        Assert.Equal(ObjectionKind.Needless, Review(Bursts(days: 0))[1].Kind);
    }

    [Fact]
    public void A_waiting_plan_outlasts_a_small_new_overload_but_not_a_larger_one()
    {
        var waiting = Worded.Run(Bursts(days: 3), Options).Plan!;
        bool Stays(int days)
        {
            var input = Calm().WithHistory((segment, ago) =>
                (segment < 2 && IsBurst(ago, 3)) || (segment is 5 or 6 && IsBurst(ago + 12, days)) ? 450 : 100);
            return StandingPlan.Stays(waiting, input, Planner.Run(input, Options), Options);
        }

        Assert.Equal((true, false), (Stays(days: 2), Stays(days: 7)));
    }

    private static bool IsBurst(int hoursAgo, int days) => hoursAgo % 24 == 5 && hoursAgo / 24 < days;

    private static PlanningInput Bursts(int days) => Calm().WithHistory((segment, ago) => segment switch
    {
        0 or 1 when IsBurst(ago, days) => 450,
        4 => 0,
        _ => 100,
    });

    private static PlanningInput Calm() =>
        new ClusterCase { Nodes = 3, Shards = 3, Threshold = 840 }.With(1, 100, 100, 100).With(2, 100, 0).With(3, 100, 100).Plan();
}
