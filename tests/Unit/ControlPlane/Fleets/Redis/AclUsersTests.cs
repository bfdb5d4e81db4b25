using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class AclUsersTests
{
    private const string App = "user app on sanitize-payload #aa ~shop:* resetchannels -@all +get +set (~log:* resetchannels -@all +xadd)";

    [Theory]
    [InlineData("user app on #aa #bb ~shop:* alldbs -@all +set +get +del (~log:* resetchannels alldbs -@all +xadd)", "")]
    [InlineData("user app on nopass ~* &* +@all", "")]
    [InlineData("user other on nopass ~* &* +@all", "User")]
    [InlineData("user app off #aa ~* &* +@all", "User")]
    [InlineData("user app on #bb ~* &* +@all", "Password")]
    [InlineData("user app on #aa ~* &* +@all -set", "Rights")]
    [InlineData("user app on #aa ~* &* db=1 +@all", "Rights")]
    [InlineData("user app on #aa ~cart:* -@all +get +set (~log:* -@all +xadd)", "Rights")]
    [InlineData("user app on #aa ~shop:* -@all +get +set", "Rights")]
    public void A_user_has_to_be_able_to_do_as_much_on_the_target(string target, string loss) => Assert.Equal(
        loss, string.Concat(new AclUsers([App, "user former off #cc ~* +@all"]).LostOn(new([target])).Select(lost => lost.Loss)));
}
