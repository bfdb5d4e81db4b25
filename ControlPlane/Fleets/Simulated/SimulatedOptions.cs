using System.ComponentModel.DataAnnotations;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Simulated;

/// <summary>The cluster of --fleet simulated.</summary>
internal sealed class SimulatedOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Simulated";

    /// <summary>How the id of each simulated cluster begins.</summary>
    public const string ClusterIdPrefix = "simulated-";

    /// <summary>Number of nodes.</summary>
    [Range(1, 1000)]
    public int Nodes { get; set; } = 100;

    /// <summary>Number of segments, a power of two from 64 to 16384.</summary>
    public int Segments { get; set; } = 1024;

    /// <summary>Shards per node. The total can be at most 65535.</summary>
    [Range(1, 64)]
    public int ShardsPerNode { get; set; } = 4;

    /// <summary>CPU capacity of each node.</summary>
    [Range(100, 1_000_000)]
    public int NodeCpuMillicores { get; set; } = 4000;

    /// <summary>Mean background load, as a share of the cluster's CPU.</summary>
    [Range(0.01, 0.9)]
    public double EvenUse { get; set; } = 0.3;

    /// <summary>
    /// Peak load of the hot segments, as a share of the cluster's CPU. It falls on a few shards, which change at noon.
    /// </summary>
    [Range(0, 0.9)]
    public double BandUse { get; set; } = 0.05;

    /// <summary>Data per node, including replicas.</summary>
    [Range(0.001, 10_000)]
    public double NodeGigabytes { get; set; } = 20;

    /// <summary>Model days of generated history. 0 means 14 for up to 1024 segments, and down to 2 for more.</summary>
    [Range(0, 28)]
    public int Days { get; set; }

    /// <summary>Real seconds between a node's reports. 0 means 1 for up to 2048 segments, and 5 for more.</summary>
    [Range(0, 60)]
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
        if (!Slot.IsSegmentCount(Segments))
        {
            yield return $"--segments {Segments} is not a power of two from 64 to {Slot.Count}.";
        }

        if ((long)ShardsPerNode * Nodes > ushort.MaxValue)
        {
            yield return $"Simulated:ShardsPerNode {ShardsPerNode} gives more than {ushort.MaxValue} shards on {Nodes} nodes.";
        }
    }
}
