using ShardConsole.NodeAgent.Platform.Probes;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>Limits and pace of the raft loop.</summary>
internal sealed class RaftLoopOptions
{
    /// <summary>Length of a tick, milliseconds.</summary>
    public int TickMs { get; set; } = 50;

    /// <summary>Ticks between heartbeats: a leader is missed after three to six of them, and what many idle groups cost is mostly this.</summary>
    public int HeartbeatTicks { get; set; } = 3;

    /// <summary>Shortest election timeout, ticks; drawn from 1 to 2 times this.</summary>
    public int ElectionTicks { get; set; } = 14;

    /// <summary>Items taken from the inbox before the cores' work is gathered.</summary>
    public int MaxItemsPerRound { get; set; } = 8192;

    /// <summary>A commit waits for proposals of clients that were just answered until none came for this time, microseconds.</summary>
    public int GatherIdleMicros { get; set; } = 50;

    /// <summary>Longest that a commit waits for such proposals in all, microseconds.</summary>
    public int MaxGatherMicros { get; set; } = 2000;

    /// <summary>Messages from peers that may wait; more are dropped (Raft repeats them).</summary>
    public int MaxInboxMessages { get; set; } = 65_536;

    /// <summary>Proposals that may wait in one group for their commit; more are refused as busy.</summary>
    public int MaxWaitingPerGroup { get; set; } = 65_536;

    /// <summary>How long a write whose leader lost its leadership waits for the next leader to tell its end before its client hears "unknown", milliseconds.</summary>
    public int LostWaitMs { get; set; } = 5000;

    /// <summary>Bytes of checkpoints that go into one transaction beside the logs, as clients and cut-overs wait for that commit; as much as the logs themselves where these are more, so that no log outgrows its checkpoints.</summary>
    public long StepBytesPerBatch { get; set; } = Probe.Threshold(64 << 10, least: 256);

    /// <summary>After this many milliseconds without a log entry, a transaction takes up to <see cref="CheckpointBytesAhead"/>.</summary>
    public int QuietAfterMs { get; set; } = 1000;

    /// <summary>A checkpoint is written in pieces of this size.</summary>
    public int CheckpointPieceBytes { get; set; } = Probe.Threshold(64 << 10, least: 4 << 10);

    /// <summary>Log bytes of one group from which on a checkpoint round begins; it also waits until the log outgrows the dirty segments.</summary>
    public long MinLogBytes { get; set; } = Probe.Threshold(8 << 20, least: 256);

    /// <summary>A node's shards share this many log bytes if that gives each more than <see cref="MinLogBytes"/>.</summary>
    public long SharedLogBytes { get; set; } = Probe.Threshold(64 << 20, least: 256);

    /// <summary>Log bytes of the meta group from which on its state is written and the log before it goes; twice what the state took last where that is more.</summary>
    public long MinMetaLogBytes { get; set; } = Probe.Threshold(4 << 20, least: 64);

    /// <summary>Most times <see cref="MinLogBytesWith"/> that are kept for followers that are a little behind.</summary>
    public int MaxLogFactor { get; set; } = Probe.Threshold(4, least: 1);

    /// <summary>Log bytes of one group that stay in memory for followers that are a little behind; what those further behind need is read from the disk.</summary>
    public long LogBytesInMemory { get; set; } = Probe.Threshold(4 << 20, least: 256);

    /// <summary>Log bytes that are read at once for a follower that is further behind.</summary>
    public long LogReadBytes { get; set; } = Probe.Threshold(1 << 20, least: 256);

    /// <summary>Bytes of one shard's checkpoints that wait to be written; beyond it no further segment is read.</summary>
    public long CheckpointBytesAhead { get; set; } = Probe.Threshold(1 << 20, least: 256);

    /// <summary>Expired keys that one shard deletes per tick without being asked, while that is enough.</summary>
    public int ExpirePerTick { get; set; } = Probe.Threshold(200, least: 1);

    /// <summary>Expired keys that one shard deletes per tick at most, where they come faster: see <see cref="ExpiryPace"/>.</summary>
    public int MaxExpirePerTick { get; set; } = 10_000;

    /// <summary>A follower serves READONLY reads when it heard from its leader within this time, milliseconds.</summary>
    public int FollowerStalenessMs { get; set; } = 1000;

    /// <summary>Pause between two looks whether leadership should return to the preferred leader, milliseconds.</summary>
    public int ReturnLeadershipMs { get; set; } = 1000;

    /// <summary>Entries that the preferred leader may lack when leadership returns to it.</summary>
    public ulong ReturnLeadershipLag { get; set; } = 1000;

    /// <summary>Bytes of the database's write-ahead log from which on it is moved into the database.</summary>
    public long MaxWalBytes { get; set; } = Probe.Threshold(64 << 20, least: 64 << 10);

    /// <summary>Pause before a commit that failed because the disk is full is tried again, milliseconds.</summary>
    public int DiskFullRetryMs { get; set; } = 250;

    /// <summary>
    /// The log bytes below which a shard starts no checkpoint round. A longer log means fewer rewrites of a small dataset, and the
    /// shared limit bounds what a restart has to replay.
    /// </summary>
    public long MinLogBytesWith(int shardsOnNode) => Math.Max(MinLogBytes, SharedLogBytes / Math.Max(1, shardsOnNode));
}
