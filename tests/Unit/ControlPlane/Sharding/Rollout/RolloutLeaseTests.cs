using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.ControlPlane.Platform.Election.Core;
using ShardConsole.ControlPlane.Sharding.Rollout;
using ShardConsole.Unit.ControlPlane.Platform.Election;

namespace ShardConsole.Unit.ControlPlane.Sharding.Rollout;

public sealed class RolloutLeaseTests : RolloutCase
{
    [Fact]
    public async Task No_move_starts_while_the_lease_is_not_held()
    {
        var time = new FakeTimeProvider();
        var term = Terms.Held(time);
        using var driver = new RolloutDriver(
            World.Plans, World.Check, World.Gates, World.Fleet, World.Settings, () => 0, new RolloutOptions(), World.Clock, time,
            NullLogger<RolloutDriver>.Instance, term);
        await ApproveAsync();
        time.Advance(Lease.Validity);

        await TurnsAsync(driver, 2);
        Assert.Empty(World.Fleet.Started);

        term.Renew(LeaseTerm.Moment.Now(time));
        await TurnsAsync(driver, 2);
        Assert.Equal([1, 2, 3], World.Fleet.Started.Select(move => move.MoveNumber));
    }
}
