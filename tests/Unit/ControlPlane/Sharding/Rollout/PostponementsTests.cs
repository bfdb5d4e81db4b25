using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Sharding.Rollout;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Rollout;

public sealed class PostponementsTests
{
    private static readonly Objection Busy = new(ObjectionKind.TargetBusy, "n2 is full");

    [Fact]
    public void Each_move_waits_five_minutes_from_when_its_own_target_was_found_busy()
    {
        var (postponements, first, later) = (new Postponements(), new MoveId("plan", 1), new MoveId("plan", 2));

        Assert.True(postponements.MayWait(first, Busy, TestClock.Start));
        Assert.False(postponements.MayWait(first, Busy, TestClock.Start.AddMinutes(5)));
        Assert.True(postponements.MayWait(later, Busy, TestClock.Start.AddMinutes(30)));
        Assert.True(postponements.MayWait(later, Busy, TestClock.Start.AddMinutes(34)));
    }
}
