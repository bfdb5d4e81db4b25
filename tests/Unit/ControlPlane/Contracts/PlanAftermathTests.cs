using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Core.Planning;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Contracts;

/// <summary>What a plan has brought, held against what it promised.</summary>
public sealed class PlanAftermathTests
{
    private static readonly DateTimeOffset Ended = ClusterCase.Now;

    [Fact]
    public void The_busiest_moment_is_kept_and_minutes_over_add_up()
    {
        var came = PlanAftermath.Begin(Ended).Add(Measured(90, 90), Ended.AddMinutes(5)).Add(Measured(300, 100), Ended.AddMinutes(10)).Add(Measured(50, 60), Ended.AddMinutes(15));

        Assert.Equal(0.3, came.Peak!.Value, 3);
        Assert.Equal(1.5, came.Balance!.Value, 3);
        Assert.Equal(5, came.MinutesOver, 3);
        Assert.Equal(Ended.AddMinutes(15), came.Until);
    }

    [Fact]
    public void Of_a_long_time_without_a_look_no_minutes_are_claimed() =>
        Assert.Equal(0, PlanAftermath.Begin(Ended).Add(Measured(300, 100), Ended.AddHours(3)).MinutesOver);

    [Fact]
    public void It_ends_after_a_day()
    {
        Assert.True(PlanAftermath.Begin(Ended).IsOpen(Ended.AddHours(24)));
        Assert.False(PlanAftermath.Begin(Ended).IsOpen(Ended.AddHours(24).AddMinutes(1)));
        Assert.False(PlanAftermath.Begin(Ended).IsOpen(Ended));
    }

    [Fact]
    public async Task Where_no_plan_has_ended_there_is_nothing_to_observe()
    {
        using var world = new PlanWorld();
        var waits = await world.ProposeAsync(PlanWorld.Of("one", 2));

        await world.Plans.ObserveAsync(Measured(300, 100), TestClock.Start.AddMinutes(20), default);

        Assert.Null((await world.FindAsync(waits.Plan)).Aftermath);
    }

    [Fact]
    public async Task Only_the_plan_that_ended_last_is_observed()
    {
        using var world = new PlanWorld();
        var (first, second) = (await DoneAsync(world, "one", 0), await DoneAsync(world, "two", 10));

        await world.Plans.ObserveAsync(Measured(300, 100), TestClock.Start.AddMinutes(20), default);

        Assert.Null((await world.FindAsync(first.Plan)).Aftermath);
        var came = (await world.FindAsync(second.Plan)).Aftermath;
        Assert.Equal((TestClock.Start.AddMinutes(10), TestClock.Start.AddMinutes(20), 10.0), (came!.From, came.Until, came.MinutesOver));
    }

    private static async Task<StoredPlan> DoneAsync(PlanWorld world, string reason, int minute)
    {
        var plan = PlanWorld.Of(reason, 2);
        foreach (var state in new[] { PlanState.Approved, PlanState.Running, PlanState.Done })
        {
            var seen = state == PlanState.Approved ? await world.ProposeAsync(plan) : await world.FindAsync(plan);
            Assert.True(await world.Plans.ChangeAsync(seen, state, TestClock.Start.AddMinutes(minute), "ann", "", null, default));
        }

        return await world.FindAsync(plan);
    }

    /// <summary>Two nodes of 1000 mcore with one shard each; the threshold is 100 mcore.</summary>
    private static ScoreBoard Measured(double first, double second) => new ClusterCase
    {
        Use = n => new NodeUse((int)(n == 1 ? first : second), 0, 0, 0),
    }.With(1, first).With(2, second).Board();
}
