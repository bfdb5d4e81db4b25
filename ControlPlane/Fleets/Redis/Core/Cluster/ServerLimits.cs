using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>Gives each server its own capacity: what was measured, stated or configured, or else its part of its host's.</summary>
/// <param name="assumed">The capacity of a server about which nothing is stated.</param>
/// <param name="networkOf">A server's present bytes a second.</param>
internal sealed class ServerLimits(Topology topology, NodeCapacity assumed, double comfortZone, Func<Server, double> networkOf)
{
    private readonly ILookup<string, Server> hosts = topology.Servers.Where(server => server.Latest is not null).ToLookup(s => s.Host);

    public (NodeCapacity Capacity, LimitSources Sources) Of(Server server, CpuCeiling? ceiling)
    {
        var (stated, machine) = (server.Stated, server.Latest?.Info.Number("total_system_memory") ?? 0);
        var (memory, memorySource) = (server.MemoryLimit, !server.HasMemoryLimit ? LimitSource.Assumed
            : server.MemoryLimit == stated.MemoryBytes ? LimitSource.Stated : LimitSource.Maxmemory);

        // Servers behind one address need not share a machine. They do not if they report different ones, or more than fits into it.
        var sharing = hosts[server.Host].Where(other => other.Latest!.Info.Number("total_system_memory") == machine).ToList();
        sharing = sharing.Count > 1 && sharing.Sum(UsedBy) < machine && sharing.Exists(other => other.Id == server.Id) ? sharing : [];
        if (stated.MemoryBytes is null && sharing.Sum(other => other.MemoryLimit) > machine
            && PartOf(machine, UsedBy(server), sharing.Sum(UsedBy), sharing.Count) is var part && part < memory)
        {
            (memory, memorySource) = (part, LimitSource.Host);
        }

        var (network, networkSource) = stated.NetworkBytesPerSecond is { } own ? (own, LimitSource.Stated)
            : sharing.Count == 0 || assumed.NetworkBytesPerSecond == 0 ? (assumed.NetworkBytesPerSecond, LimitSource.Assumed)
            : (PartOf(assumed.NetworkBytesPerSecond, networkOf(server), sharing.Sum(networkOf), sharing.Count), LimitSource.Host);
        var cpuSource = ceiling is not null ? LimitSource.Measured
            : stated.CpuMillicores is null ? LimitSource.Assumed : LimitSource.Stated;
        return (
            new NodeCapacity(ceiling?.Millicores ?? stated.CpuMillicores ?? assumed.CpuMillicores, memory, 0, network),
            new LimitSources(cpuSource, memorySource, networkSource));
    }

    private static double UsedBy(Server server) => server.Latest!.Info.UsedMemory;

    // Each gets what it uses and an equal part of the room, so that they leave their comfort zone when the host does.
    private long PartOf(double whole, double used, double usedByAll, int servers) =>
        (long)((comfortZone * whole) - usedByAll is > 0 and var room
        ? (used + (room / servers)) / comfortZone : Math.Max(1, whole * used / usedByAll));
}
