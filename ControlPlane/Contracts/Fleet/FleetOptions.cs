using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>The kind of cluster, and how its nodes are reached.</summary>
internal sealed class FleetOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Fleet";

    /// <summary>"agents" (ShardConsole's nodes), "redis" (a Valkey or Redis Cluster) or "simulated".</summary>
    public string Kind { get; set; } = "agents";

    /// <summary>Whether the fleet is simulated.</summary>
    public bool IsSimulated => Kind == "simulated";

    /// <summary>Whether the fleet is a Valkey or Redis Cluster.</summary>
    public bool IsRedis => Kind is "redis" or "valkey";

    /// <summary>Comma-separated admin addresses (host:port) of remote nodes. The other nodes are discovered through them.</summary>
    public string SeedAdmin { get; set; } = "";

    /// <summary>File with the cluster key. If it is empty, cluster.key in the data folder is used.</summary>
    public string ClusterKeyFile { get; set; } = "";

    /// <summary>Interval between polls of the nodes, in real time.</summary>
    [Range(100, 60_000)]
    public int PollMs { get; set; } = 1000;

    /// <summary>PEM file with the CA of the nodes' certificates. Turns on TLS to their admin ports.</summary>
    public string NodeCa { get; set; } = "";

    /// <summary>Timeout of a request to one node.</summary>
    [Range(100, 60_000)]
    public int TimeoutMs { get; set; } = 2000;

    /// <summary>How long a change is retried across the nodes.</summary>
    [Range(1000, 120_000)]
    public int ChangeMs { get; set; } = 10_000;

    /// <summary>Delay before a change is retried.</summary>
    [Range(10, 5000)]
    public int RetryMs { get; set; } = 200;

    /// <summary>Largest response that is read from a node.</summary>
    [Range(1 << 16, 1 << 28)]
    public int MaxAnswerBytes { get; set; } = 32 << 20;

    /// <summary>A node that was last seen within this many real seconds counts as up.</summary>
    [Range(1.0, 600)]
    public double AliveSeconds { get; set; } = 5;

    /// <summary>The seeds, one by one.</summary>
    public IEnumerable<string> Seeds => SeedAdmin.Split([',', ' ', ';'], StringSplitOptions.RemoveEmptyEntries);

    /// <summary>All that is wrong with these options, one sentence each.</summary>
    public IEnumerable<string> Problems()
    {
        if (Kind is not ("agents" or "simulated") && !IsRedis)
        {
            yield return $"--fleet {Kind} is not one of agents, redis, simulated.";
        }

        foreach (var seed in Seeds.Where(s => !Uri.TryCreate($"http://{s}", UriKind.Absolute, out var uri) || uri.AbsolutePath != "/" || uri.IsDefaultPort))
        {
            yield return $"--seed-admin {seed} is not a host:port address.";
        }
    }
}
