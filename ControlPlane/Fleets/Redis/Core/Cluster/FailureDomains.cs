namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>Finds placements in which the loss of one host or zone would do avoidable harm, and the commands that repair them.</summary>
/// <param name="Kind">"host" or "zone".</param>
/// <param name="Of">Empty where it is unknown.</param>
internal sealed record FailureDomains(string Kind, Func<Server, string> Of)
{
    public static readonly FailureDomains Hosts = new("host", server => server.Host), Zones = new("zone", server => server.Zone);

    /// <summary>
    /// Null unless the server is one of a majority of the primaries that share a domain, in a cluster with three or more.
    /// </summary>
    public string? Majority(Server server, Topology topology)
    {
        var domain = Of(server);
        bool IsWithIt(Server other) => topology.Owners.Contains(other.Id) && Of(other) == domain;
        if (!IsWithIt(server) || topology.Servers.Count(IsWithIt) is var held && 2 * held <= topology.Owners.Count || Spanned(topology) < 3)
        {
            return null;
        }

        int Primaries(string other) => topology.Servers.Count(s => topology.Owners.Contains(s.Id) && Of(s) == other);
        var successor = topology.Servers
            .Where(s => s is { Now: not null, Line.MayTakeOver: true }
                && topology.Servers.Any(p => p.Id == s.Line.PrimaryId && IsWithIt(p)))
            .Where(s => Of(s) != domain && 2 * (Primaries(Of(s)) + 1) <= topology.Owners.Count).MinBy(s => Primaries(Of(s)));
        return $"The {Kind} {domain} holds {held} of the {topology.Owners.Count} primaries. If it fails, too few remain to elect their "
            + "replicas, and the whole cluster stops. "
            + (successor is null ? $"Give one of them a replica in another {Kind}, and fail over to it."
                : successor.IsManaged ? $"Fail over to {successor.Name} with the service's own tools."
                : $"Repair it with: {successor.Run("CLUSTER FAILOVER")}");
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

    // 0 if the domain of some server is unknown.
    private int Spanned(Topology topology) =>
        topology.Servers.Where(s => !s.HasFailed).Select(Of).ToHashSet() is var all && all.Contains("") ? 0 : all.Count;
}
