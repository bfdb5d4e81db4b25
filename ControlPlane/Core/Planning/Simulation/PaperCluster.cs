using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Simulation;

/// <summary>A cluster that exists on paper: who owns what at the beginning, who is there, and how large the segments are.</summary>
/// <param name="Map">The map at the beginning.</param>
/// <param name="Members">All members; a capacity of 0 is not limited and not judged.</param>
/// <param name="Lost">Members that are away for the whole run: their shards are led by the next living replica.</param>
/// <param name="SegmentBytes">Bytes per segment; its length is the segment count.</param>
internal sealed record PaperCluster(ShardMap Map, IReadOnlyList<Member> Members, IReadOnlySet<NodeId> Lost, IReadOnlyList<long> SegmentBytes)
{
    /// <summary>Each node's CPU that belongs to no key.</summary>
    public IReadOnlyDictionary<NodeId, double> BaseMillicores { get; init; } = new Dictionary<NodeId, double>();

    /// <summary>The cluster without some of its nodes and with some new ones. A new node stands in the zone that has fewest, and leads as many empty shards as the others on average.</summary>
    /// <param name="added">Number of new nodes, 0..1024; each is as large as the first member.</param>
    public PaperCluster With(IReadOnlySet<NodeId> lost, int added)
    {
        var members = Members.ToList();
        var shards = Map.Shards.ToList();
        var replication = Map.Shards.Length == 0 ? 1 : Map.Shards.Max(s => s.Replicas.Length);
        var each = Math.Max(1, (int)Math.Round((double)Map.Shards.Length / Math.Max(1, Members.Count)));
        var (firstNode, firstShard) = (members.Count == 0 ? 1 : members.Max(m => m.Id.Value) + 1, shards.Count == 0 ? 1 : shards.Max(s => s.Id.Value) + 1);
        for (var i = 0; i < added; i++)
        {
            var name = $"n{members.Count + 1}";
            members.Add(members[0] with { Id = new NodeId(firstNode + (ulong)i), Name = name, Addresses = members[0].Addresses with { Host = name }, Zone = members.GroupBy(m => m.Zone).MinBy(z => z.Count())!.Key });
        }

        var spread = new ReplicaSpread(members);
        shards.ForEach(spread.Add);
        for (var i = 0; i < added * each; i++)
        {
            shards.Add(spread.Next(new ShardId((ushort)(firstShard + i)), Members.Count + (i / each), Math.Min(replication, members.Count)));
        }

        return this with { Map = Map with { Shards = [.. shards] }, Members = members, Lost = new HashSet<NodeId>(Lost.Concat(lost)) };
    }
}
