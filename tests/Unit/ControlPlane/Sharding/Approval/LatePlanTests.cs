using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Sharding.Incidents.Core;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

/// <summary>The overload is in the second hour.</summary>
public sealed class LatePlanTests : HotShardCase
{
    private static readonly DateTimeOffset Overload = TestClock.Start.AddHours(1);

    [Theory]
    [InlineData("in time", false)]
    [InlineData("late start", true)]
    [InlineData("late window", true)]
    [InlineData("freeze", true)]
    [InlineData("pause", true)]
    [InlineData("slow copy", true)]
    public async Task A_plan_is_credited_with_an_overload_only_if_it_will_have_run_by_then(string situation, bool isLate)
    {
        var plan = await ProposeAsync();
        await ArrangeAsync(situation);
        var when = situation == "late window" ? PlanTiming.Window : PlanTiming.At;
        var start = Now.AddMinutes(situation == "late start" ? 300 : 50);

        var preview = (await World.Desk.PreviewStartAsync(plan.Id, when, start, default)).Eta!;
        var reply = await World.Desk.ScheduleAsync(plan.Id, null, when, start, "ann", "", default);
        await World.Scores.RefreshAsync(default);

        var (summary, stored) = ((await DetailAsync(plan.Id)).Summary, await FindAsync(plan.Id));
        DateTimeOffset? expected = isLate ? Overload : null;
        Assert.Equal([expected, expected], [preview.LateFor, summary.LateFor]);
        Assert.Equal(preview.Start, summary.ExpectedStart);
        Assert.Equal(isLate, reply.Detail.Contains($"The overload is predicted for {Overload:u}", StringComparison.Ordinal));
        Assert.Equal(isLate ? 60 : 0, summary.MinutesOverAfter);
        Assert.Equal(expected, World.Scores.AfterPlan!.Shards.Single(shard => shard.Shard == Reports.S1).CrossesAt);
        Assert.Equal(isLate, PlanConditions.OfUnrelieved(stored, summary.Eta!, World.Fleet.State, Now) is not null);
    }

    [Fact]
    public async Task A_late_plan_still_counts_for_the_next_overload()
    {
        var plan = await ProposeAsync();
        await World.Desk.ApproveAsync(plan.Id, null, Now.AddHours(5), "ann", "", default);

        await ForecastAsync(step => step is 12 or 20 ? 90 : 10);

        var (without, with) = (World.Scores.Newest!.Shards[0], World.Scores.AfterPlan!.Shards[0]);
        Assert.Equal((120, 60), (without.MinutesOver, with.MinutesOver));
        Assert.Equal(without.PerStep[12], with.PerStep[12]);
        Assert.True(with.PerStep[20] < without.PerStep[20]);
    }

    [Theory]
    [InlineData(50, false)]
    [InlineData(300, true)]
    public async Task The_planner_answers_an_overload_that_a_plan_misses_with_other_segments(int minutes, bool plansAgain)
    {
        var plan = await ProposeAsync();
        await World.Desk.ApproveAsync(plan.Id, null, Now.AddMinutes(minutes), "ann", "", default);

        await World.Job().TurnAsync(default);

        var proposed = (await World.Plans.InAsync([PlanState.Proposed], default)).SelectMany(p => p.Plan.Moves).ToList();
        Assert.Equal(plansAgain, proposed.Count > 0);
        Assert.Empty(proposed.IntersectBy(plan.Plan.Moves.Select(move => move.Segment), move => move.Segment));
        Assert.Equal(PlanState.Scheduled, (await FindAsync(plan.Id)).State);
    }

    private Task ArrangeAsync(string situation)
    {
        WindowRule Window(WindowKind kind, double from, double to) => new(
            "rule", kind, true, [],
            TimeOnly.FromDateTime(Now.AddHours(from).DateTime), TimeOnly.FromDateTime(Now.AddHours(to).DateTime), "UTC");

        World.Fleet.State = World.Fleet.State with
        {
            Halted = situation == "pause",
            Limits = situation == "slow copy" ? MigrationLimits.Default with { NodeBytesPerSecond = 1 } : MigrationLimits.Default,
        };
        return situation switch
        {
            "late window" => World.SetAsync(v => v with { Windows = [Window(WindowKind.Maintenance, 5, 7)] }),
            "freeze" => World.SetAsync(v => v with { Windows = [Window(WindowKind.Freeze, 0.5, 3)] }),
            _ => Task.CompletedTask,
        };
    }
}
