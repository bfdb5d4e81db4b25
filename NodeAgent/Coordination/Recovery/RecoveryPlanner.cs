using System.Collections.Immutable;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Coordination.Recovery;

/// <summary>
/// Plans a new cluster from what the survivors of an old one hold. Cluster and nodes get new ids, so no old node can take part in it.
/// Every group starts with one replica and grows back as nodes join.
/// </summary>
internal static class RecoveryPlanner
{
    /// <summary>
    /// Each recovery starts the meta group's index and term, and the map's epoch, at the next multiple of this. They then exceed all
    /// values that the control plane or a waiting node remembers, even if no replica of the meta group survives.
    /// </summary>
    public const ulong GenerationStride = 1_000_000_000;

    private const int FewestMetaReplicas = 3;

    /// <param name="survivors">At least one; different nodes of one cluster.</param>
    /// <param name="newIds">A fresh id for each survivor.</param>
    /// <param name="random">For the cluster's id.</param>
    public static RecoveryPlan Plan(IReadOnlyList<Survivor> survivors, IReadOnlyList<NodeId> newIds, uint random)
    {
        var founded = survivors[0].Genesis;
        var former = survivors.Select(s => s.Meta).OfType<MetaState>().MaxBy(m => m.AppliedIndex)
            ?? MetaState.Empty with { Genesis = founded, Map = founded.Map, Members = founded.Members };
        var shards = Shards(survivors, former.Map);
        var owners = shards.SelectMany(s => s.Segments.Select(g => (g.Segment, s.Shard))).OrderBy(o => o.Segment).Select(o => o.Shard);
        var map = new ShardMap
        {
            Epoch = 1,
            Owners = [.. owners],
            Shards = [.. shards.Select(s => new ShardInfo(s.Shard, [newIds[s.Host]], newIds[s.Host]))],
        };
        map = map with { Exceptions = former.Map.Exceptions.RemoveAll(e => map.OwnerOf(e.Segment) != e.Shard) };
        var genesis = new Genesis(
            ClusterLineage.Successor(founded.ClusterId, random), Founding.FormatVersion, founded.SegmentCount, founded.ReplicationFactor,
            [.. survivors.Select((s, i) => MemberOf(former, s.Id) with { Id = newIds[i] })], [newIds[0]], map)
        {
            ShardsPerNode = former.ShardsPerNode,
        };

        var renamed = survivors.Select((s, i) => (s.Id, New: newIds[i])).ToDictionary();
        var lost = former.Members.Where(m => !renamed.ContainsKey(m.Id) && !former.IsReplaced(m.Id)).Select(m => m.Name);
        return new RecoveryPlan(founded.ClusterId, genesis, FirstState(genesis, former, renamed), shards, [.. lost]);
    }

    private static ImmutableArray<RecoveredShard> Shards(IReadOnlyList<Survivor> survivors, ShardMap former)
    {
        var replicas = survivors.SelectMany((s, host) => s.Shards.Select(copy => (Host: host, Copy: copy))).ToLookup(r => r.Copy.Shard);

        // As in a Raft election, the most up-to-date log holds every committed entry that any of the survivors holds.
        var newest = replicas.ToDictionary(shard => shard.Key, shard => shard.MaxBy(
            r => (r.Copy.LastTerm, r.Copy.LastIndex, former.Find(shard.Key)?.PreferredLeader == survivors[r.Host].Id)));
        var copies = newest.Values.SelectMany(r => r.Copy.Segments).GroupBy(c => c.Segment).ToDictionary(c => c.Key, SegmentCopy.Best);
        var segments = Enumerable.Range(0, former.SegmentCount).Select(i => new SegmentId((ushort)i)).ToLookup(
            id => copies.GetValueOrDefault(id)?.Shard ?? former.OwnerOf(id),
            id => copies.TryGetValue(id, out var copy)
                ? new RecoveredSegment(id, copy.Outcome, copy.Keys)
                : new RecoveredSegment(id, SegmentOutcome.Lost, 0));
        var ids = former.Shards.Select(s => s.Id).Union(segments.Select(s => s.Key)).Order();
        return
        [
            .. ids.Select(id => newest.TryGetValue(id, out var source)
                ? new RecoveredShard(id, source.Host, source.Copy, replicas[id].Count(), [.. segments[id]])
                : new RecoveredShard(id, id.Value % survivors.Count, null, 0, [.. segments[id]])),
        ];
    }

    private static MetaState FirstState(Genesis genesis, MetaState former, Dictionary<NodeId, NodeId> renamed)
    {
        var start = (ulong)ClusterLineage.Generation(genesis.ClusterId) * GenerationStride;

        // A birth gets a shard its other replicas. One that names a lost node is a vacancy, which the next joining node fills.
        var births = genesis.Map.Shards.Select(shard =>
        {
            var leader = former.Map.Find(shard.Id)?.PreferredLeader ?? shard.PreferredLeader;
            return new ShardBirth(shard.Id, renamed.GetValueOrDefault(leader, leader), start, IsOpen: true);
        });
        return MetaState.Empty with
        {
            Genesis = genesis,
            Map = genesis.Map with { Epoch = start },
            Members = genesis.Members,
            MetaReplicas = genesis.MetaVoters,
            PendingMetaReplicas = new[] { FewestMetaReplicas, former.PendingMetaReplicas, former.ReplicasOf(GroupId.Meta).Length }.Max(),
            Births = genesis.ReplicationFactor > 1 ? [.. births] : [],
            Limits = former.Limits,
            Halted = former.Halted,
            HaltedBy = former.HaltedBy,
            HaltedAtMs = former.HaltedAtMs,
            LastRemoved = former.LastRemoved,

            // A survivor's folder may hold libraries that it has not handed over yet.
            Libraries = LibraryRules.AwaitImports(former.Libraries, genesis.Members),
            Level = MetaCommand.NewestLevel,
            AppliedIndex = start,
        };
    }

    /// <summary>A node that joined later is unknown without the meta group. Its record is corrected when it starts.</summary>
    private static Member MemberOf(MetaState former, NodeId id) => former.Members.FirstOrDefault(m => m.Id == id)
        ?? new Member(id, $"node-{id}", "", new NodeCapacity(0, 0, 0, 0), new NodeAddresses("unknown.invalid", 1, 1, 1, 1));
}
