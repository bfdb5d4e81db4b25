using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

public sealed class PlanStoreTests : IDisposable
{
    private readonly PlanWorld world = new();

    public void Dispose() => world.Dispose();

    [Fact]
    public async Task A_kept_plan_is_the_plan_that_was_made()
    {
        var plan = PlanWorld.Of("one", 2, 4);

        var kept = await world.ProposeAsync(plan);

        Assert.Equal(plan.Hash, kept.Plan.Hash);
        Assert.Equal(plan.Moves, kept.Plan.Moves);
        Assert.Equal(PlanState.Proposed, kept.State);
        Assert.Equal([new PlanLogEntry(TestClock.Start, PlanState.Proposed, "planner", "one")], kept.Log);
        Assert.Equal([1, 2], kept.Moves.Select(m => m.Number));
    }

    [Fact]
    public async Task A_newer_proposal_takes_the_place_of_the_older_one()
    {
        await world.ProposeAsync(PlanWorld.Of("one", 2));
        await world.ProposeAsync(PlanWorld.Of("two", 2));

        var older = await world.FindAsync(PlanWorld.Of("one", 2));

        Assert.Equal(PlanState.Expired, older.State);
        Assert.Equal($"plan {PlanWorld.Of("two", 2).Hash[..4]} replaced it", older.Log[^1].Reason);
    }

    [Fact]
    public async Task A_change_of_a_plan_that_has_changed_meanwhile_is_refused()
    {
        var seen = await world.ProposeAsync(PlanWorld.Of("one", 2));
        Assert.True(await world.Plans.ChangeAsync(seen, PlanState.Scheduled, TestClock.Start, "ann", "", null, default));

        Assert.False(await world.Plans.ChangeAsync(seen, PlanState.Rejected, TestClock.Start, "bob", "", null, default));

        Assert.Equal(PlanState.Scheduled, (await world.FindAsync(seen.Plan)).State);
    }

    [Fact]
    public async Task Every_change_gives_the_plan_another_etag()
    {
        var seen = await world.ProposeAsync(PlanWorld.Of("one", 2));
        await world.Plans.ChangeAsync(seen, PlanState.Approved, TestClock.Start, "ann", "", null, default);

        Assert.NotEqual(seen.Etag, (await world.FindAsync(seen.Plan)).Etag);
    }

    [Fact]
    public async Task A_plan_is_found_by_four_digits_or_more_of_its_hash()
    {
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2));

        Assert.Equal(plan.Id, (await world.Plans.FindAsync(plan.Id[..4], default))?.Id);
        Assert.Null(await world.Plans.FindAsync(plan.Id[..3], default));
        Assert.Null(await world.Plans.FindAsync("%%%%", default));
    }

    [Fact]
    public async Task The_past_holds_the_moves_that_were_done_and_those_that_were_cancelled()
    {
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2, 4));
        (plan.Moves[0].Outcome, plan.Moves[0].EndedAt) = ("done", TestClock.Start);
        (plan.Moves[1].Outcome, plan.Moves[1].EndedAt) = ("cancelled", TestClock.Start);
        await world.Plans.SaveMoveAsync(plan.Moves[0], null, default);
        await world.Plans.SaveMoveAsync(plan.Moves[1], null, default);

        Assert.Equal(
            [new PastMove(plan.Plan.Moves[0].Segment, Reports.S1, Reports.S2, TestClock.Start), new PastMove(plan.Plan.Moves[1].Segment, Reports.S1, Reports.S2, TestClock.Start) { WasCancelled = true }],
            (await world.Plans.PastAsync(TestClock.Start.AddHours(-1), default)).Moves);
        Assert.Empty((await world.Plans.PastAsync(TestClock.Start.AddHours(1), default)).Moves);
    }

    [Fact]
    public async Task Queries_by_state_see_each_change_at_once()
    {
        Assert.Null(await world.Plans.NewestOpenAsync(default));
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2));
        Assert.Equal(plan.Id, (await world.Plans.NewestOpenAsync(default))?.Id);
        Assert.Empty(await world.Plans.InAsync(PlanStates.Going, default));

        await world.Plans.ChangeAsync(plan, PlanState.Approved, TestClock.Start, "ann", "", null, default);

        Assert.Equal(plan.Id, Assert.Single(await world.Plans.InAsync(PlanStates.Going, default)).Id);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Queries_see_the_stored_state_after_a_write_throws(bool isCommitted)
    {
        var expected = isCommitted ? PlanState.Approved : PlanState.Proposed;
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2));
        Assert.Empty(await world.Plans.InAsync(PlanStates.Going, default));
        Assert.Single(await world.Plans.ListAsync(default));
        world.Database.Crashes.Arm(1, isCommitted);

        await Assert.ThrowsAsync<CrashException>(
            () => world.Plans.ChangeAsync(plan, PlanState.Approved, TestClock.Start, "ann", "", null, default));

        Assert.Single(await world.Plans.InAsync([expected], default));
        Assert.Equal(expected, Assert.Single(await world.Plans.ListAsync(default)).State);
    }

    [Fact]
    public async Task A_listed_plan_is_parsed_again_only_if_its_text_has_changed()
    {
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2));
        async Task<StoredPlan> OpenAsync() => Assert.Single(await world.Plans.InAsync(PlanStates.Open, default));
        Assert.Same(Assert.Single(await world.Plans.ListAsync(default)).Findings, (await OpenAsync()).Findings);

        await world.Plans.UpdateFindingsAsync(plan.Id, findings => findings with { Bytes = 2000 }, null, default);
        Assert.Equal(2000, (await OpenAsync()).Findings.Bytes);

        await world.Plans.ListAsync(default);
        await using var db = world.Database.CreateDbContext();
        await db.Plans.ExecuteUpdateAsync(set => set.SetProperty(p => p.Body, p => p.Body.Replace("because", "altered")));
        Assert.Contains("altered", (await OpenAsync()).Damage);
    }
}
