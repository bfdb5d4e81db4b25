using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Load.History.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Load.History;

/// <summary>Builds histories of the cluster of <see cref="Reports"/>.</summary>
internal static class Timelines
{
    /// <summary>Observes states at minutes from the test clock's start, without gaps.</summary>
    public static MapTimeline Of(params IEnumerable<(double Minute, FleetState State)> seen) => seen.Aggregate(
        default(MapTimeline),
        (timeline, next) => new MapObservation(next.State, TestClock.Start.AddMinutes(next.Minute), TimeSpan.FromDays(9)).AddTo(timeline))!;

    public static FleetState Move(this FleetState state, int segment, ShardId to) =>
        state with { Map = state.Map.Apply(new SegmentMoved(new SegmentId((ushort)segment), to, "")) };

    /// <summary>An election, which leaves the map as it is. There is no leader if the node is not a member.</summary>
    public static FleetState Elect(this FleetState state, ShardId shard, NodeId leader)
    {
        ReplicaStatus After(NodeId node, ReplicaStatus replica) =>
            replica.Shard != shard ? replica : replica with { Role = node == leader ? ReplicaRole.Leader : ReplicaRole.Follower };
        return state with { Nodes = [.. state.Nodes.Select(n => n with { Replicas = [.. n.Replicas.Select(r => After(n.Id, r))] })] };
    }

    /// <summary>Moves some of the first segments, and sometimes elects a leader as well.</summary>
    public static FleetState Shuffle(this FleetState state, Random random)
    {
        ShardId Shard() => random.Next(2) == 0 ? Reports.S1 : Reports.S2;
        for (var moves = random.Next(4); moves > 0; moves--)
        {
            state = state.Move(random.Next(12), Shard());
        }

        return random.Next(3) > 0 ? state : state.Elect(Shard(), random.Next(2) == 0 ? Reports.N1 : Reports.N2);
    }
}
