using ShardConsole.NodeAgent.Platform.Probes;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>Limits of sending snapshots to replicas that fell behind.</summary>
internal sealed class SnapshotOptions
{
    /// <summary>Bytes on their way to one receiver before its answers are awaited.</summary>
    public long WindowBytes { get; set; } = Probe.Threshold(2 << 20, least: 4 << 10);

    /// <summary>Silence after which what is not answered is sent again, milliseconds; grows until an answer comes.</summary>
    public int RepeatMs { get; set; } = Probe.Threshold(1000, least: 50);

    /// <summary>A transfer that has not moved for so long is given up, milliseconds; Raft begins a new one.</summary>
    public int StallMs { get; set; } = Probe.Threshold(20_000, least: 1500);

    /// <summary>Transfers that one node sends at once; more wait for Raft's next try.</summary>
    public int MaxTransfers { get; set; } = Probe.Threshold(4, least: 1);

    /// <summary>A node sends snapshots at this rate even if migrations are limited to less, because they restore redundancy.</summary>
    public long LeastBytesPerSecond { get; set; } = 32_000_000;

    /// <summary>A receiver takes snapshots of more bytes than this one at a time.</summary>
    public long SmallBytes { get; set; } = 4 << 20;

    /// <summary>Bytes of one snapshot that a receiver holds in memory until it is complete. A shard that is larger gets no new replica: a node allows half of its memory, where that is more.</summary>
    public long MaxStagedBytes { get; set; } = 4L << 30;
}
