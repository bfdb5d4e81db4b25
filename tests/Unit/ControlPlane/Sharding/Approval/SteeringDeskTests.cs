using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Api.Webhooks.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

/// <summary>Steering from the measurement to the cluster: n1 leads both shards, 400 mcore, and has room for 350.</summary>
public sealed class SteeringDeskTests : IDisposable
{
    private readonly PlanWorld world = new();

    public void Dispose() => world.Dispose();

    [Fact]
    public async Task Leadership_is_handed_over_without_anybody_s_approval_and_what_waits_goes_on_waiting()
    {
        var waiting = await world.ProposeAsync(PlanWorld.Of("for a person", 2));
        await SteerAsync();
        await RollOutAsync();

        Assert.StartsWith("s-01 led by 12, not 11, by policy steering: 50 % of", Assert.Single(world.Fleet.Asked), StringComparison.Ordinal);
        Assert.Equal(PlanState.Proposed, (await world.FindAsync(waiting.Plan)).State);
        Assert.Null(EventFinder.Of(Assert.Single(await world.Audit.ListAsync(new AuditFilter(What: "steering-approved"), 0, 9, default))));
    }

    [Theory]
    [InlineData("switched off")]
    [InlineData("policies are off")]
    [InlineData("four eyes")]
    [InlineData("freeze")]
    [InlineData("halt")]
    public async Task Whatever_stops_a_policy_stops_steering(string what)
    {
        world.Fleet.State = world.Fleet.State with { Halted = what == "halt" };

        await SteerAsync(v => what switch
        {
            "switched off" => v with { Steering = false, Policies = [new AutoApplyPolicy("all", true, 100, long.MaxValue, 0, 0)] },
            "policies are off" => v with { AutoApply = false, Policies = [] },
            "four eyes" => v with { FourEyes = FourEyes.Always },
            "freeze" => v with { Windows = [new WindowRule("sale", WindowKind.Freeze, true, [], new TimeOnly(0, 0), new TimeOnly(0, 0), "UTC")] },
            _ => v,
        });

        Assert.Empty(await world.Plans.ListAsync(default));
    }

    [Fact]
    public async Task Slow_clients_hold_copies_back_but_not_steering()
    {
        world.ClientP99Ms = 900;
        await SteerAsync(v => v with { BackOffP99Ms = 50 });
        await RollOutAsync();

        Assert.Single(world.Fleet.Asked);
    }

    [Theory]
    [InlineData(0, nameof(PlanState.Stale))]
    [InlineData(1, nameof(PlanState.Done))]
    public async Task A_plan_that_was_held_up_ends_with_its_minutes(int turnsBeforeHalt, string state)
    {
        await SteerAsync();
        await RollOutAsync(turnsBeforeHalt);
        world.Fleet.State = world.Fleet.State with { Halted = true };
        world.Real.Advance(TimeSpan.FromMinutes(6));

        await RollOutAsync();

        Assert.Empty(world.Fleet.Asked);
        Assert.Equal(Enum.Parse<PlanState>(state), Assert.Single(await world.Plans.ListAsync(default)).State);
    }

    [Fact]
    public async Task No_second_plan_is_made_while_one_is_going()
    {
        await SteerAsync();
        world.Real.Advance(TimeSpan.FromMinutes(2));
        await MeasureAsync(second: 2);

        await world.Steering.TurnAsync(default);

        Assert.Single(await world.Plans.ListAsync(default));
    }

    [Fact]
    public async Task Later_plans_know_that_it_was_steering()
    {
        await SteerAsync();
        var plan = Assert.Single(await world.Plans.ListAsync(default));
        (plan.Moves[0].Outcome, plan.Moves[0].EndedAt) = ("done", TestClock.Start);
        await world.Plans.SaveMoveAsync(plan.Moves[0], null, default);

        Assert.Equal(TransferCause.Steering, Assert.Single((await world.Plans.PastAsync(TestClock.Start, default)).Transfers).Cause);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Of_ended_plans_of_steering_only_the_newest_are_kept_and_all_others_stay()
    {
        var other = await world.ProposeAsync(PlanWorld.Of("for a person", 2));
        await SteerAsync();
        var first = Assert.Single(await world.Plans.InAsync([PlanState.Approved], default));
        for (var (i, last) = (1, first); i <= 30; i++)
        {
            await world.Plans.ChangeAsync(last, PlanState.Stale, TestClock.Start, "test", "", null, default);
            var next = new Plan(first.Plan.Kind, TestClock.Start.AddMinutes(i), 1, "again", [], first.Plan.Preconditions, first.Plan.Transfers);
            await world.Plans.SteerAsync(next, first.Findings, default);
            last = await world.FindAsync(next);
        }

        var kept = await world.Plans.ListAsync(default);
        Assert.Equal([.. Enumerable.Range(10, 21).Reverse().Select(i => TestClock.Start.AddMinutes(i)), other.Plan.MadeAt], kept.Select(p => p.Plan.MadeAt));
    }

    private async Task SteerAsync(Func<SettingsValues, SettingsValues>? change = null)
    {
        await world.SetAsync(v => (change ?? (same => same))(v with { Steering = true }));
        world.Fleet.State = world.Fleet.State with { Map = Reports.Map.Apply(new ReplicasChanged(Reports.S2, [Reports.N1, Reports.N2], Reports.N1)) };
        await world.Intake.StartAsync(world.Fleet.State.Map.SegmentCount, default);
        await MeasureAsync(second: 1);
        await world.Steering.TurnAsync(default);
    }

    private async Task MeasureAsync(int second)
    {
        await world.Intake.AcceptAsync(Reports.Report(Reports.N1, second, world.Real.GetUtcNow(), Reports.Load(0, 1000, 0, 200_000), Reports.Load(1, 1000, 0, 200_000)), default);
        await world.Scores.RefreshAsync(default);
    }

    private async Task RollOutAsync(int turns = 2)
    {
        var driver = world.Driver();
        for (var i = 0; i < turns; i++)
        {
            await driver.TurnAsync(default);
        }
    }
}
