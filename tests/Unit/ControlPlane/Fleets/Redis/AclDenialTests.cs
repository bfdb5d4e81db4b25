using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class AclDenialTests
{
    [Theory]
    [InlineData("key", "ACL SETUSER repl '~*'")]
    [InlineData("database", "ACL SETUSER repl alldbs")]
    public void The_remedy_has_only_a_rule_that_the_server_knows(string reason, string fix)
    {
        var entry = new Dictionary<string, string>
        {
            ["reason"] = reason,
            ["username"] = "repl",
            ["age-seconds"] = "1",
            ["client-info"] = "id=7 flags=i",
        };

        Assert.EndsWith($"Fix: {fix}", AclDenial.OfImport(entry, mostSeconds: 10)!.Describe(), StringComparison.Ordinal);
    }
}
