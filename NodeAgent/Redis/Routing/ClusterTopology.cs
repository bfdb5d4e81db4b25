using System.Collections.Immutable;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Routing;

/// <summary>Consecutive slots, both ends included, that one node leads.</summary>
internal readonly record struct SlotRange(int Start, int End);

/// <summary>A node as Redis Cluster clients are told of it.</summary>
/// <param name="Member">The node.</param>
/// <param name="IsAlive">Whether gossip holds it for reachable.</param>
/// <param name="Ranges">What it leads, ascending; may be empty.</param>
internal sealed record AnnouncedNode(Member Member, bool IsAlive, ImmutableArray<SlotRange> Ranges);

/// <summary>
/// The cluster in Redis's terms, made once per answer from one map, so that CLUSTER SLOTS, SHARDS and NODES agree. Every node is a master,
/// with or without slots: any node may lead a shard at any moment, and clients that cached a replica role refuse to write to it.
/// </summary>
internal sealed class ClusterTopology
{
    private ClusterTopology(ulong epoch, ImmutableArray<AnnouncedNode> nodes, ImmutableArray<(SlotRange Range, NodeId Leader)> ranges)
    {
        Epoch = epoch;
        Nodes = nodes;
        Ranges = ranges;
    }

    /// <summary>Epoch of the map; 0 before the cluster is founded.</summary>
    public ulong Epoch { get; }

    /// <summary>All members, by name.</summary>
    public ImmutableArray<AnnouncedNode> Nodes { get; }

    /// <summary>Ranges of slots with a known leader, ascending; neighbours have different leaders or a gap between them.</summary>
    public ImmutableArray<(SlotRange Range, NodeId Leader)> Ranges { get; }

    public static ClusterTopology Of(INodeView view)
    {
        var map = view.Map;
        var members = view.Members;
        var leaders = map.Shards.ToDictionary(s => s.Id, s => view.LeaderOf(s.Id) is var leader && members.ContainsKey(leader) ? leader : default);
        var ranges = Merge(view, map, leaders);
        var nodes = members.Values.OrderBy(m => m.Name, StringComparer.Ordinal).ThenBy(m => m.Id).Select(member => new AnnouncedNode(
            member, member.Id == view.Self || view.IsAlive(member.Id),
            [.. ranges.Where(r => r.Leader == member.Id).Select(r => r.Range)]));
        return new ClusterTopology(map.Epoch, [.. nodes], ranges);
    }

    /// <summary>
    /// The owner that this node's MOVED names, which a source learns before its map does. After a MOVED, node-redis routes by the same
    /// node's CLUSTER SLOTS, and gives up after 16 redirects.
    /// </summary>
    private static ShardId OwnerOf(INodeView view, ShardMap map, SegmentId segment)
    {
        var owner = map.OwnerOf(segment);
        return view.Replica(owner) is { ServingTerm: > 0 } here && CommandRouter.GivenTo(here.Segment(segment)) is { } next ? next : owner;
    }

    private static ImmutableArray<(SlotRange Range, NodeId Leader)> Merge(
        INodeView view, ShardMap map, Dictionary<ShardId, NodeId> leaders)
    {
        var ranges = ImmutableArray.CreateBuilder<(SlotRange Range, NodeId Leader)>();
        for (var segment = 0; segment < map.SegmentCount; segment++)
        {
            var leader = leaders.GetValueOrDefault(OwnerOf(view, map, new SegmentId((ushort)segment)));
            if (leader.IsNone)
            {
                continue;
            }

            var start = segment * map.SlotsPerSegment;
            var end = start + map.SlotsPerSegment - 1;
            if (ranges.Count > 0 && ranges[^1].Leader == leader && ranges[^1].Range.End == start - 1)
            {
                ranges[^1] = (ranges[^1].Range with { End = end }, leader);
            }
            else
            {
                ranges.Add((new SlotRange(start, end), leader));
            }
        }

        return ranges.ToImmutable();
    }
}
