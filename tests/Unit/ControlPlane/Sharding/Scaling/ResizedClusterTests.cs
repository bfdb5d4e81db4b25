using ShardConsole.ControlPlane.Sharding.Scaling.Core;
using static ShardConsole.Unit.ControlPlane.Sharding.Members.MemberWorld;

namespace ShardConsole.Unit.ControlPlane.Sharding.Scaling;

public sealed class ResizedClusterTests
{
    [Fact]
    public void A_node_that_leads_no_shard_is_drained_without_retiring_one()
    {
        var cluster = ResizedCluster.Shrunk(Of(["", "", "", ""], founders: 3), [N(4)]);

        Assert.Equal([N(4)], cluster.Nodes);
        Assert.Equal([N(4)], cluster.State.Draining);
        Assert.Empty(cluster.State.Retiring);
    }
}
