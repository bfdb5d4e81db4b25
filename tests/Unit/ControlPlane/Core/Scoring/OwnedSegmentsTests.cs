using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Core.Scoring;

public sealed class OwnedSegmentsTests
{
    [Fact]
    public void A_node_holds_the_segments_of_its_shards_in_their_order_each_with_its_role()
    {
        var owned = OwnedSegments.Of(TwoNodes.Map);
        Assert.Equal(Enumerable.Range(0, 64).Where(s => s % 2 == 1), owned.Of(TwoNodes.S2));
        Assert.Empty(owned.Of(new ShardId(9)));
        Assert.Equal(
            Enumerable.Range(0, 64).Select(s => (s, s % 2 == 0 ? LoadRole.Lead : LoadRole.Follow)), Placement.Hosted(TwoNodes.Map, new HashSet<NodeId> { TwoNodes.N1, TwoNodes.N2 })[TwoNodes.N1]);
    }
}
