using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Sharding.Rollout;

/// <summary>A plan whose turn throws what nobody expected.</summary>
public sealed class RolloutFaultTests : RolloutCase
{
    private readonly Plan other = PlanWorld.Of("other", 8, 10);

    [Fact]
    public async Task Plans_behind_one_whose_turn_throws_go_on()
    {
        await ApproveBothAsync();
        World.Fleet.Fault = (Plan.Hash, new InvalidOperationException("no such thing."));

        await TurnsAsync(World.Driver(), 3);

        Assert.Equal([1, 2], World.Fleet.Started.Where(s => s.PlanHash == other.Hash).Select(s => s.MoveNumber));
        Assert.Equal(PlanState.Running, await StateAsync());
    }

    [Fact]
    public async Task What_went_wrong_for_some_turns_is_forgotten_when_it_works_again()
    {
        await ApproveAsync();
        var driver = World.Driver(new RolloutOptions { MaxFaultyTurns = 3 });
        for (var i = 0; i < 3; i++)
        {
            World.Fleet.Fault = (Plan.Hash, new InvalidOperationException("no such thing."));
            await TurnsAsync(driver, 2);
            World.Fleet.Fault = null;
            await TurnsAsync(driver, 1);
        }

        Assert.Equal(PlanState.Running, await StateAsync());
        Assert.Equal([1, 2, 3], World.Fleet.Started.Select(s => s.MoveNumber));
    }

    [Fact]
    public async Task A_plan_whose_turns_always_throw_fails_with_its_reason_and_what_is_under_way_is_cancelled()
    {
        await ApproveAsync(limit: 1);
        var driver = World.Driver(new RolloutOptions { MaxFaultyTurns = 3 });
        await TurnsAsync(driver, 2);
        World.Fleet.Show(Plan, 1, MigrationPhase.Retaining);
        World.Fleet.Fault = (Plan.Hash, new InvalidOperationException("no such thing."));

        await TurnsAsync(driver, 4);

        var failed = await World.FindAsync(Plan);
        Assert.Equal(PlanState.Failed, failed.State);
        Assert.Equal("the rollout failed: InvalidOperationException: no such thing. See the control plane's log", failed.Log[^1].Reason);
        Assert.Equal(["done", "not begun", "not begun"], failed.Moves.Select(m => m.Outcome));
    }

    [Theory]
    [InlineData("{\"kind\":\"lo", "JsonException")]
    [InlineData("{\"kind\":\"load\",\"reason\":\"of another version\"}", "cannot be read")]
    [InlineData("null", "the plan is missing")]
    public async Task A_plan_whose_record_cannot_be_read_fails_by_itself_and_says_so(string body, string said)
    {
        await ApproveBothAsync();
        await DamageAsync(body);

        await TurnsAsync(World.Driver(), 3);

        var failed = await World.FindAsync(Plan);
        Assert.Equal(PlanState.Failed, failed.State);
        Assert.StartsWith("its database record cannot be read (", failed.Log[^1].Reason, StringComparison.Ordinal);
        Assert.Contains(said, failed.Log[^1].Reason, StringComparison.Ordinal);
        Assert.Equal([1, 2], World.Fleet.Started.Where(s => s.PlanHash == other.Hash).Select(s => s.MoveNumber));
        Assert.Equal(2, (await World.Desk.ListAsync(default)).Count);
    }

    [Fact]
    public async Task A_plan_whose_record_says_something_else_than_was_approved_is_not_carried_out()
    {
        await ApproveAsync();
        await DamageAsync(System.Text.Json.JsonSerializer.Serialize(PlanWorld.Of("one", 2, 4, 8), PlanRecord.Json));

        await TurnsAsync(World.Driver(), 2);

        Assert.Equal(PlanState.Failed, await StateAsync());
        Assert.Empty(World.Fleet.Started);
    }

    [Fact]
    public async Task Moves_of_a_plan_that_can_no_longer_be_read_are_followed_to_their_end()
    {
        await ApproveAsync(limit: 1);
        var driver = World.Driver(new RolloutOptions { MaxMissingTurns = 2 });
        await TurnsAsync(driver, 2);
        World.Fleet.Show(Plan, 1, MigrationPhase.Retaining);
        await DamageAsync("");

        await TurnsAsync(driver, 3);

        Assert.Equal(["done", "not begun", "not begun"], (await World.FindAsync(Plan)).Moves.Select(m => m.Outcome));
    }

    private async Task DamageAsync(string body)
    {
        await using var db = World.Database.CreateDbContext();
        await db.Plans.Where(p => p.Hash == Plan.Hash).ExecuteUpdateAsync(set => set.SetProperty(p => p.Body, body));
    }

    private async Task ApproveBothAsync()
    {
        await ApproveAsync();
        await World.ProposeAsync(other);
        Assert.True((await World.Desk.ApproveAsync(other.Hash, null, null, "ann", "", default)).Done);
    }
}
