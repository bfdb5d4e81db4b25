using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Sharding.Members;

namespace ShardConsole.Unit.ControlPlane.Sharding.Health;

/// <summary>Snapshots of three nodes that each hold all of six shards. n1 leads the meta group.</summary>
internal static class HealthWorld
{
    /// <param name="leaders">The nodes that lead the shards in turn; all three by default.</param>
    public static FleetState Serving(params int[] leaders)
    {
        var state = MemberWorld.Of(["a", "b", "c"], founders: 3, shards: 6);
        leaders = leaders.Length > 0 ? leaders : [1, 2, 3];
        ReplicaStatus Replica(NodeId node, ShardId shard)
        {
            var leader = MemberWorld.N(leaders[(shard.Value - 1) % leaders.Length]);
            return new(shard, leader == node ? ReplicaRole.Leader : ReplicaRole.Follower, 1, leader, 9, 9, 1, 9);
        }

        return state.With(node => node with { Replicas = [.. state.Map.Shards.Select(shard => Replica(node.Id, shard.Id))] }, 1, 2, 3);
    }

    public static FleetState With(this FleetState state, Func<FleetNode, FleetNode> change, params int[] nodes) =>
        state with { Nodes = [.. state.Nodes.Select(node => nodes.Contains((int)node.Id.Value) ? change(node) : node)] };

    public static FleetState WithDown(this FleetState state, params int[] nodes) =>
        state.With(node => node with { Health = NodeHealth.Suspect }, nodes);
}
