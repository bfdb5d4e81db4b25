using ShardConsole.NodeAgent.Platform.Probes;

namespace ShardConsole.NodeAgent.Coordination.Migration;

/// <summary>Options of migrations on one node. The limits that M holds come with its records.</summary>
internal sealed record MigrationOptions
{
    /// <summary>A leader reads M's records this often, milliseconds.</summary>
    public int AskMs { get; init; } = 1000;

    /// <summary>A proposal, question or report that has shown no result is made again after this, milliseconds.</summary>
    public int RepeatMs { get; init; } = 300;

    /// <summary>A stream without progress asks the target where it stands after this, milliseconds.</summary>
    public int ResendMs { get; init; } = 250;

    /// <summary>A target that has not answered for so long aborts the migration, milliseconds.</summary>
    public int TargetSilenceMs { get; init; } = 10_000;

    /// <summary>Progress is reported this often, milliseconds.</summary>
    public int ProgressMs { get; init; } = 1000;

    /// <summary>Entries whose effects are kept for one outgoing stream; beyond it the stream restarts by digests.</summary>
    public int MaxLogEntries { get; init; } = Probe.Threshold(262_144, least: 4);

    /// <summary>Bytes of effects that are kept for one outgoing stream.</summary>
    public long MaxLogBytes { get; init; } = Probe.Threshold(32 << 20, least: 8 << 10);

    /// <summary>Bytes on their way to a target and not confirmed; beyond it the stream waits.</summary>
    public long WindowBytes { get; init; } = 8 << 20;

    /// <summary>Bytes of buckets on their way from one node, in all its streams, and not confirmed; beyond it no more is copied. What arrives together is one commit of the target: a smaller window means more of them.</summary>
    public long NodeWindowBytes { get; init; } = 1 << 20;

    /// <summary>Unconfirmed messages to a target. At least 2, or effects would leave no room for a bucket.</summary>
    public int WindowMessages { get; init; } = Probe.Threshold(64, least: 2);

    /// <summary>Bytes of effects in one message; one larger entry travels alone.</summary>
    public int MessageBytes { get; init; } = Probe.Threshold(256 << 10, least: 1 << 10);

    /// <summary>Verification rounds that may find a difference before the migration is aborted.</summary>
    public int MaxVerifyRounds { get; init; } = 8;

    /// <summary>Restarts of one stream, each because more effects waited than are kept, before the migration is aborted.</summary>
    public int MaxRestarts { get; init; } = 64;

    /// <summary>Entries behind which a target has less than a millisecond of stream before it: about what it takes in one commit.</summary>
    public int CutOverLagEntries { get; init; } = 32;

    /// <summary>The same in bytes.</summary>
    public long CutOverLagBytes { get; init; } = 64 << 10;

    /// <summary>A move whose cut-over took too long is tried again after so long, the time after that after twice as long, and so on; milliseconds.</summary>
    public int RetryDelayMs { get; init; } = 5000;

    /// <summary>Segments between the same two shards that are copied at once; those that are complete and wait for their cut-over are none of them.</summary>
    public int CopyingSegments { get; init; } = Shared.Contracts.MigrationLimits.CopyingSegments;

    /// <summary>The same while the cluster has no clients, whose writes would go to both shards.</summary>
    public int IdleCopyingSegments { get; init; } = 32;

    /// <summary>Segments that are closed at once at most, in the whole cluster; how many of them is decided by how long they take together (<see cref="CutOverPace"/>).</summary>
    public int MaxCutOvers { get; init; } = 16;

    /// <summary>Cut-overs that take longer, from M's permission until M has committed the last, and twice as long as the shortest did, make their number fall. Milliseconds.</summary>
    public int CutOverAimMs { get; init; } = 10;

    /// <summary>The same while the cluster has no clients: a wave must only stay well within the cut-over's time limit.</summary>
    public int IdleCutOverAimMs { get; init; } = 200;

    /// <summary>After a wave of cut-overs no other begins for so many times as long as it took, while there is something to copy: that rests while a segment is closed, and the next wave gathers.</summary>
    public int CutOverRest { get; init; } = 1;

    /// <summary>
    /// Part of a node's capacity inside which it is at ease, 0..1; 0: not judged. A source that is over it keeps no copy of what it gave away, and a target that a move would bring
    /// over it refuses. Read by M's leader.
    /// </summary>
    public double ComfortZone { get; init; }

    /// <summary>The operator has set the comfort zone on the node, so the control plane's limits do not replace it.</summary>
    public bool HasOwnComfortZone { get; init; }

    /// <summary>A node counts as over its comfort zone when it was so in each of so many looks, one a second.</summary>
    public int ComfortLooks { get; init; } = 5;

    /// <summary>M aborts an open migration of which nothing was heard for so long while it was neither paused nor halted, milliseconds.</summary>
    public int StallMs { get; init; } = 30_000;
}
