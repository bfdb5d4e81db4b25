using ShardConsole.ControlPlane.Core.Planning.Simulation;
using ShardConsole.ControlPlane.Fleets.Demo;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Simulated.Core;

/// <summary>
/// What each node of a simulated fleet would report: the offered requests at their cost, spread over leaders and followers by the map.
/// A node serves at most its CPU capacity, so a saturated node reports less than it was offered.
/// </summary>
/// <param name="offered">Requests per second of each segment, given a bucket's middle (model time) and start (real, Unix ms).</param>
/// <param name="segmentBytes">Read for each report, so sizes may change.</param>
internal sealed class SimulatedLoad(
    SimulatedOptions options, Func<DateTimeOffset, long, double[]> offered, IReadOnlyList<Member> members, IReadOnlyList<long> segmentBytes)
{
    /// <summary>CPU of a node's process beside its segments, mcore.</summary>
    public const double BaseMillicores = 40;
    private const int RequestBytes = 40;
    private const int ValueBytes = 400;
    private const int BytesPerKey = 450;
    private const double WriteShare = 0.3;
    private readonly QueueModel queue = new();

    /// <summary>Offers the profile's load, with its noise.</summary>
    public SimulatedLoad(SimulatedOptions options, DemoProfile profile, IReadOnlyList<Member> members, IReadOnlyList<long> segmentBytes)
        : this(options, (at, tick) => WithNoise(profile, at, tick), members, segmentBytes)
    {
    }

    /// <summary>What the requests are like, for the history that such a fleet would have left.</summary>
    public static DemoOptions Requests => new() { WriteShare = WriteShare, ValueBytes = ValueBytes };

    /// <summary>Costs of a request, µs of CPU: read, write, write at a follower.</summary>
    public static (double Read, double Write, double Follow) Cost => (OperationCost.DefaultRead, OperationCost.DefaultWrite, OperationCost.DefaultFollow);

    /// <summary>CPU of an average request with its followers, µs.</summary>
    public static double MicrosPerRequest(int replicas) => (Cost.Read * (1 - WriteShare)) + (Cost.Write * WriteShare) + (WriteShare * Cost.Follow * (replicas - 1));

    /// <summary>The CPU that each node would need to serve all requests, in millicores. It may exceed the node's capacity.</summary>
    /// <param name="rates">Requests per second of each segment.</param>
    public static Dictionary<NodeId, double> Demand(ShardMap map, IReadOnlyList<Member> members, double[] rates)
    {
        var demand = members.ToDictionary(m => m.Id, _ => BaseMillicores);
        var shards = map.Shards.ToDictionary(s => s.Id);
        for (var s = 0; s < rates.Length; s++)
        {
            var shard = shards[map.Owners[s]];
            foreach (var node in shard.Replicas)
            {
                var micros = node == shard.PreferredLeader ? Lead(rates[s]) : Follow(rates[s]);
                demand[node] = demand.GetValueOrDefault(node) + (micros / 1000);
            }
        }

        return demand;
    }

    /// <summary>The reports of all nodes for one bucket.</summary>
    /// <param name="at">Middle of the bucket, model time.</param>
    /// <param name="startUnixMs">Its start, real time.</param>
    /// <param name="sequence">Of all nodes, from 1 on.</param>
    public IEnumerable<LoadReport> Reports(
        string clusterId, ShardMap map, IReadOnlyList<MigrationStatus> migrations, bool halted, DateTimeOffset at, long startUnixMs, int bucketMs, ulong boot, long sequence)
    {
        var rates = offered(at, startUnixMs);
        var demand = Demand(map, members, rates);
        var owned = map.Shards.ToDictionary(s => s.Id, _ => new List<int>());
        for (var s = 0; s < map.SegmentCount; s++)
        {
            owned[map.Owners[s]].Add(s);
        }

        var digest = map.Digest();
        foreach (var member in members)
        {
            var hosted = map.Shards.Where(s => s.Replicas.Contains(member.Id)).ToArray();

            // A follower receives only the writes that its leader served.
            var arriving = (
                from shard in hosted
                let leads = shard.PreferredLeader == member.Id
                let share = leads ? 1 : ServedShare(demand.GetValueOrDefault(shard.PreferredLeader))
                from segment in owned[shard.Id]
                select (Segment: segment, Leads: leads, Rate: rates[segment] * share)).ToArray();
            var needed = BaseMillicores + (arriving.Sum(l => l.Leads ? Lead(l.Rate) : Follow(l.Rate)) / 1000);
            var served = ServedShare(needed);
            var loads = Array.ConvertAll(arriving, l => l with { Rate = l.Rate * served });
            var seconds = bucketMs / 1000.0;
            var mcore = Math.Min(needed, options.NodeCpuMillicores);
            var p99 = (int)Math.Min(1_000_000, 1000 * queue.P99Ms(Math.Min(0.999, mcore / options.NodeCpuMillicores)));
            var bytes = loads.Sum(l => segmentBytes[l.Segment]);
            var copying = migrations.Where(m => m.BytesPerSecond > 0 && hosted.Any(h => h.Id == m.From || h.Id == m.To)).Sum(m => m.BytesPerSecond);
            var use = new NodeUse(mcore, bytes, loads.Sum(l => l.Rate * WriteShare * ValueBytes) + copying, loads.Where(l => l.Leads).Sum(l => l.Rate * (RequestBytes + ValueBytes)) + copying);
            yield return new LoadReport(
                clusterId, member.Id, boot, sequence, startUnixMs, bucketMs, [.. loads.Select(l => Of(l.Segment, l.Leads, l.Rate * seconds, p99))], [],
                new NodeStatus(map.Epoch, digest, use, (long)loads.Count(l => l.Leads) * 4, members[0].Id, halted,
                    [.. hosted.Select(h => new ReplicaStatus(h.Id, h.PreferredLeader == member.Id ? ReplicaRole.Leader : ReplicaRole.Follower, 1, h.PreferredLeader, map.Epoch, map.Epoch, 1, map.Epoch))], []));
        }
    }

    private static double[] WithNoise(DemoProfile profile, DateTimeOffset at, long tick) =>
        [.. profile.Rates(at).Select((rate, segment) => Math.Max(0, rate * profile.Noise.NoiseOf(segment, tick)))];

    private static double Lead(double rate) => rate * ((Cost.Read * (1 - WriteShare)) + (Cost.Write * WriteShare));

    private static double Follow(double rate) => rate * WriteShare * Cost.Follow;

    // The process's own overhead does not shrink under load.
    private double ServedShare(double millicores) =>
        millicores <= options.NodeCpuMillicores ? 1 : (options.NodeCpuMillicores - BaseMillicores) / (millicores - BaseMillicores);

    private SegmentLoad Of(int segment, bool leads, double requests, int p99Micros)
    {
        var id = new SegmentId((ushort)segment);
        var writes = (long)Math.Round(requests * WriteShare);
        if (!leads)
        {
            return new SegmentLoad(id, 0, 0, 0, 0, 0, (long)Math.Round(Follow(requests)), 0, 0, -1, -1);
        }

        var reads = (long)Math.Round(requests) - writes;
        return new SegmentLoad(
            id, Math.Max(0, reads), writes, (long)(requests * RequestBytes) + (writes * ValueBytes), Math.Max(0, reads) * ValueBytes, (long)Math.Round(Lead(requests)), 0,
            p99Micros / 3, p99Micros, segmentBytes[segment] / BytesPerKey, segmentBytes[segment]);
    }
}
