using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>Which node pays for what: who leads a shard and who follows it, given who is alive.</summary>
internal static class Placement
{
    /// <summary>The preferred leader when it is alive, else the first replica that is, else the preferred leader: leadership returns to it.</summary>
    public static NodeId LeaderOf(ShardInfo shard, IReadOnlySet<NodeId> alive)
    {
        if (alive.Contains(shard.PreferredLeader))
        {
            return shard.PreferredLeader;
        }

        foreach (var replica in shard.Replicas)
        {
            if (alive.Contains(replica))
            {
                return replica;
            }
        }

        return shard.PreferredLeader;
    }

    /// <summary>The role of a node for a shard; null when it holds no replica of it.</summary>
    public static LoadRole? RoleOf(NodeId node, ShardInfo shard, IReadOnlySet<NodeId> alive)
    {
        if (LeaderOf(shard, alive) == node)
        {
            return LoadRole.Lead;
        }

        return shard.Replicas.Contains(node) ? LoadRole.Follow : null;
    }

    /// <summary>Segments whose replicas each node holds, in their order, with its role. Made once for all nodes: going through the map for each takes longer than a plan.</summary>
    public static ILookup<NodeId, (int Segment, LoadRole Role)> Hosted(ShardMap map, IReadOnlySet<NodeId> alive)
    {
        var holders = map.Shards.ToDictionary(s => s.Id, s => s.Replicas.Union([LeaderOf(s, alive)]).Select(n => (Node: n, Role: RoleOf(n, s, alive)!.Value)).ToArray());
        return map.Owners.SelectMany((owner, segment) => holders.GetValueOrDefault(owner, []).Select(h => (h.Node, Segment: segment, h.Role))).ToLookup(h => h.Node, h => (h.Segment, h.Role));
    }

    /// <summary>Failure zones that the replicas of each shard stand in, in the order of the map's shards.</summary>
    public static int[] Zones(ShardMap map, IReadOnlyList<MemberLoad> members)
    {
        var zones = members.ToDictionary(m => m.Member.Id, m => m.Member.Zone);
        return zones.Values.Distinct(StringComparer.Ordinal).Count() < 2 ? [.. map.Shards.Select(_ => 1)]
            : [.. map.Shards.Select(s => s.Replicas.Select(r => zones.GetValueOrDefault(r, "")).Distinct(StringComparer.Ordinal).Count())];
    }

    /// <summary>Ids of the members that are alive.</summary>
    public static IReadOnlySet<NodeId> Alive(IReadOnlyList<MemberLoad> members) =>
        members.Where(m => m.Alive).Select(m => m.Member.Id).ToHashSet();
}
