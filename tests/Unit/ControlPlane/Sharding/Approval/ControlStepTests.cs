using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Unit.ControlPlane.Core.Planning;
using ShardConsole.Unit.ControlPlane.Load.Intake;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

/// <summary>n1 and n2 are at 84 %, and n3 and n4 have room.</summary>
public sealed class ControlStepTests
{
    private static readonly SettingsStart Start = new(new(), new(), new(), new(), new());
    private static readonly SettingsSnapshot People = new(1, null, "", "", Start.Values, new(), new());
    private static readonly SettingsSnapshot Policy =
        People with { Values = Start.Values with { Policies = [new("all", true, 100, long.MaxValue, 0, 0)] } };

    private static readonly PlanningInput Input = new ClusterCase { Nodes = 4, Shards = 4, Threshold = 900 }
        .With(1, 280, 280, 280).With(2, 280, 280, 280).With(3, 100).With(4, 100).Plan();

    private static readonly PlanSignals Signals = new(new object(), People, Input.Scores, [], EpisodeLog.Empty);

    [Fact]
    public void The_planner_is_due_for_each_new_input_and_not_otherwise()
    {
        var second = TimeSpan.FromSeconds(1);

        Assert.False(ControlTrigger.IsDue(Signals, Signals, TimeSpan.FromHours(1)));
        Assert.True(ControlTrigger.IsDue(Signals, Signals with { Forecast = new object() }, second));
        Assert.True(ControlTrigger.IsDue(Signals, Signals with { Settings = People with { Version = 2 } }, second));
        Assert.True(ControlTrigger.IsDue(Signals with { Restraints = [On(1, isMiss: true)] }, Signals, second));
        var lowered = Input.Scores with { Outlook = Input.Scores.Outlook with { Lowered = [ClusterCase.Shard(1)] } };
        Assert.True(ControlTrigger.IsDue(Signals, Signals with { Scores = lowered }, second));
    }

    [Theory]
    [InlineData(5, 10, true)]
    [InlineData(45, 50, true)]
    [InlineData(300, 305, false)]
    [InlineData(300, 400, true)]
    public void The_planner_is_due_again_when_the_harm_has_grown_enough(int before, int seconds, bool isDue)
    {
        PlanSignals At(int age) => Signals with { Episodes = Overloads.Of(Input.Scores, age) };

        Assert.Equal(isDue, ControlTrigger.IsDue(At(before), At(seconds), TimeSpan.FromSeconds(5)));
    }

    [Fact]
    public void No_plan_is_stored_while_the_last_one_is_being_measured() =>
        Assert.IsType<PlanDecision.Wait>(Decide(PlanOccasion.Due, On(1, isMiss: false), On(2, isMiss: false)));

    [Fact]
    public void A_request_does_not_wait() =>
        Assert.Null(Assert.IsType<PlanDecision.Propose>(Decide(PlanOccasion.Requested, On(1, false), On(2, false))).Approval);

    [Theory]
    [InlineData(PlanOccasion.Due, 430, false)]
    [InlineData(PlanOccasion.Requested, 430, true)]
    [InlineData(PlanOccasion.Requested, 300, false)]
    internal void A_request_replaces_a_waiting_plan_that_leaves_a_lesser_overload(PlanOccasion occasion, double load, bool isReplaced)
    {
        static PlanningInput With(double load) => new ClusterCase { Nodes = 4, Shards = 4, Threshold = 2000 }
            .With(1, 600, 600).With(2, load, load).With(3, 50).With(4, 50).Plan();
        var waiting = Worded.Run(With(300), new()).Plan!;

        var decision = ControlStep.Decide(
            Facts(With(load), People) with { Occasion = occasion, Open = [new(waiting.Hash, PlanState.Proposed, waiting)] });

        Assert.IsType(isReplaced ? typeof(PlanDecision.Propose) : typeof(PlanDecision.Keep), decision);
    }

    [Fact]
    public void A_miss_on_one_node_does_not_keep_a_policy_from_relieving_another()
    {
        var proposal = Assert.IsType<PlanDecision.Propose>(Decide(PlanOccasion.Due, On(1, isMiss: true)));

        Assert.NotNull(proposal.Approval);
        Assert.Equal([ClusterCase.Shard(2)], proposal.Result.Plan!.Moves.Select(move => move.From).Distinct());
    }

    [Fact]
    public void After_a_miss_the_next_plan_for_the_node_needs_a_person() =>
        Assert.Null(Assert.IsType<PlanDecision.Propose>(Decide(PlanOccasion.Due, On(1, true), On(2, true))).Approval);

    [Theory]
    [InlineData(FourEyes.Off, 1)]
    [InlineData(FourEyes.Large, 2)]
    internal void A_policy_gets_a_plan_within_its_bounds_unless_the_whole_need_takes_two_people(FourEyes rule, int moves)
    {
        var values = Start.Values with { Policies = [new("one", true, 1, long.MaxValue, 0.6, 5)], FourEyes = rule, FourEyesAboveMoves = 1 };

        var decision = ControlStep.Decide(Facts(Input, People with { Values = values }));

        Assert.Equal((moves, moves == 1), (decision.Result.Plan!.Moves.Length, decision is PlanDecision.Propose { Approval: not null }));
    }

    [Fact]
    public void A_target_that_may_overfill_does_not_hold_up_the_moves_to_another()
    {
        FleetNode Node(MemberLoad node) => Reports.State().Nodes[0] with
        {
            Member = node.Member,
            Use = new(0, 1 << 30, 0, 0),
            LacksMemoryLimit = node.Member.Name == "n3",
        };
        var cluster = Reports.State() with { Map = Input.Scores.Map, Nodes = [.. Input.Scores.Members.Select(Node)] };

        var decision = ControlStep.Decide(Facts(Input, Policy) with { Cluster = cluster });

        Assert.NotNull(Assert.IsType<PlanDecision.Propose>(decision).Approval);
        Assert.Equal([ClusterCase.Shard(4), ClusterCase.Shard(4)], decision.Result.Plan!.Moves.Select(move => move.To));
    }

    [Fact]
    public void That_no_move_helps_is_not_concluded_while_the_last_plan_settles()
    {
        var input = new ClusterCase { Threshold = 900 }.With(1, 430, 430).With(2, 430, 430).Plan();

        Assert.IsType<PlanDecision.Wait>(ControlStep.Decide(Facts(input, Policy) with { Restraints = [On(2, isMiss: false)] }));
        Assert.IsType<PlanDecision.Rest>(ControlStep.Decide(Facts(input, Policy)));
    }

    [Fact]
    public void A_few_hot_segments_move_instead_of_dozens_of_light_ones()
    {
        double[] light = [.. Enumerable.Repeat(470 / 200.0, 200)];
        var input = new ClusterCase { Nodes = 3, Shards = 3, Threshold = 840, HasForecast = false }
            .With(1, [240, 240, .. light]).With(2, light).With(3, light).Plan();

        var moves = ControlStep.Decide(Facts(input, Policy)).Result.Plan!.Moves;

        Assert.InRange(moves.Length, 1, 8);
        Assert.Contains(moves, move => move.Segment.Value < 2);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(5, true)]
    public void An_overload_pays_for_no_second_plan_while_the_first_is_about_to_start(int minutesOld, bool isPlanned)
    {
        var input = new ClusterCase { Nodes = 3, Shards = 3, Threshold = 840, HasForecast = false }.With(1, 500, 500).Plan();
        var facts = Facts(input, Policy) with { Episodes = Overloads.Of(input.Scores, 30) };
        var first = ControlStep.Decide(facts).Result.Plan! with { MadeAt = input.Now.AddMinutes(-minutesOld) };

        var decision = ControlStep.Decide(facts with { Open = [new OpenPlan(first.Hash, PlanState.Approved, first)] });

        Assert.Equal(isPlanned, decision is PlanDecision.Propose);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(0.9, false)]
    public void A_policy_leaves_a_forecast_with_too_little_confidence_to_a_person(double minConfidence, bool isApproved)
    {
        var input = new ClusterCase { Threshold = 2000, Spread = 0.2, Correlation = 1, Shape = k => k >= 3 ? 2.2 : 1 }
            .With(1, 100, 100, 100, 100).With(2, 50).Plan();
        var values = Start.Values with { Policies = [new("sure", true, 100, long.MaxValue, minConfidence, 0)] };

        var proposal = Assert.IsType<PlanDecision.Propose>(ControlStep.Decide(Facts(input, People with { Values = values })));

        Assert.Equal(isApproved, proposal.Approval is not null);
    }

    [Theory]
    [InlineData(0.2, false)]
    [InlineData(1, true)]
    public void A_plan_that_a_policy_has_deferred_is_withdrawn_when_its_peak_comes_early(double measured, bool isOvertaken)
    {
        static PlanningInput At(double ratio) =>
            new ClusterCase { Threshold = 900, MeasuredRatio = ratio, Shape = k => k >= 6 ? 1 : 0.2 }.With(1, 300, 300, 300).With(2, 50)
                .Plan();
        var plan = Worded.Run(At(0.2), new()).Plan!;
        var input = At(measured) with { UnderWay = [.. plan.Moves.Select(move => new MoveUnderWay(move.Segment, move.From, move.To))] };

        var decision = ControlStep.Decide(Facts(input, Policy) with { Open = [new(plan.Hash, PlanState.Scheduled, plan, true)] });

        Assert.Equal(isOvertaken, decision.Withdrawn.Contains((plan.Hash, Withdrawal.Overtaken)));
    }

    [Theory]
    [InlineData(0, 400, true)]
    [InlineData(9, 400, false)]
    [InlineData(9, 500, true)]
    public void The_rest_of_a_daily_budget_is_kept_for_severe_overloads(int spentGb, double segmentLoad, bool isApproved)
    {
        var input = new ClusterCase { Nodes = 3, Shards = 3, Threshold = 840, HasForecast = false }
            .With(1, segmentLoad, segmentLoad).Plan();
        var policy = new AutoApplyPolicy("all", true, 100, long.MaxValue, 0, 0) { MaxBytesPerDay = 10_000_000_000 };
        var facts = Facts(input, People with { Values = Start.Values with { Policies = [policy] } }) with
        {
            SpentBytes = new Dictionary<string, long> { ["all"] = spentGb * 1_000_000_000L },
        };

        Assert.Equal(isApproved, ControlStep.Decide(facts) is PlanDecision.Propose { Approval: not null });
    }

    private static Restraint On(int node, bool isMiss) => new(ClusterCase.Node(node), $"n{node}", "abcdef", isMiss);

    private static PlanDecision Decide(PlanOccasion occasion, params Restraint[] restraints) =>
        ControlStep.Decide(Facts(Input, Policy) with { Occasion = occasion, Restraints = restraints });

    private static PlanFacts Facts(PlanningInput input, SettingsSnapshot settings) =>
        new(PlanOccasion.Due, input, settings, [], [], Overloads.Of(input.Scores, 150));
}
