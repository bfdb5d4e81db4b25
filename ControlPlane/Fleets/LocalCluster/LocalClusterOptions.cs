using System.ComponentModel.DataAnnotations;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Fleets.LocalCluster;

/// <summary>The node processes that the control plane starts on its own machine.</summary>
internal sealed class LocalClusterOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "LocalCluster";

    /// <summary>Most node processes, those that joined later included.</summary>
    public const int MaxNodes = 15;

    /// <summary>Nodes that bootstrap the cluster. Use 0 for a remote cluster.</summary>
    [Range(0, MaxNodes)]
    public int Nodes { get; set; } = 3;

    /// <summary>
    /// Node i uses this port plus i for clients, and 100, 200 and 300 more for peers, gossip and admin. 0 picks free ports and stores
    /// them. The Valkey demo uses 100 more for the cluster bus, and 0 by default.
    /// </summary>
    public int BasePort { get; set; } = 7000;

    /// <summary>Address that the nodes bind and announce.</summary>
    public string Bind { get; set; } = "127.0.0.1";

    /// <summary>Replicas per shard at bootstrap. If unset, 3 or the number of nodes, whichever is less.</summary>
    public int? ReplicationFactor { get; set; }

    /// <summary>Shards per node at bootstrap.</summary>
    [Range(1, 64)]
    public int ShardsPerNode { get; set; } = 4;

    /// <summary>CPU capacity of each node. The default is lower where the nodes together would exceed the machine or its cgroup.</summary>
    [Range(10, 1_000_000)]
    public int NodeCpuMillicores { get; set; } = 500;

    /// <summary>Memory capacity of each node. 0 divides the memory of the machine or its cgroup among the nodes.</summary>
    [Range(0, double.PositiveInfinity)]
    public long NodeMemoryBytes { get; set; }

    /// <summary>Each node's memory limit for keys and values. 0 is no limit.</summary>
    [Range(0, double.PositiveInfinity)]
    public long NodeMaxMemoryBytes { get; set; }

    /// <summary>Which keys a node evicts at that limit, by Redis's name for the policy.</summary>
    public string NodeMaxMemoryPolicy { get; set; } = "noeviction";

    /// <summary>Disk I/O capacity of each node. 0 measures it.</summary>
    [Range(0, double.PositiveInfinity)]
    public long NodeDiskBytesPerSecond { get; set; }

    /// <summary>Network capacity of each node. 0 leaves the network out of planning.</summary>
    [Range(0, double.PositiveInfinity)]
    public long NodeNetworkBytesPerSecond { get; set; }

    /// <summary>Path of the node program. If it is empty, the bundled one is used.</summary>
    public string AgentPath { get; set; } = "";

    /// <summary>The node program that is started.</summary>
    public string NodeProgram => AgentPath.Length > 0 ? AgentPath : AgentProgram.Path;

    /// <summary>The console's certificate, which the nodes trust. The control plane sets this itself.</summary>
    public string ControlPlaneCertificate { get; set; } = "";

    /// <summary>Segments at bootstrap; null leaves it to the nodes. Set by the demo.</summary>
    internal int? Segments { get; set; }

    /// <summary>The control plane's --insecure, which its nodes get too.</summary>
    internal string Insecure { get; set; } = "";

    /// <summary>Time that a node gets to stop before it is killed.</summary>
    [Range(1, 120)]
    public int StopSeconds { get; set; } = 15;

    /// <summary>Delay before a node that exited is restarted. It doubles, up to sixteen times this value.</summary>
    public int RestartSeconds { get; set; } = 1;

    /// <summary>When nodes are restarted for a new control plane address, how long to wait for each to serve, 1..600.</summary>
    public int ServingSeconds { get; set; } = 60;

    /// <summary>The CPU capacity of a node where none is set.</summary>
    public int DefaultNodeCpu(MachineLimits machine) =>
        Math.Clamp(machine.CpuMillicores / Math.Max(1, Nodes), 10, new LocalClusterOptions().NodeCpuMillicores);

    /// <summary>All that is wrong with these options, one sentence each; empty when they can be used.</summary>
    public IEnumerable<string> Problems()
    {
        if (BasePort != 0 && BasePort is < 1024 or > 65000)
        {
            yield return $"--base-port {BasePort} is outside 1024..65000; 0 picks free ports.";
        }

        if (ReplicationFactor is { } factor && Nodes > 0 && (factor < 1 || factor > Nodes))
        {
            yield return $"--replication-factor {factor} is outside 1..{Nodes}, the number of local nodes.";
        }

        foreach (var problem in EvictionPolicy.Problems("--max-memory-policy", NodeMaxMemoryPolicy))
        {
            yield return problem;
        }
    }
}
