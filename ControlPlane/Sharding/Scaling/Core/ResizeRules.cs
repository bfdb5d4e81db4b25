using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Scaling.Core;

/// <summary>Which servers a resize asks for, and which it may remove.</summary>
internal sealed class ResizeRules(FleetState state, FleetCapabilities can)
{
    /// <summary>Servers come and go as whole shards. Otherwise they do one by one.</summary>
    private readonly bool hasPrimaries = can.HasPrimaries;

    /// <summary>A zone for each new server: the emptiest, and another for each server of a shard. Empty if there are no zones.</summary>
    public IReadOnlyList<string> Zones(int primaries, int replicas)
    {
        var counts = state.Nodes.Where(node => node.Member.Zone.Length > 0).CountBy(node => node.Member.Zone).ToDictionary();
        var zones = new List<string>();
        for (var i = 0; counts.Count > 0 && i < primaries * (1 + replicas); i++)
        {
            var siblings = zones.TakeLast(i % (1 + replicas)).ToList();
            zones.Add(counts.Keys.OrderBy(siblings.Contains).ThenBy(zone => counts[zone]).ThenBy(z => z, StringComparer.Ordinal).First());
            counts[zones[^1]]++;
        }

        return zones;
    }

    /// <summary>The sets of servers that a scale-in may remove, by the number of primaries in them, ascending.</summary>
    /// <param name="own">The members that were added or handed over, newest first.</param>
    /// <param name="stopOrder">See <see cref="IProvisioner.StopOrderAsync"/>.</param>
    public IReadOnlyList<(int Primaries, IReadOnlyList<NamedServer> Servers)> Removable(
        IReadOnlyList<NamedServer> own, IReadOnlyList<string>? stopOrder)
    {
        own = [.. own.DistinctBy(server => server.Node)];
        var byNode = own.ToDictionary(server => server.Node);
        var ordered = stopOrder?.Select(name => own.FirstOrDefault(server => server.Name == name)).TakeWhile(server => server is not null)
            ?? own;
        var (sets, taken, primaries) = (new List<(int, IReadOnlyList<NamedServer>)>(), new List<NamedServer>(), 0);
        foreach (var unit in ordered.Select(server => UnitOf(server!.Node)).DistinctBy(unit => unit[0]))
        {
            if (!unit.All(byNode.ContainsKey) || (hasPrimaries && !state.Map.Shards.Any(shard => shard.Replicas.Contains(unit[0]))))
            {
                continue;
            }

            taken.AddRange(unit.Select(node => byNode[node]));
            primaries++;
            if (stopOrder is null || stopOrder.Take(taken.Count).All(name => taken.Exists(server => server.Name == name)))
            {
                sets.Add((primaries, [.. taken]));
            }
        }

        return sets;
    }

    /// <summary>The shards of some servers; empty where servers share their shards.</summary>
    public IReadOnlyList<ShardId> ShardsOf(IEnumerable<NodeId> nodes) =>
        [.. state.Map.Shards.Where(shard => hasPrimaries && shard.Replicas.Intersect(nodes).Any()).Select(shard => shard.Id)];

    public IReadOnlyList<ShardCopies> CopiesBeside(IReadOnlyList<ShardId> leaving) =>
    [
        .. state.Map.Shards.Where(shard => hasPrimaries && !leaving.Contains(shard.Id))
            .Select(shard => new ShardCopies(shard.Id, shard.Replicas.Count(node => state.Find(node) is { IsServing: true }))),
    ];

    /// <summary>Why the servers of a scale-in are no longer whole shards of their own; null if they are.</summary>
    public string? WhyNotRemovable(IReadOnlyList<NodeId> nodes, int primaries) =>
        nodes.Where(node => state.Find(node) is not { IsServing: true }).Select(node => $"{NameOf(node)} is down.").FirstOrDefault()
        ?? nodes.Where(node => UnitOf(node).Except(nodes).Any())
            .Select(node => $"{NameOf(node)} now serves a shard with {NameOf(UnitOf(node).Except(nodes).First())}, which is to stay.")
            .FirstOrDefault()
        ?? (hasPrimaries && ShardsOf(nodes).Count != primaries ? "The servers no longer form the shards that were to be removed." : null);

    /// <summary>Why a new shard that owns segments is less redundant than it was meant to be; null if none is.</summary>
    public string? WhyShortOfReplicas(Resize resize, int replicas) => (
        from shard in resize.Shards.Where(state.Map.Owners.Contains).Select(state.Map.Find).OfType<ShardInfo>()
        let working = shard.Replicas.Count(node => node != shard.PreferredLeader && state.Find(node) is { IsServing: true })
        where working < replicas
        select $"{NameOf(shard.PreferredLeader)} owns slots with {working} of {replicas} replicas, because a new server failed. "
            + "Attach another server to it with CLUSTER REPLICATE.").FirstOrDefault();

    /// <summary>The nodes that lead the shards of a resize now. A failover changes them.</summary>
    public IReadOnlyList<NodeId> Leaders(Resize resize) => hasPrimaries
        ? [.. resize.Shards.Select(state.Map.Find).OfType<ShardInfo>().Select(shard => shard.PreferredLeader)]
        : [.. resize.Servers.Select(server => server.Node).Where(node => state.Find(node) is not null)];

    /// <summary>The servers of a resize whose shards own no segment.</summary>
    public IReadOnlyList<NamedServer> Empty(Resize resize)
    {
        var holding = state.Map.Shards.Where(shard => state.Map.Owners.Contains(shard.Id))
            .SelectMany(shard => !hasPrimaries ? [shard.PreferredLeader] : resize.Shards.Contains(shard.Id) ? shard.Replicas : [])
            .ToHashSet();
        return [.. resize.Servers.Where(server => !holding.Contains(server.Node))];
    }

    private IReadOnlyList<NodeId> UnitOf(NodeId node) =>
        hasPrimaries && state.Map.Shards.FirstOrDefault(shard => shard.Replicas.Contains(node)) is { } own ? own.Replicas : new[] { node };

    private string NameOf(NodeId node) => state.Find(node)?.Member.Name ?? node.ToString();
}
