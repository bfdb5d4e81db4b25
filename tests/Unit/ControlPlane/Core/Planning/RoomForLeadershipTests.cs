using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>
/// A node has room for 140 mcore. n1 leads two shards of 80 whose segments are pinned. Their follower n2 can take one only if a segment of its own goes to n3, although n2 is well
/// inside its limits.
/// </summary>
public sealed class RoomForLeadershipTests
{
    private static readonly PlanningOptions Options = new();

    private static readonly PlanningInput Input = new ClusterCase { Nodes = 3, Shards = 4, Replication = 2, FollowerRatio = 0.01, CpuMillicores = 200, Threshold = 150, MeasuredRatio = 0.5 }
        .With(1, 80).With(4, 80).With(2, 50, 50).With(3, 60).Plan() with { Pinned = new HashSet<SegmentId> { new(0), new(1) }, ReplicasChanging = new HashSet<ShardId> { ClusterCase.Shard(2) } };

    [Fact]
    public void The_move_says_what_it_makes_room_for()
    {
        var plan = Planner.Run(Input, Options).Plan!;

        Assert.Contains($"room for n2 to lead {Assert.Single(plan.Transfers).Shard}.", Assert.Single(plan.Moves).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_second_look_does_not_call_it_needless() =>
        Assert.Empty(SecondLook.At(Input, Options, Planner.Run(Input, Options).Plan!, new HashSet<int> { 1, 2 }, PlanBasis.Forecast));
}
