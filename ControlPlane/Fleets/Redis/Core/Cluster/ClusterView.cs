using System.Collections.Immutable;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>One poll of the cluster in our terms: shards, segments and a map. Immutable.</summary>
/// <param name="SlotShards">The owner of each slot; the default value where there is none.</param>
internal sealed record ClusterView(
    DateTimeOffset At, Topology Topology, ImmutableArray<RedisShard> Shards, ImmutableArray<ShardId> SlotShards, SlotLayout Layout,
    ShardMap Map)
{
    public ImmutableArray<Server> Servers => Topology.Servers;

    /// <summary>The view of a poll, and the record to store with it. The record is the same instance if nothing changed.</summary>
    public static (ClusterView View, ClusterRecord Record) Of(
        Topology topology, ClusterRecord record, SlotLayout layout, DateTimeOffset now)
    {
        var (shards, last) = ShardNumbers.Assign(topology, record);
        var shardOf = shards.SelectMany(s => s.Servers.Select(server => (server.Id, Shard: s.Id))).ToDictionary(p => p.Id, p => p.Shard);
        var present = shards.Select(s => s.Id).ToHashSet();

        // Source and target are not read at the same instant, so a slot can be unclaimed in the poll that sees its handover.
        ShardId Former(int slot) =>
            !record.Owners.IsEmpty && record.Owners[layout.SegmentOf(slot).Value] is var was && present.Contains(was) ? was : default;
        ImmutableArray<ShardId> slotShards = [.. topology.SlotOwners.Select((id, slot) => id is null ? Former(slot) : shardOf[id])];

        var (regrouped, owners) = SlotGrouping.Regroup(layout, slotShards, shards.FirstOrDefault()?.Id ?? default);
        var map = new ShardMap
        {
            Owners = [.. owners],
            Shards = [.. shards.Select(s => new ShardInfo(s.Id, [.. s.Servers.Select(n => n.NodeId).Order()], s.Primary.NodeId))],
        };
        var known = record.Nodes.ToDictionary(n => n.Id);
        ImmutableArray<KnownNode> nodes =
        [
            .. topology.Servers.OrderBy(s => s.Id, StringComparer.Ordinal).Select(s => new KnownNode(
                s.Id, shardOf.GetValueOrDefault(s.Id, known.GetValueOrDefault(s.Id)?.Shard ?? default), s.Line.IsPrimary,
                s.Now?.Address.ToString() ?? known.GetValueOrDefault(s.Id)?.Address ?? "")),
        ];
        var (digest, isRegrouped) = (map.Digest(), !ReferenceEquals(regrouped, layout));
        if (digest != record.MapDigest || isRegrouped || !nodes.SequenceEqual(record.Nodes))
        {
            record = record with
            {
                Epoch = record.Epoch + (digest != record.MapDigest || isRegrouped ? 1UL : 0),
                MapDigest = digest,
                Nodes = nodes,
                Owners = map.Owners,
                LastShard = last,
                Draining = record.Draining.RemoveAll(shard => !present.Contains(shard)),
            };
        }

        return (new ClusterView(now, topology, shards, slotShards, regrouped, map with { Epoch = record.Epoch }), record);
    }

    public RedisShard? Find(ShardId shard) => Shards.FirstOrDefault(s => s.Id == shard);

    /// <summary>Whether a shard owns all of the slots.</summary>
    public bool Owns(ShardId shard, SlotSet slots) => slots.Slots.All(slot => SlotShards[slot] == shard);

    public int SlotCountOf(ShardId shard) => SlotShards.Count(owner => owner == shard);

    /// <summary>The address of a shard's primary, or its number if the shard is gone.</summary>
    public string NameOf(ShardId shard) => Find(shard)?.Primary.Name ?? shard.ToString();
}
