using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>n1 has 750 mcore and room for 700. Its follower n2 has 680, of which 400 are on their way to n3. No other segment may move.</summary>
public sealed class UnrelievedNodesTests
{
    [Fact]
    public void Leadership_does_not_go_to_a_node_whose_relief_is_still_being_copied()
    {
        var result = Worded.Run(Input(hasArrived: false), new PlanningOptions());

        Assert.Null(result.Plan);
        Assert.Contains(result.TransferRefusals, r => r.Shard == ClusterCase.Shard(4) && r.Reason.Names("n2", "running migrations"));
    }

    [Fact]
    public void It_goes_there_when_the_copy_has_arrived()
    {
        var transfer = Assert.Single(Worded.Run(Input(hasArrived: true), new PlanningOptions()).Plan!.Transfers);

        Assert.Equal((ClusterCase.Shard(4), ClusterCase.Node(2)), (transfer.Shard, transfer.To));
    }

    private static PlanningInput Input(bool hasArrived) =>
        new ClusterCase { Nodes = 3, Shards = 6, Replication = 2, Threshold = 1000 }.With(1, 650).With(2, 280).With(3, 250).With(4, 100).With(hasArrived ? 6 : 5, 400).Plan() with
        {
            UnderWay = [new MoveUnderWay(new SegmentId(4), ClusterCase.Shard(5), ClusterCase.Shard(6)) { HasArrived = hasArrived }],
            Pinned = Enumerable.Range(0, 4).Select(s => new SegmentId((ushort)s)).ToHashSet(),
        };
}
