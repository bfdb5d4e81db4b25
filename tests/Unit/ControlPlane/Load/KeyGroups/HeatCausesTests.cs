using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Load.KeyGroups.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Load.KeyGroups;

public sealed class HeatCausesTests
{
    [Theory]
    [InlineData(60, 20, 0)]
    [InlineData(490, 190, 0)]
    [InlineData(490, 210, 1)]
    [InlineData(510, 20, 2)]
    public void A_calm_server_gets_a_remedy_only_for_a_cause_that_is_large_by_itself(double total, double ofKey, int remedies)
    {
        var member = new Member(new(1), "n1", "", new(1000, 0, 0, 0), new("h", 1, 2, 3, 4));
        var node = new FleetNode(
            member, NodeHealth.Alive, new(total, 0, 0, 0), 0, "", [new(new(1), ReplicaRole.Leader, 1, member.Id, 1, 1, 1, 1)],
            new Dictionary<NodeId, int>(), null);
        var slot = new HotSlot(5, 0, "feed:1", "n1", ofKey, 0, 0, 1, 1, false) { Key = "feed:1" };

        var causes = HeatCauses.Of(node, FleetState.Unknown, [slot], _ => null, null, []).Causes;

        Assert.Equal((2, remedies), (causes.Count, causes.Count(cause => cause.Remedy.Length > 0)));
    }
}
