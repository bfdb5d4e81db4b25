using ShardConsole.ControlPlane.Hosting.Standby;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.ControlPlane.Hosting.Standby;

public sealed class InstanceAddressTests
{
    [Theory]
    [InlineData("http://10.0.0.9:5080", "", "http://10.0.0.9:5080")]
    [InlineData("http://0.0.0.0:80", "", "http://machine:80")]
    [InlineData("https://[::]:5080", "", "https://machine:5080")]
    [InlineData("http://[::1]:5080", "", "http://[::1]:5080")]
    [InlineData("https://0.0.0.0:5080", "cp-1", "https://cp-1:5080")]
    [InlineData("http://0.0.0.0:5080", "cp-1:9000", "http://cp-1:9000")]
    [InlineData("http://[::]:5080", "fd00::7", "http://[fd00::7]:5080")]
    [InlineData("http://[::]:5080", "[fd00::7]:9000", "http://[fd00::7]:9000")]
    public void The_announced_address_follows_the_bound_one(string listening, string announce, string expected) =>
        Assert.Equal(expected, InstanceAddress.Of(listening, announce, "machine"));

    [Theory]
    [InlineData("http://cp-1")]
    [InlineData("cp-1/console")]
    [InlineData("cp-1:")]
    [InlineData("cp-1:0")]
    [InlineData("cp-1:70000")]
    [InlineData("ann@cp-1")]
    [InlineData("cp 1")]
    public void A_malformed_address_is_refused(string announce) => Assert.Contains(
        "Set --announce to HOST or HOST:PORT",
        Assert.Throws<StartupException>(() => InstanceAddress.Of("http://0.0.0.0:5080", announce, "machine")).Message,
        StringComparison.Ordinal);
}
