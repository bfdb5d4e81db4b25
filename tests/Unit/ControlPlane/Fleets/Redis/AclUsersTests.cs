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

    [Theory]
    [InlineData("+@all -@write +set", "+@all +set -@write", true)]
    [InlineData("+@all -@write +set", "+@all -@write", true)]
    [InlineData("+@all +set -@write", "+@all -@write +set", false)]
    [InlineData("+@all -keys -@write +set +del", "+@all -@write -keys +del +set", false)]
    public void A_later_denial_overrides_a_grant(string source, string target, bool isLost) =>
        Assert.Equal(isLost, new AclUsers([$"user app on {source}"]).LostOn(new([$"user app on {target}"])).Any());

    [Theory]
    [InlineData("role shop ~* +@read +@write", false)]
    [InlineData("role shop ~* +@read", true)]
    public void A_user_has_the_rights_of_its_roles(string role, bool isLost)
    {
        const string Member = "user app on nopass -@all role=shop";

        Assert.Equal(isLost, new AclUsers(["role shop ~* +@read +@write", "role unused +get", Member]).LostOn(new([role, Member])).Any());
    }
}
