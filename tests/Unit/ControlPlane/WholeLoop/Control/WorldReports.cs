using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

/// <summary>What the servers of a <see cref="ControlWorld"/> report at a poll.</summary>
internal sealed class WorldReports(ControlWorld world, string clusterId)
{
    /// <summary>The weight of a poll in an account's moving means.</summary>
    private const double Weight = 0.22;

    private readonly WorldCluster cluster = world.Cluster;
    private readonly int pollMs = 1000 * world.Situation.PollSeconds;

    public static IEnumerable<ReplicaStatus> ReplicasOf(NodeId node, ShardMap map) =>
        from shard in map.Shards
        where shard.Replicas.Contains(node)
        let role = shard.PreferredLeader == node ? ReplicaRole.Leader : ReplicaRole.Follower
        select new ReplicaStatus(shard.Id, role, 0, shard.PreferredLeader, 0, 0, 0, 0);

    /// <summary>The node with its latest use.</summary>
    public FleetNode Measure(FleetNode node, int server, DateTimeOffset now)
    {
        var (used, before) = (world.Used[server], node.Account?.Cpu);
        var slots = used.All - used.Keyless;
        var cpu =
            new CpuParts(double.Lerp(before?.Slots ?? slots, slots, Weight), double.Lerp(before?.Keyless ?? 0, used.Keyless, Weight), 0);
        var limits = new LimitSources(LimitSource.Stated, LimitSource.Maxmemory, LimitSource.Assumed);
        return node with
        {
            Use = new(used.All, HeldBy(server).Sum(segment => cluster.Bytes[segment]), 0, 0),
            HeardAt = now,
            Account = cluster.HasFollowers ? null : new(node.Host, limits) { Cpu = cpu, LastingKeyless = cpu.Keyless },
        };
    }

    public LoadReport Of(FleetNode node, int server, DateTimeOffset now)
    {
        var held = HeldBy(server);
        var gaps = held.Where(segment => double.IsNaN(world.Served[segment])).Select(segment => new SegmentId((ushort)segment)).ToHashSet();
        var loads = held.Where(segment => !double.IsNaN(world.Served[segment])).Select(segment => LoadOf(segment, server));
        var status = new NodeStatus(0, 0, node.Use, 1, default, false, [.. node.Replicas], []);
        var sequence = (world.Second - world.Situation.Start) / world.Situation.PollSeconds;
        return new(clusterId, node.Id, 1, sequence, now.ToUnixTimeMilliseconds() - pollMs, pollMs, [.. loads], [], status)
        {
            Polled = cluster.HasFollowers ? null : new((long)RequestsOf(node.Use.CpuMillicores), gaps),
        };
    }

    private List<int> HeldBy(int server)
    {
        var holds = Array.ConvertAll(cluster.Holders, servers => servers.Contains(server));
        return [.. Enumerable.Range(0, world.Owners.Length).Where(segment => holds[world.Owners[segment]])];
    }

    private double RequestsOf(double millicores) => pollMs * millicores / SimulatedLoad.MicrosPerRequest(1);

    private SegmentLoad LoadOf(int segment, int server)
    {
        var (id, requests, bytes) = (new SegmentId((ushort)segment), RequestsOf(world.Served[segment]), cluster.Bytes[segment]);
        var micros = (long)(requests * SimulatedLoad.MicrosPerRequest(1));
        if (world.ServerOf(segment) != server)
        {
            return new(id, 0, 0, 0, 0, 0, (long)(cluster.FollowerShare * micros), 0, 0, -1, -1);
        }

        // Only our nodes count the commands of a segment.
        var counted = cluster.HasFollowers ? requests : 0;
        var writes = SimulatedLoad.Requests.WriteShare * counted;
        return new(id, (long)(counted - writes), (long)writes, (long)(160 * requests), (long)(280 * requests), micros, 0, 0, 0,
            bytes / CopyCost.BytesPerKey, bytes);
    }
}
