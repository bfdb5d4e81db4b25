using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Simulated;

/// <summary>The cluster of --fleet simulated.</summary>
internal sealed class SimulatedOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Simulated";

    /// <summary>How the id of each simulated cluster begins.</summary>
    public const string ClusterIdPrefix = "simulated-";

    /// <summary>Number of nodes, 1..1000.</summary>
    public int Nodes { get; set; } = 100;

    /// <summary>Number of segments, a power of two from 64 to 16384.</summary>
    public int Segments { get; set; } = 1024;

    /// <summary>Shards per node, 1..64, and at most 65535 in total.</summary>
    public int ShardsPerNode { get; set; } = 4;

    /// <summary>CPU capacity of each node, 100..1000000.</summary>
    public int NodeCpuMillicores { get; set; } = 4000;

    /// <summary>Mean background load, as a share of the cluster's CPU, 0.01..0.9.</summary>
    public double EvenUse { get; set; } = 0.3;

    /// <summary>
    /// Peak load of the hot segments, as a share of the cluster's CPU, 0..0.9. It falls on a few shards, which change at noon.
    /// </summary>
    public double BandUse { get; set; } = 0.05;

    /// <summary>Data per node, including replicas, 0.001..10000.</summary>
    public double NodeGigabytes { get; set; } = 20;

    /// <summary>Model days of generated history, 1..28. 0 means 14 for up to 1024 segments, and down to 2 for more.</summary>
    public int Days { get; set; }

    /// <summary>Real seconds between a node's reports, 1..60. 0 means 1 for up to 2048 segments, and 5 for more.</summary>
    public int ReportSeconds { get; set; }

    /// <summary>Random seed.</summary>
    public int Seed { get; set; } = 1;

    /// <summary>Replicas of each shard; null for the default. Internal, so that it is no configuration key.</summary>
    internal int? Replicas { get; init; }

    /// <summary>Id of the cluster that these options make. Those of real clusters have no hyphen.</summary>
    public string ClusterId => $"{ClusterIdPrefix}{Nodes}-{Segments}-{Seed}";

    /// <summary>Days that are generated.</summary>
    public int HistoryDays => Days > 0 ? Days : Math.Clamp(14 * 1024 / Segments, 2, 14);

    /// <summary>Seconds between two reports.</summary>
    public int Period => ReportSeconds > 0 ? ReportSeconds : Segments <= 2048 ? 1 : 5;

    /// <summary>All that is wrong with these options, one sentence each.</summary>
    public IEnumerable<string> Problems()
    {
        if (Nodes is < 1 or > 1000)
        {
            yield return $"--nodes {Nodes} is outside 1..1000.";
        }

        if (!Slot.IsSegmentCount(Segments))
        {
            yield return $"--segments {Segments} is not a power of two from 64 to {Slot.Count}.";
        }

        if (ShardsPerNode is < 1 or > 64 || (long)ShardsPerNode * Nodes > ushort.MaxValue)
        {
            yield return $"Simulated:ShardsPerNode {ShardsPerNode} is outside 1..64, or gives more than {ushort.MaxValue} shards on {Nodes} nodes.";
        }

        if (NodeCpuMillicores is < 100 or > 1_000_000)
        {
            yield return $"Simulated:NodeCpuMillicores {NodeCpuMillicores} is outside 100..1000000.";
        }

        if (EvenUse is not (>= 0.01 and <= 0.9) || BandUse is not (>= 0 and <= 0.9))
        {
            yield return $"Simulated:EvenUse {EvenUse} and BandUse {BandUse} must be 0.01..0.9 and 0..0.9.";
        }

        if (NodeGigabytes is not (>= 0.001 and <= 10_000))
        {
            yield return $"Simulated:NodeGigabytes {NodeGigabytes} is outside 0.001..10000.";
        }

        if (Days is < 0 or > 28 || ReportSeconds is < 0 or > 60)
        {
            yield return $"Simulated:Days {Days} and ReportSeconds {ReportSeconds} must be 0..28 and 0..60.";
        }
    }
}
