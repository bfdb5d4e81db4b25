using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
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

    private static readonly PlanSignals Signals = new(new object(), People, Input.Scores, []);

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
    [InlineData(1.42, false)]
    [InlineData(1.46, true)]
    public void The_planner_is_due_again_when_a_slight_overload_grows(double ratio, bool isDue)
    {
        PlanSignals At(double measured) =>
            Signals with { Scores = new ClusterCase { Threshold = 900, MeasuredRatio = measured }.With(1, 250, 250).With(2, 100).Board() };

        Assert.Equal(isDue, ControlTrigger.IsDue(At(1.41), At(ratio), TimeSpan.FromSeconds(5)));
    }

    [Fact]
    public void No_plan_is_stored_while_the_last_one_is_being_measured() =>
        Assert.IsType<PlanDecision.Wait>(Decide(PlanOccasion.Due, On(1, isMiss: false), On(2, isMiss: false)));

    [Fact]
    public void A_plan_for_a_node_whose_load_is_jumping_waits_until_the_height_is_known()
    {
        var jumping = Input.Scores with { MeasuredOverloads = [], Rising = [ClusterCase.Node(1), ClusterCase.Node(2)] };
        var level = jumping with { Rising = [] };

        Assert.IsType<PlanDecision.Wait>(ControlStep.Decide(new(PlanOccasion.Due, Input with { Scores = jumping }, Policy, [], [])));
        Assert.True(ControlTrigger.IsDue(Signals with { Scores = jumping }, Signals with { Scores = level }, TimeSpan.FromSeconds(5)));
        Assert.IsType<PlanDecision.Propose>(ControlStep.Decide(new(PlanOccasion.Due, Input with { Scores = level }, Policy, [], [])));
    }

    [Theory]
    [InlineData(0.95f, true)]
    [InlineData(0.84f, false)]
    public void A_sustained_load_gets_no_plan_while_it_is_falling(float latestRatio, bool isPlanned)
    {
        var (scores, cpu, lasting) = (Input.Scores, Input.Scores.Measured.Cpu, LoadWindow.DefaultLasting);
        var measured = scores.Measured with
        {
            LatestCpu = [.. cpu.Select(load => latestRatio * load)],
            Window = new LoadWindow([new LoadSample(2 * lasting, cpu, new float[cpu.Length])], lasting),
        };
        scores = scores with { Measured = measured, Outlook = scores.Outlook with { Raised = [.. scores.Map.Shards.Select(s => s.Id)] } };

        var decision = ControlStep.Decide(new(PlanOccasion.Due, Input with { Scores = scores }, Policy, [], []));

        Assert.Equal(isPlanned, decision is PlanDecision.Propose);
    }

    [Theory]
    [InlineData(0, 0, 450, 10, false)] // A deploy: the traffic returns with new connections.
    [InlineData(500, 200, 0, 10, false)] // A burst that only reaches the peers' level of some minutes ago.
    [InlineData(0, 0, 450, 45, true)]
    [InlineData(500, 400, 0, 10, true)]
    public void A_saturation_has_to_last_if_the_peers_jumped_too(float own, float peers, double keyless, int seconds, bool isPlanned)
    {
        var input = new ClusterCase { Nodes = 3, Shards = 3, Threshold = 900 }
            .With(1, [.. Enumerable.Repeat(94.0, 10)]).With(2, 440).With(3, 440).Plan();
        IEnumerable<LoadSample> Samples(int length, float first, float others, double connections = 0) => Enumerable.Repeat(
            new LoadSample(TimeSpan.FromSeconds(5), [.. Enumerable.Repeat(first / 10, 10), others, others], new float[12])
            {
                Keyless = input.Scores.Members.ToDictionary(node => node.Member.Id, _ => connections),
            },
            length / 5);
        LoadSample[] samples = [.. Samples(150, 550, 440), .. Samples(20, own, peers), .. Samples(seconds, 940, 440, keyless)];
        var scores = input.Scores with { Measured = input.Scores.Measured with { Window = new(samples, LoadWindow.DefaultLasting) } };

        var decision = ControlStep.Decide(new(PlanOccasion.Due, input with { Scores = scores }, Policy, [], []));

        Assert.Equal(isPlanned, decision is PlanDecision.Propose);
    }

    [Theory]
    [InlineData(780, false)]
    [InlineData(550, true)]
    public void A_full_cluster_gets_no_plan_although_its_rise_is_forgotten(double lightest, bool isPlanned)
    {
        var input = new ClusterCase { Nodes = 3, Shards = 3, Threshold = 2000 }
            .With(1, [.. Enumerable.Repeat(56.0, 20)]).With(2, 970).With(3, lightest).Plan();

        Assert.Equal(isPlanned, ControlStep.Decide(new(PlanOccasion.Due, input, Policy, [], [])) is PlanDecision.Propose);
    }

    [Fact]
    public void A_request_does_not_wait() =>
        Assert.Null(Assert.IsType<PlanDecision.Propose>(Decide(PlanOccasion.Requested, On(1, false), On(2, false))).Approval);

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

        var decision = ControlStep.Decide(new(PlanOccasion.Due, Input, People with { Values = values }, [], []));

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

        var decision = ControlStep.Decide(new(PlanOccasion.Due, Input, Policy, [], []) { Cluster = cluster });

        Assert.NotNull(Assert.IsType<PlanDecision.Propose>(decision).Approval);
        Assert.Equal([ClusterCase.Shard(4), ClusterCase.Shard(4)], decision.Result.Plan!.Moves.Select(move => move.To));
    }

    [Fact]
    public void That_no_move_helps_is_not_concluded_while_the_last_plan_settles()
    {
        var input = new ClusterCase { Threshold = 900 }.With(1, 430, 430).With(2, 430, 430).Plan();

        Assert.IsType<PlanDecision.Wait>(ControlStep.Decide(new(PlanOccasion.Due, input, Policy, [], [On(2, isMiss: false)])));
        Assert.IsType<PlanDecision.Rest>(ControlStep.Decide(new(PlanOccasion.Due, input, Policy, [], [])));
    }

    [Fact]
    public void A_few_hot_segments_move_instead_of_dozens_of_light_ones()
    {
        double[] light = [.. Enumerable.Repeat(470 / 200.0, 200)];
        var input = new ClusterCase { Nodes = 3, Shards = 3, Threshold = 840, HasForecast = false }
            .With(1, [240, 240, .. light]).With(2, light).With(3, light).Plan();

        var moves = ControlStep.Decide(new(PlanOccasion.Due, input, Policy, [], [])).Result.Plan!.Moves;

        Assert.InRange(moves.Length, 1, 8);
        Assert.Contains(moves, move => move.Segment.Value < 2);
    }

    [Theory]
    [InlineData(690, 0.08, 3, HotSpotState.Predicted)]
    [InlineData(690, 0.2, 3, HotSpotState.Doubtful)]
    [InlineData(760, 0.2, 3, HotSpotState.Predicted)]
    [InlineData(760, 0.2, 20, HotSpotState.Doubtful)]
    [InlineData(900, 0.2, 20, HotSpotState.Predicted)]
    internal void A_mild_overload_in_an_unreliable_forecast_gets_no_plan(double peak, double error, int step, HotSpotState state)
    {
        var input = new ClusterCase { Threshold = 2000, Spread = error, Correlation = 1, Shape = k => k >= step ? peak / 400 : 1 }
            .With(1, 100, 100, 100, 100).With(2, 50).Plan();

        var decision = ControlStep.Decide(new(PlanOccasion.Due, input, People, [], []));

        Assert.Equal((state, state == HotSpotState.Predicted), (Assert.Single(decision.HotSpots).State, decision is PlanDecision.Propose));
    }

    private static Restraint On(int node, bool isMiss) => new(ClusterCase.Node(node), $"n{node}", "abcdef", isMiss);

    private static PlanDecision Decide(PlanOccasion occasion, params Restraint[] restraints) =>
        ControlStep.Decide(new PlanFacts(occasion, Input, Policy, [], restraints));
}
