using System.Collections.Immutable;
using System.Text.Json.Serialization;
using System.Text.Unicode;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Shared.Contracts;

/// <summary>What a node counted for one segment in one bucket. Counts, not rates.</summary>
/// <param name="Segment">The segment.</param>
/// <param name="Reads">Read commands served.</param>
/// <param name="Writes">Write commands acknowledged (as leader).</param>
/// <param name="BytesIn">Request bytes.</param>
/// <param name="BytesOut">Reply bytes.</param>
/// <param name="CpuMicros">CPU microseconds spent as leader.</param>
/// <param name="FollowerCpuMicros">CPU microseconds spent applying as follower.</param>
/// <param name="LatencyP50Micros">Median service time of this bucket, microseconds.</param>
/// <param name="LatencyP99Micros">99th percentile service time of this bucket, microseconds.</param>
/// <param name="Keys">Keys held at the end of the bucket; -1 where this node does not lead the segment.</param>
/// <param name="DataBytes">Bytes of keys and values held; -1 where this node does not lead the segment.</param>
public sealed record SegmentLoad(
    SegmentId Segment, long Reads, long Writes, long BytesIn, long BytesOut, long CpuMicros, long FollowerCpuMicros,
    int LatencyP50Micros, int LatencyP99Micros, long Keys, long DataBytes)
{
    /// <summary>Keys that commands over the whole key space (SCAN, KEYS) walked here; they are no reads.</summary>
    public long ScannedKeys { get; init; }
}

/// <summary>A node process's resource usage over one reporting interval. The figures are absolute: divide by the capacity to get the utilisation.</summary>
public sealed record NodeUse(double CpuMillicores, long MemoryBytes, double DiskBytesPerSecond, double NetworkBytesPerSecond);

/// <summary>What sets a polled report apart: a server counts commands per node only, so the segments' reads and writes are unknown.</summary>
/// <param name="Commands">Commands with keys that the node processed in the bucket.</param>
/// <param name="Gaps">Segments of the node without a valid measurement in the bucket.</param>
public sealed record PolledLoad(long Commands, IReadOnlySet<SegmentId> Gaps)
{
    /// <summary>More is known about how the load divides among the slots, so the earlier division is obsolete.</summary>
    public bool IsResplit { get; init; }

    /// <summary>The slots of a primary, outside the gaps; empty for a replica, and if their counters were not read.</summary>
    public ImmutableArray<SlotLoad> Slots { get; init; } = [];
}

/// <summary>A slot's CPU load in one bucket, and its size. What is not measured is estimated.</summary>
public readonly record struct SlotLoad(int Slot, double Millicores, long Keys, long Bytes, bool LoadMeasured, bool MemoryMeasured);

/// <summary>One sampled query.</summary>
public sealed record QuerySample(long UnixMs, string Op, SegmentId Segment, ulong KeyHash, long Connection, string Key)
{
    /// <summary>The key's bytes if they are not UTF-8, which <see cref="Key"/> cannot hold; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public byte[]? RawKey { get; init; }

    /// <summary>The value of <see cref="RawKey"/> for a key.</summary>
    public static byte[]? RawOf(ReadOnlySpan<byte> key) => Utf8.IsValid(key) ? null : key.ToArray();
}

/// <summary>One replica's state on a node.</summary>
public sealed record ReplicaStatus(ShardId Shard, ReplicaRole Role, ulong Term, NodeId Leader, ulong Commit, ulong Applied, ulong First, ulong Last)
{
    /// <summary>Of a leader: it was elected because the previous one had gone silent. Null from followers.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? FailedOver { get; init; }
}

/// <summary>What a node says of itself with every report.</summary>
public sealed record NodeStatus(
    ulong Epoch, ulong MapDigest, NodeUse Use, long ConnectedClients, NodeId MetaLeader, bool Halted,
    ImmutableArray<ReplicaStatus> Replicas, ImmutableArray<MigrationStatus> Migrations)
{
    /// <summary>What needs an operator.</summary>
    public IReadOnlyList<NodeProblem>? Problems { get; init; }

    /// <summary>Where the node is reached now, so that the control plane finds nodes that have all moved.</summary>
    public NodeAddresses? Addresses { get; init; }

    /// <summary>The limits that the node has measured.</summary>
    public MeasuredCapacity? Measured { get; init; }

    /// <summary>The node evicts keys at its memory limit by design.</summary>
    public bool Evicts { get; init; }

    /// <summary>The utilisation above which the node refuses moves while it leads the meta group; 0 if it follows the control plane's limits.</summary>
    public int OwnComfortPercent { get; init; }

    /// <summary>Only in load reports.</summary>
    public NodeAccount? Account { get; init; }
}

/// <summary>
/// One node's bucket. Idempotent by (Node, Boot, Sequence): a second arrival changes nothing; a missing sequence is a gap, never a zero.
/// </summary>
/// <param name="ClusterId">The cluster the node belongs to; a foreign one is refused.</param>
/// <param name="Node">The reporting node.</param>
/// <param name="Boot">Drawn at every start of the process.</param>
/// <param name="Sequence">1, 2, 3 … within the boot.</param>
/// <param name="BucketUnixMs">Start of the bucket, Unix milliseconds, real time.</param>
/// <param name="BucketMs">Length of the bucket, milliseconds, 1..<see cref="LongestBucketMs"/>.</param>
/// <param name="Segments">Only segments on which something was counted.</param>
/// <param name="Samples">Sampled queries, at most the node's option.</param>
/// <param name="Status">State at the end of the bucket.</param>
public sealed record LoadReport(
    string ClusterId, NodeId Node, ulong Boot, long Sequence, long BucketUnixMs, int BucketMs,
    ImmutableArray<SegmentLoad> Segments, ImmutableArray<QuerySample> Samples, NodeStatus Status)
{
    /// <summary>Longest bucket, milliseconds: what was counted over a longer time says too little of any moment in it.</summary>
    public const int LongestBucketMs = 60_000;

    /// <summary>The reports of a node that are judged together, like one poll of a Valkey server. A single one is too noisy.</summary>
    public const int PerInterval = 5;

    /// <summary>What the node's clock said when it sent the report, Unix milliseconds: the receiver sees by how much that clock is wrong. 0: not told.</summary>
    public long SentUnixMs { get; init; }

    /// <summary>Set for a report that the control plane made by polling a server. Never on the wire.</summary>
    [JsonIgnore]
    public PolledLoad? Polled { get; init; }

    /// <summary>Whether it is the last of <see cref="PerInterval"/> reports.</summary>
    public bool EndsInterval() => Sequence % PerInterval == 0;
}
