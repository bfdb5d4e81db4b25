using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class ScriptTimeTests
{
    [Theory]
    [InlineData(false, 250)]
    [InlineData(false, 250, 0, 250, 0, 250)]
    [InlineData(true, 250, 250)]
    [InlineData(false, 250, 250, 0, 0, 0)]
    [InlineData(false, 50, 50, 50, 50, 50)]
    public void Only_a_large_share_of_consecutive_intervals_raises_the_alert(bool alerts, params int[] unattributed)
    {
        var share = unattributed.Aggregate(default(ScriptShare), (before, millicores) => before.After(300, millicores));

        Assert.Equal(alerts, ScriptTime.Alert("10.0.0.1:6379", share) is not null);
    }
}
