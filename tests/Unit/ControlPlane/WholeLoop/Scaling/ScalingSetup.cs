using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;

/// <summary>A simulated cluster of primaries without replicas, each with one core and one shard, and the load that it is offered.</summary>
/// <param name="Load">The millicores of each segment at a time.</param>
internal sealed record ScalingSetup(DateTimeOffset Start, double HistoryDays, int Primaries, Func<DateTimeOffset, double[]> Load)
{
    public const int Millicores = 1000;

    /// <summary>The data of the whole cluster, spread evenly over the segments.</summary>
    public double Gigabytes { get; init; } = 24;

    public double ServerGigabytes { get; init; } = 16;

    /// <summary>The time from a request until its servers run.</summary>
    public TimeSpan Provisioning { get; init; } = TimeSpan.FromMinutes(10);

    public int MetaReplicas { get; init; } = 3;

    public int ForecastMinutes { get; init; } = 15;

    /// <summary>The time between two turns of the planner and the proposer of resizes.</summary>
    public int PlanMinutes { get; init; } = 1;

    public string TimeZone { get; init; } = "UTC";

    /// <summary>An empty, migrated database to use instead of SQLite.</summary>
    public PostgresDatabase? Postgres { get; init; }

    /// <summary>The primary of each segment, if the largest always goes to the emptiest one.</summary>
    public static int[] Balance(IReadOnlyList<double> loads, int primaries)
    {
        var (owners, sums) = (new int[loads.Count], new double[primaries]);
        foreach (var (segment, load) in loads.Index().OrderByDescending(segment => segment.Item))
        {
            owners[segment] = Array.IndexOf(sums, sums.Min());
            sums[owners[segment]] += Math.Max(load, 1e-9);
        }

        return owners;
    }

    /// <summary>The same load in requests per second.</summary>
    public double[] Rates(DateTimeOffset at) => Array.ConvertAll(Load(at), load => load * 1000 / SimulatedLoad.MicrosPerRequest(1));

    public SimulatedFleet CreateFleet(TimeProvider time)
    {
        // A simulated node has 2.5 times the memory of its nominal data. Like a Valkey server, it keeps no copy of what has moved.
        var loads = Load(Start);
        var options = new SimulatedOptions
        {
            Nodes = Primaries,
            Segments = loads.Length,
            ShardsPerNode = 1,
            Replicas = 1,
            NodeCpuMillicores = Millicores,
            NodeGigabytes = ServerGigabytes / 2.5,
        };
        var fleet = new SimulatedFleet(options, MigrationLimits.Default with { RetainSeconds = 0 }, time, retiresShards: true);
        for (var segment = 0; segment < loads.Length; segment++)
        {
            fleet.Resize(new SegmentId((ushort)segment), (long)(Gigabytes * 1e9 / loads.Length));
        }

        var shards = fleet.Genesis.Map.Shards;
        fleet.Begin(fleet.Keep() with
        {
            Owners = [.. Balance(loads, Primaries).Select(primary => shards[primary].Id.Value)],
            MetaReplicas = [.. fleet.Members.Take(MetaReplicas).Select(member => member.Id)],
        });
        return fleet;
    }
}
