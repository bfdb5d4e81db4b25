using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Sharding.Incidents;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.ControlPlane.Sharding.Timeline;

namespace ShardConsole.Unit.ControlPlane.Sharding.Incidents;

/// <summary>Just after a start, a condition that is not found may still hold.</summary>
public sealed class WarmUpTests
{
    [Theory]
    [InlineData(PlanState.Rejected, false)]
    [InlineData(PlanState.Approved, true)]
    internal async Task The_absence_of_a_waiting_plan_is_certain_unless_an_approved_one_may_be_late(PlanState state, bool isUnknown)
    {
        using var world = new PlanWorld();
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2));
        Assert.True(await world.Plans.ChangeAsync(plan, state, world.Clock.GetUtcNow(), "ann", "", null, default));
        using var plane = new RecordingPlane(world);
        var reader = plane.Get<ConditionReader>();

        await reader.ReadAsync(default);

        Assert.Equal(isUnknown, reader.IsUnknown(ConditionTable.PlanWaiting.On("", "", "")));
        Assert.True(reader.IsUnknown(ConditionTable.Stalls.On("a", "", "")));
    }
}
