using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.Load.Intake;

namespace ShardConsole.Unit.ControlPlane.Core.Scoring;

public sealed class OwnedSegmentsTests
{
    [Fact]
    public void A_node_holds_the_segments_of_its_shards_in_their_order_each_with_its_role()
    {
        var owned = OwnedSegments.Of(Reports.Map);
        Assert.Equal(Enumerable.Range(0, 64).Where(s => s % 2 == 1), owned.Of(Reports.S2));
        Assert.Empty(owned.Of(new ShardId(9)));
        Assert.Equal(
            Enumerable.Range(0, 64).Select(s => (s, s % 2 == 0 ? LoadRole.Lead : LoadRole.Follow)), Placement.Hosted(Reports.Map, new HashSet<NodeId> { Reports.N1, Reports.N2 })[Reports.N1]);
    }
}
