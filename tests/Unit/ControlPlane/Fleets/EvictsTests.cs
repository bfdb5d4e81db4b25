using ShardConsole.ControlPlane.Fleets.Agents;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Fleets;

public sealed class EvictsTests
{
    [Theory]
    [InlineData("allkeys-lru", 100, 0, true)]
    [InlineData("allkeys-lru", 0, 0, false)]
    [InlineData("volatile-ttl", 100, 0, false)]
    [InlineData("volatile-ttl", 100, 1, true)]
    [InlineData("noeviction", 100, 1, false)]
    public void A_server_evicts_if_its_policy_makes_room_at_a_limit(string policy, long limit, long evicted, bool expected) =>
        Assert.Equal(expected, new ServerInfo($"maxmemory:{limit}\r\nmaxmemory_policy:{policy}\r\nevicted_keys:{evicted}\r\n").Evicts);

    [Fact]
    public void A_node_evicts_if_its_status_says_so()
    {
        var heard = new Dictionary<NodeId, Heard>
        {
            [Reports.N1] = new(TestClock.Start, "1", Reports.Status(Reports.N1) with { Evicts = true }, []),
            [Reports.N2] = new(TestClock.Start, "1", Reports.Status(Reports.N2), []),
        };

        var state = FleetSnapshot.Build(Reports.ClusterState(), heard, [], TestClock.Start, TimeSpan.FromSeconds(5));

        Assert.Equal([true, false], state.Nodes.Select(n => n.Evicts));
    }
}
