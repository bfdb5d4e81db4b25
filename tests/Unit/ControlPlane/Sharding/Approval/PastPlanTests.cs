using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.ControlPlane.Sharding.Queries;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

/// <summary>A plan for the overloads of the last days, and what a person does with it.</summary>
public sealed class PastPlanTests
{
    private static readonly SettingsSnapshot People =
        new(1, null, "", "", new SettingsStart(new(), new(), new(), new(), new()).Values, new(), new());

    [Theory]
    [InlineData(PlanOccasion.Due, false)]
    [InlineData(PlanOccasion.Requested, true)]
    internal void After_a_rejection_only_a_request_brings_a_plan_for_the_same_overloads(PlanOccasion occasion, bool isProposed)
    {
        var decision = ControlStep.Decide(Facts(occasion, Bursts(450) with { DismissedAt = ClusterCase.Now }));

        Assert.Equal(isProposed, decision is PlanDecision.Propose);
    }

    [Fact]
    public void A_plan_that_was_requested_after_a_rejection_keeps_waiting()
    {
        var input = Bursts(450) with { DismissedAt = ClusterCase.Now };
        var waiting = Open(ControlStep.Decide(Facts(PlanOccasion.Requested, input)).Result);

        Assert.IsType<PlanDecision.Keep>(ControlStep.Decide(Facts(PlanOccasion.Due, input, waiting)));
    }

    [Theory]
    [InlineData(470, null)]
    [InlineData(600, 1.3)]
    public void Its_reason_is_rewritten_as_soon_as_the_history_has_clearly_changed(double burst, double? peak)
    {
        var waiting = Open(Worded.Run(Bursts(450), new()));

        var kept = Assert.IsType<PlanDecision.Keep>(ControlStep.Decide(Facts(PlanOccasion.Due, Bursts(burst), waiting)));

        Assert.Equal(peak, kept.Restated is { } current ? Math.Round(current.Findings[0].Before, 2) : null);
    }

    [Fact]
    public void Recomputing_replaces_it_even_if_the_new_plan_is_only_slightly_better()
    {
        var input = Bursts(450);
        var needless = new Move(2, new(4), ClusterCase.Shard(2), ClusterCase.Shard(3), 0, 1, "");
        var waiting = Open(Planner.Evaluate(input, new(), [.. Planner.Run(input, new()).Plan!.Moves, needless], []));
        var facts = Facts(PlanOccasion.Requested, input, waiting);

        Assert.IsType<PlanDecision.Keep>(ControlStep.Decide(facts));
        Assert.Single(Assert.IsType<PlanDecision.Propose>(ControlStep.Decide(facts with { Recomputed = waiting.Id })).Result.Plan!.Moves);
    }

    [Fact]
    public void Its_reason_says_that_it_counts_approved_moves_as_done()
    {
        var result = PlanText.Write(Planner.Run(Bursts(450), new()), ClusterCase.Now, countsOpenMoves: true);

        Assert.EndsWith(" These figures count the approved moves as done.", result.Reason);
    }

    [Fact]
    public async Task While_it_is_scheduled_its_overloads_bring_no_second_plan()
    {
        using var world = new PlanWorld();
        var (plan, now) = (await StoreAsync(world), world.Clock.GetUtcNow());

        Assert.True(await world.Plans.ChangeAsync(plan, PlanState.Scheduled, now, "ann", "", now.AddHours(9), default));
        Assert.Equal(now, await world.Plans.DismissedAtAsync(default));

        Assert.True((await world.Desk.UnscheduleAsync(plan.Id, "ann", default)).Done);
        Assert.Equal(default, await world.Plans.DismissedAtAsync(default));
    }

    [Fact]
    public async Task The_overview_says_what_it_guards_against()
    {
        using var world = new PlanWorld();

        var need = PlanNeed.Of(await StoreAsync(world), world.Fleet.State, new(), world.Clock.GetUtcNow());

        Assert.StartsWith("n1, with its present keys, was above 85 % of its CPU on 3 of the last 7 days", need.Detail);
    }

    private static async Task<StoredPlan> StoreAsync(PlanWorld world)
    {
        var plan = PlanWorld.Of("past", 2);
        await world.Plans.ProposeAsync(plan, PlanFindings.Of(Worded.Run(Bursts(450), new()), "", ClusterCase.Now), "planner", default);
        return await world.FindAsync(plan);
    }

    private static OpenPlan Open(PlanningResult result) =>
        new StoredPlan("abcd1234", PlanState.Proposed, 1, result.Plan!, PlanFindings.Of(result, "", ClusterCase.Now), null, [], [])
            .AsOpen(ClusterCase.Now);

    private static PlanFacts Facts(PlanOccasion occasion, PlanningInput input, params OpenPlan[] open) =>
        new(occasion, input, People, open, [], EpisodeLog.Empty);

    private static PlanningInput Bursts(double load) =>
        new ClusterCase { Nodes = 3, Shards = 3, Threshold = 840 }.With(1, 100, 100, 100).With(2, 100, 0).With(3, 100, 100).Plan()
            .WithHistory((segment, ago) => segment switch
            {
                0 or 1 when ago % 24 == 5 && ago < 72 => load,
                4 => 0,
                _ => 100,
            });
}
