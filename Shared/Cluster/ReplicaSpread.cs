using System.Collections.Immutable;

namespace ShardConsole.Shared.Cluster;

/// <summary>
/// Chooses the replicas of new shards, one shard after the other: in as many failure zones as there are, then on nodes that seldom follow the same leader, so that a lost node's
/// work goes to many, then on those that hold least.
/// </summary>
/// <param name="members">Nodes in the order in which equal ones are taken, from the leader on.</param>
public sealed class ReplicaSpread(IReadOnlyList<Member> members)
{
    private readonly Dictionary<NodeId, int> held = [];
    private readonly Dictionary<(NodeId Leader, NodeId Follower), int> followed = [];

    /// <summary>Counts a shard that is there already.</summary>
    public void Add(ShardInfo shard)
    {
        foreach (var node in shard.Replicas)
        {
            held[node] = held.GetValueOrDefault(node) + 1;
            followed[(shard.PreferredLeader, node)] = followed.GetValueOrDefault((shard.PreferredLeader, node)) + 1;
        }
    }

    /// <summary>A new shard, which counts from now on.</summary>
    /// <param name="leader">Index of its preferred leader.</param>
    /// <param name="factor">Replicas, 1 to the number of members.</param>
    public ShardInfo Next(ShardId id, int leader, int factor)
    {
        var first = members[leader].Id;
        var others = Enumerable.Range(1, members.Count - 1).Select(step => members[(leader + step) % members.Count])
            .OrderBy(m => followed.GetValueOrDefault((first, m.Id))).ThenBy(m => held.GetValueOrDefault(m.Id));
        var shard = new ShardInfo(id, [.. OverZones([members[leader]], others, factor).Select(m => m.Id).Order()], first);
        Add(shard);
        return shard;
    }

    /// <summary>So many members, each from a zone of which fewest were chosen before it; of these the first. For a member without a zone, its host counts as one.</summary>
    /// <param name="chosen">Those that are chosen already.</param>
    /// <param name="others">The others, best first.</param>
    public static IReadOnlyList<Member> OverZones(IEnumerable<Member> chosen, IEnumerable<Member> others, int count)
    {
        var (taken, left) = (chosen.ToList(), others.ToList());
        while (taken.Count < count)
        {
            var next = left.MinBy(m => taken.Count(t => t.FailureDomain() == m.FailureDomain()))!;
            taken.Add(next);
            left.Remove(next);
        }

        return taken;
    }
}
