using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Agents;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Load.Intake;

/// <summary>Load reports and snapshots of the two-node cluster.</summary>
internal abstract class Reports : TwoNodes
{
    public static NodeStatus Status(NodeId node) => new(
        1, 1, new NodeUse(100, 1 << 20, 10, 20), 3, N1, false,
        [Replica(S1, node == N1 ? ReplicaRole.Leader : ReplicaRole.Follower), Replica(S2, node == N2 ? ReplicaRole.Leader : ReplicaRole.Follower)], []);

    public static LoadReport Report(NodeId node, long sequence, DateTimeOffset at, params SegmentLoad[] loads) =>
        new(Cluster, node, 5, sequence, at.ToUnixTimeMilliseconds(), 1000, [.. loads], [], Status(node));

    public static SegmentLoad Load(int segment, long reads, long writes = 0, long cpuMicros = 0, long keys = 10) =>
        new(new SegmentId((ushort)segment), reads, writes, reads * 40, reads * 100, cpuMicros, 0, 100, 400, keys, keys * 100);

    public static FleetState State() => FleetSnapshot.Build(
        ClusterState(), new Dictionary<NodeId, Heard>
        {
            [N1] = new(TestClock.Start, "1", Status(N1), []), [N2] = new(TestClock.Start, "1", Status(N2), []),
        },
        [], TestClock.Start, TimeSpan.FromSeconds(5));

    private static ReplicaStatus Replica(ShardId shard, ReplicaRole role) => new(shard, role, 3, shard == S1 ? N1 : N2, 9, 9, 1, 9);
}
