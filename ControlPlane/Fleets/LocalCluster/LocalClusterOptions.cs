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

    /// <summary>Nodes that bootstrap the cluster, 0..15. Use 0 for a remote cluster.</summary>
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

    /// <summary>Shards per node at bootstrap, 1..64.</summary>
    public int ShardsPerNode { get; set; } = 4;

    /// <summary>CPU capacity of each node. The default is lower where the nodes together would exceed the machine or its cgroup.</summary>
    public int NodeCpuMillicores { get; set; } = 500;

    /// <summary>Memory capacity of each node. 0 divides the memory of the machine or its cgroup among the nodes.</summary>
    public long NodeMemoryBytes { get; set; }

    /// <summary>Each node's memory limit for keys and values. 0 is no limit.</summary>
    public long NodeMaxMemoryBytes { get; set; }

    /// <summary>Which keys a node evicts at that limit, by Redis's name for the policy.</summary>
    public string NodeMaxMemoryPolicy { get; set; } = "noeviction";

    /// <summary>Disk I/O capacity of each node. 0 measures it.</summary>
    public long NodeDiskBytesPerSecond { get; set; }

    /// <summary>Network capacity of each node. 0 leaves the network out of planning.</summary>
    public long NodeNetworkBytesPerSecond { get; set; }

    /// <summary>Path of the node program. If it is empty, the bundled one is used.</summary>
    public string AgentPath { get; set; } = "";

    /// <summary>The node program that is started.</summary>
    public string NodeProgram => AgentPath.Length > 0 ? AgentPath : AgentProgram.Path;

    /// <summary>The console's certificate, which the nodes trust. The control plane sets this itself.</summary>
    public string ControlPlaneCertificate { get; set; } = "";

    /// <summary>Segments at bootstrap; null leaves it to the nodes. Set by the demo.</summary>
    internal int? Segments { get; set; }

    /// <summary>Time that a node gets to stop before it is killed, 1..120.</summary>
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
        if (Nodes is < 0 or > MaxNodes)
        {
            yield return $"--local-nodes {Nodes} is outside 0..{MaxNodes}.";
        }

        if (BasePort != 0 && BasePort is < 1024 or > 65000)
        {
            yield return $"--base-port {BasePort} is outside 1024..65000; 0 picks free ports.";
        }

        if (ShardsPerNode is < 1 or > 64)
        {
            yield return $"LocalCluster:ShardsPerNode {ShardsPerNode} is outside 1..64.";
        }

        if (ReplicationFactor is { } factor && Nodes > 0 && (factor < 1 || factor > Nodes))
        {
            yield return $"--replication-factor {factor} is outside 1..{Nodes}, the number of local nodes.";
        }

        if (NodeCpuMillicores is < 10 or > 1_000_000)
        {
            yield return $"LocalCluster:NodeCpuMillicores {NodeCpuMillicores} is outside 10..1000000.";
        }

        (string Name, long Value)[] capacities =
        [
            ("--node-memory (LocalCluster:NodeMemoryBytes)", NodeMemoryBytes),
            ("--max-memory-bytes (LocalCluster:NodeMaxMemoryBytes)", NodeMaxMemoryBytes),
            ("--node-disk (LocalCluster:NodeDiskBytesPerSecond)", NodeDiskBytesPerSecond),
            ("--node-network (LocalCluster:NodeNetworkBytesPerSecond)", NodeNetworkBytesPerSecond),
        ];
        foreach (var (name, value) in capacities.Where(c => c.Value < 0))
        {
            yield return $"{name} is {value}; it must be positive, or 0 for the default.";
        }

        foreach (var problem in EvictionPolicy.Problems("--max-memory-policy", NodeMaxMemoryPolicy))
        {
            yield return problem;
        }

        if (StopSeconds is < 1 or > 120)
        {
            yield return $"LocalCluster:StopSeconds {StopSeconds} is outside 1..120.";
        }
    }
}
