using System.Collections.Immutable;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>A primary with its replicas.</summary>
internal sealed record RedisShard(ShardId Id, Server Primary, ImmutableArray<Server> Replicas)
{
    public IEnumerable<Server> Servers => Replicas.Prepend(Primary);
}

/// <summary>Gives each primary a shard number that survives failovers. Redis 7.0 has no shard id, so the numbers are ours.</summary>
internal static class ShardNumbers
{
    /// <summary>The shards, ascending, and the number assigned last.</summary>
    public static (ImmutableArray<RedisShard> Shards, ushort Last) Assign(Topology topology, ClusterRecord record)
    {
        var known = record.Nodes.ToDictionary(n => n.Id);
        var owners = topology.Owners;

        var primaries = topology.Servers.Where(s => s.Line.IsPrimary && (owners.Contains(s.Id) || s.Now is not null || IsKnownEmpty(s)));
        var (taken, last) = (new Dictionary<ShardId, Server>(), record.LastShard);
        var ordered = primaries.OrderBy(s => !owners.Contains(s.Id)).ThenBy(s => known.GetValueOrDefault(s.Id)?.IsPrimary != true)
            .ThenBy(s => s.Line.Slots.Ranges.FirstOrDefault().First).ToList();
        var unnumbered = ordered.Where(s => known.GetValueOrDefault(s.Id) is not { Shard.Value: > 0 } was || !taken.TryAdd(was.Shard, s))
            .ToList();

        // A primary can claim slots that another owns. After a failover, its successor has taken the number, and it gets no new one.
        // After the handover of its last slots, which the poll read a moment too early, it has kept its number above.
        foreach (var server in unnumbered.Where(s => owners.Contains(s.Id) || (s.Now is not null && s.Line.Slots.Count == 0)))
        {
            do
            {
                last = (ushort)((last % ushort.MaxValue) + 1);
            }
            while (!taken.TryAdd(new ShardId(last), server));
        }

        var replicas = topology.Servers.Where(s => s.Line.PrimaryId is not null).ToLookup(s => s.Line.PrimaryId);
        return ([.. taken.OrderBy(p => p.Key).Select(p => new RedisShard(p.Key, p.Value, [.. replicas[p.Value.Id]]))], last);

        bool IsKnownEmpty(Server server) => server.Line.Slots.Count == 0 && !server.HasFailed && known.ContainsKey(server.Id);
    }
}
