namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class UsualLoadTests
{
    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void Load_that_arrives_with_a_restart_or_a_new_role_is_no_rise(int restarts, bool hasRisen)
    {
        var server = new MeteredServer().Add("run_id", 1);
        for (var poll = 0; poll < 14; poll++)
        {
            server.Add("run_id", poll == 5 ? restarts : 0).Get(1, poll < 7 ? 500 : 20_000).Poll();
        }

        Assert.Equal(hasRisen, server.Meter.Cpu!.UsualSlots.Since is not null);
    }
}
