namespace ShardConsole.Shared.Cluster;

/// <summary>A node's capacity per resource. 0 means unlimited, and leaves the resource out of planning.</summary>
/// <param name="CpuMillicores">Thousandths of a core.</param>
/// <param name="MemoryBytes">Resident bytes.</param>
/// <param name="DiskBytesPerSecond">Bytes read and written per second.</param>
/// <param name="NetworkBytesPerSecond">Bytes sent and received per second.</param>
public sealed record NodeCapacity(int CpuMillicores, long MemoryBytes, long DiskBytesPerSecond, long NetworkBytesPerSecond);

/// <summary>Where a node is reached. Hosts are the announced ones; a port is 1..65535.</summary>
public sealed record NodeAddresses(string Host, int ClientPort, int PeerPort, int GossipPort, int AdminPort)
{
    /// <summary>"host:port" as in a URL, with an IPv6 address in brackets.</summary>
    public string Endpoint(int port) => Host.Contains(':') && Host[0] != '[' ? $"[{Host}]:{port}" : $"{Host}:{port}";
}

/// <summary>A node that belongs to the cluster, as the meta group's member list has it.</summary>
/// <param name="Id">Identity of its data folder.</param>
/// <param name="Name">Short name, "n3"; unique in the cluster.</param>
/// <param name="Zone">Failure zone label; empty where there is none.</param>
/// <param name="Capacity">What utilisation is divided by.</param>
/// <param name="Addresses">Where it is reached.</param>
public sealed record Member(NodeId Id, string Name, string Zone, NodeCapacity Capacity, NodeAddresses Addresses)
{
    /// <summary>What replicas are spread over: the zone, or without one the host.</summary>
    public string FailureDomain() => Zone.Length > 0 ? Zone : Addresses.Host;
}

/// <summary>How a cluster is founded: entry 1 of the meta group, the same on every node.</summary>
public sealed record Genesis(
    string ClusterId,
    int FormatVersion,
    int SegmentCount,
    int ReplicationFactor,
    System.Collections.Immutable.ImmutableArray<Member> Members,
    System.Collections.Immutable.ImmutableArray<NodeId> MetaVoters,
    ShardMap Map)
{
    /// <summary>Shards that each joining node brings. Null unless the cluster was recovered: as many as each founder got.</summary>
    [System.Text.Json.Serialization.JsonIgnore(Condition = System.Text.Json.Serialization.JsonIgnoreCondition.WhenWritingNull)]
    public int? ShardsPerNode { get; init; }

    /// <summary>The command level that all founders read, at which the cluster starts. Null if one of them did not report it.</summary>
    [System.Text.Json.Serialization.JsonIgnore(Condition = System.Text.Json.Serialization.JsonIgnoreCondition.WhenWritingNull)]
    public int? CommandLevel { get; init; }
}
