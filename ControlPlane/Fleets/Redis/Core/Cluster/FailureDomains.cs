namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>Finds placements in which the loss of one host or zone would do avoidable harm, and the commands that repair them.</summary>
/// <param name="Kind">"host" or "zone".</param>
/// <param name="Of">Empty where it is unknown.</param>
internal sealed record FailureDomains(string Kind, Func<Server, string> Of)
{
    public static readonly FailureDomains Hosts = new("host", server => server.Host), Zones = new("zone", server => server.Zone);

    /// <summary>Null unless the server is a primary in a domain whose loss stops the cluster, and another placement avoids that.</summary>
    public string? Majority(Server server, Topology topology)
    {
        if (!HoldsQuorum(server, topology) || !CanSpread(topology))
        {
            return null;
        }

        var problem = LossOf(Of(server), topology);
        if (NextFailover(Of(server), topology) is not { } successor)
        {
            var emptiest = Domains(topology).MinBy(domain => PrimariesIn(domain, topology));
            return $"{problem} Give one of them a working replica in the {Kind} {emptiest}, and fail over to it.";
        }

        return successor.IsManaged
            ? $"{problem} Fail over to {successor.Name} with the service's own tools."
            : $"{problem} Repair it with: {successor.Run("CLUSTER FAILOVER")}";
    }

    /// <summary>The same where no placement avoids it: on two domains, or with four primaries on three.</summary>
    public string? UnavoidableMajority(Server server, Topology topology)
    {
        if (!HoldsQuorum(server, topology) || CanSpread(topology) || topology.Servers.Any(other => other.HasFailed))
        {
            return null;
        }

        var remedy = Spanned(topology) < 3 ? $"Add a third {Kind}" : $"Add a fifth primary or a fourth {Kind}";
        return $"{LossOf(Of(server), topology)} No failover cures that. {remedy}.";
    }

    /// <summary>Null unless the server is a primary whose replicas all share its domain, in a cluster with two or more.</summary>
    public string? AllCopies(Server server, Topology topology)
    {
        List<Server> CopiesOf(string? primary) => [.. topology.Servers.Where(s => !s.HasFailed && (s.Line.PrimaryId ?? s.Id) == primary)];

        var domain = Of(server);
        if (!topology.Owners.Contains(server.Id) || CopiesOf(server.Id) is not { Count: > 1 } copies || copies.Exists(s => Of(s) != domain)
            || Spanned(topology) < 2)
        {
            return null;
        }

        // The other shard keeps a copy outside this domain, and gets this one's replica.
        var own = copies.Find(copy => copy.Id != server.Id)!;
        var other = topology.Servers.Where(s => s is { Now: not null, Line.PrimaryId: not null } && Of(s) != domain)
            .FirstOrDefault(s => CopiesOf(s.Line.PrimaryId).Exists(copy => copy.Id != s.Id && Of(copy) != domain));
        return $"The {Kind} {domain} holds all {copies.Count} copies of this shard. If it fails, their keys are unavailable or lost. "
            + (other is null || server.IsManaged ? $"Add a replica in another {Kind}."
                : $"Swap two replicas, the second after the first has synced: {other.Run($"CLUSTER REPLICATE {server.Id}")}; "
                    + own.Run($"CLUSTER REPLICATE {other.Line.PrimaryId}"));
    }

    // An election needs more than half of the primaries, so losing exactly half is too many.
    private static bool IsFatal(int lost, Topology topology) => 2 * lost >= topology.Owners.Count;

    private bool HoldsQuorum(Server server, Topology topology) =>
        topology.Owners.Count >= 3 && topology.Owners.Contains(server.Id) && IsFatal(PrimariesIn(Of(server), topology), topology)
        && Spanned(topology) >= 2;

    private bool CanSpread(Topology topology) => !IsFatal((int)Math.Ceiling((double)topology.Owners.Count / Spanned(topology)), topology);

    private int PrimariesIn(string domain, Topology topology) =>
        topology.Servers.Count(server => topology.Owners.Contains(server.Id) && Of(server) == domain);

    private string LossOf(string domain, Topology topology) =>
        $"The {Kind} {domain} holds {PrimariesIn(domain, topology)} of the {topology.Owners.Count} primaries. If it fails, too few remain "
        + "to elect their replicas, and the whole cluster stops.";

    /// <summary>The replica to promote next. If the crowded domain's replicas are all in full domains, one of those makes room.</summary>
    private Server? NextFailover(string crowded, Topology topology)
    {
        var replicas = topology.Servers
            .Where(s => s is { Now: not null, Line.MayTakeOver: true } && s.Now.Info["master_link_status"] != "down")
            .ToLookup(s => s.Line.PrimaryId);
        var reached = new HashSet<string> { crowded };
        while (true)
        {
            var candidates = topology.Servers.Where(primary => topology.Owners.Contains(primary.Id) && reached.Contains(Of(primary)))
                .SelectMany(primary => replicas[primary.Id])
                .Where(replica => !reached.Contains(Of(replica)) && ReplicaMemory.WhyTooSmall(replica, topology) is null).ToList();
            var best = candidates.MinBy(replica => PrimariesIn(Of(replica), topology));
            if (best is null || !IsFatal(PrimariesIn(Of(best), topology) + 1, topology))
            {
                return best;
            }

            reached.UnionWith(candidates.Select(Of));
        }
    }

    private HashSet<string> Domains(Topology topology) => [.. topology.Servers.Where(server => !server.HasFailed).Select(Of)];

    // 0 if the domain of some server is unknown.
    private int Spanned(Topology topology) => Domains(topology) is var all && all.Contains("") ? 0 : all.Count;
}
