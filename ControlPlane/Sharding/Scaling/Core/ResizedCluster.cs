using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Scaling.Core;

/// <summary>The cluster as it would be before the moves of a resize, so that the planner can try them.</summary>
/// <param name="Nodes">The nodes to fill or drain.</param>
internal sealed record ResizedCluster(FleetState State, IReadOnlyList<NodeId> Nodes)
{
    /// <summary>With empty primaries that equal the median one.</summary>
    public static ResizedCluster Grown(FleetState state, int primaries, bool hasPrimaries)
    {
        var leaders = state.Nodes.Where(node => state.Map.Shards.Any(shard => shard.PreferredLeader == node.Id))
            .OrderBy(node => node.Member.Capacity.CpuMillicores).ToList();
        var shardsEach = Math.Max(1, (int)Math.Round((double)state.Map.Shards.Length / leaders.Count));
        var followers = hasPrimaries ? 0 : state.Map.Shards.Max(shard => shard.Replicas.Length) - 1;
        var free = new Queue<ShardId>(Enumerable.Range(1, ushort.MaxValue).Select(n => new ShardId((ushort)n))
            .Where(id => state.Map.Find(id) is null).Take(primaries * shardsEach));
        var (nodes, shards, model) = (state.Nodes.ToList(), state.Map.Shards.ToList(), leaders[(leaders.Count - 1) / 2]);
        for (var i = 1; i <= primaries; i++)
        {
            var id = new NodeId(ulong.MaxValue - (ulong)i);
            ShardId[] led = [.. Enumerable.Range(0, shardsEach).Select(_ => free.Dequeue())];
            nodes.Add(model with
            {
                Member = model.Member with { Id = id, Name = $"new {i}", Capacity = model.ConfiguredCapacity ?? model.Member.Capacity },
                Health = Contracts.NodeHealth.Alive,
                Account = null,
                Replicas = [.. led.Select(shard => new ReplicaStatus(shard, ReplicaRole.Leader, 1, id, 0, 0, 0, 0))],
            });
            shards.AddRange(led.Select(shard => new ShardInfo(
                shard, [.. Enumerable.Range(shard.Value, followers).Select(n => leaders[n % leaders.Count].Id).Distinct(), id], id)));
        }

        return new ResizedCluster(
            state with { Nodes = nodes, Map = state.Map with { Shards = [.. shards] } },
            [.. nodes.TakeLast(primaries).Select(node => node.Id)]);
    }

    /// <summary>With the shards that some servers lead marked for removal.</summary>
    public static ResizedCluster Shrunk(FleetState state, IReadOnlyList<NodeId> servers)
    {
        var shards = state.Map.Shards.Where(shard => servers.Contains(shard.PreferredLeader)).ToList();

        // Our own nodes may lead nothing, and then leave without a move.
        NodeId[] leaders = [.. shards.Count == 0 ? servers : shards.Select(shard => shard.PreferredLeader).Distinct()];
        return new ResizedCluster(state with { Draining = leaders, Retiring = [.. shards.Select(shard => shard.Id)] }, leaders);
    }
}
