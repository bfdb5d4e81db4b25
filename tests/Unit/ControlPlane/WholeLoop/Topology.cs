using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.WholeLoop;

/// <summary>Nodes that lead tenants. Tenant n is segment n, and the remaining segments are empty.</summary>
/// <param name="Quiet">Each node's utilisation outside a peak.</param>
/// <param name="Peak">The first node's utilisation in a peak, if nothing moves.</param>
internal sealed record Topology(int Replicas, int ShardsPerNode, double Quiet, double Peak)
{
    public const int TenantsPerNode = 16;
    public const int Segments = 64;
    public const int NodeMillicores = 1000;
    public const long TenantBytes = 12_000_000;

    /// <summary>Memory of a node without replicas. It grows with their number, so that every topology is equally full.</summary>
    public const double NodeMegabytes = 1000;

    /// <summary>At the peak, the cluster as a whole is 63 % full.</summary>
    public static readonly Topology Primaries = new(Replicas: 1, ShardsPerNode: 1, Quiet: 0.25, Peak: 1.4);

    /// <summary>Followers add 56 % to each request, so 140 % on one node would fill all three. These figures fill them to 66 %.</summary>
    public static readonly Topology Replicated = new(Replicas: 3, ShardsPerNode: 4, Quiet: 0.12, Peak: 1.15);

    /// <summary>3 to 12.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>The rollback window, in which a segment that has moved cannot move again. Valkey has none.</summary>
    public int RetainSeconds { get; init; } = MigrationLimits.Default.RetainSeconds;

    /// <summary>The node on which each tenant starts. In a large cluster only the first two have 16, so that all fit.</summary>
    public int[] Homes =>
        [.. Enumerable.Range(0, Nodes).SelectMany(node => Enumerable.Repeat(node, node < 2 || Nodes <= 4 ? TenantsPerNode : 3))];

    /// <summary>The factor by which the load of the first node's tenants rises in a peak.</summary>
    public double PeakFactor => 1 + ((Peak - Quiet) / (TenantsPerNode * TenantShare(Quiet)));

    /// <summary>The load of each tenant at which a node has this utilisation, including its overhead and its work as a follower.</summary>
    public double TenantShare(double utilisation) =>
        (utilisation - (SimulatedLoad.BaseMillicores / NodeMillicores)) / TenantsPerNode
        * SimulatedLoad.MicrosPerRequest(1) / SimulatedLoad.MicrosPerRequest(Replicas);

    /// <summary>Quiet load, with a peak on the first node's tenants.</summary>
    /// <param name="height">By minute: 0 is quiet, 1 the full peak.</param>
    public TenantLoad Peaking(Func<double, double> height)
    {
        var (quiet, factor) = (TenantShare(Quiet), PeakFactor);
        return (tenant, minute) => tenant < TenantsPerNode ? quiet * (1 + ((factor - 1) * height(minute))) : quiet;
    }

    public SimulatedFleet CreateFleet(TimeProvider time)
    {
        // A simulated node has 2.5 times the memory of its nominal data.
        var options = new SimulatedOptions
        {
            Nodes = Nodes,
            Segments = Segments,
            ShardsPerNode = ShardsPerNode,
            Replicas = Replicas,
            NodeCpuMillicores = NodeMillicores,
            NodeGigabytes = Replicas * NodeMegabytes / 2500,
        };
        var fleet = new SimulatedFleet(options, MigrationLimits.Default with { RetainSeconds = RetainSeconds }, time);
        var (owners, homes) = (new ushort[Segments], Homes);
        for (var s = 0; s < Segments; s++)
        {
            var leader = fleet.Members[s < homes.Length ? homes[s] : s % Nodes].Id;
            owners[s] = fleet.Genesis.Map.Shards.Where(shard => shard.PreferredLeader == leader).ElementAt(s % ShardsPerNode).Id.Value;
            fleet.Resize(new SegmentId((ushort)s), s < homes.Length ? TenantBytes : 0);
        }

        fleet.Begin(fleet.Keep() with { Owners = owners });
        return fleet;
    }
}
