using System.Collections.Immutable;
using System.Text.Json.Serialization;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Shared.Contracts;

/// <summary>An entry in a migration's history, from the meta group's log.</summary>
public sealed record PhaseEntry(MigrationPhase Phase, long UnixMs, string By, ulong RaftIndex, string Reason);

/// <summary>A migration's state in the meta group, with the progress that its source last reported.</summary>
/// <param name="Id">The migration's index in the meta group's log.</param>
/// <param name="PlanHash">The plan's id. Together with the move number, it identifies the move.</param>
/// <param name="TotalKeys">Keys in the source at the last report; 0 while unknown.</param>
/// <param name="BytesPerSecond">Copy rate of the last second.</param>
/// <param name="ShadowLag">Replication lag: log entries by which the target trails the source.</param>
/// <param name="CutOverMicros">How long the cut-over blocked the segment, in microseconds; 0 before the cut-over.</param>
public sealed record MigrationStatus(
    ulong Id, string PlanHash, int MoveNumber, SegmentId Segment, ShardId From, ShardId To, MigrationPhase Phase, bool Paused,
    long CopiedKeys, long CopiedBytes, long TotalKeys, long TotalBytes, double BytesPerSecond, long ShadowLag, long CutOverMicros,
    ImmutableArray<PhaseEntry> Log)
{
    /// <summary>The slots that move, in a Valkey or Redis Cluster: "16-31 40".</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Slots { get; init; }

    /// <summary>What the migration is waiting for, if known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? WaitingFor { get; init; }

    /// <summary>An operator's decision keeps this queued move of a Valkey or Redis Cluster from starting.</summary>
    [JsonIgnore]
    public bool IsHeld { get; init; }

    /// <summary>The keys that the target has evicted during the job. Of the migrations of one job, only the first has them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long EvictedKeys { get; init; }

    /// <summary>How long a Valkey or Redis source was expected to stall for the job, in ms.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? ExpectedStallMs { get; init; }

    /// <summary>For how long the source's writes were held, or its longest measured silence around the handover, in ms.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? StallMs { get; init; }

    /// <summary>The stall or failover for which the job paused rebalancing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Harm { get; init; }

    /// <summary>How its job on Valkey or Redis was verified; null before the handover.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public KeyVerification? Verification { get; init; }

    /// <summary>For a rollback, the migration that it undoes; otherwise 0.</summary>
    public ulong Base { get; init; }

    /// <summary>The rollback that undoes it, or tried to; else 0.</summary>
    public ulong RolledBackBy { get; init; }

    /// <summary>The attempt number, from 1.</summary>
    public int Attempt { get; init => field = Math.Max(1, value); } = 1;

    /// <summary>The migration that retries this one after its cut-over timed out; otherwise 0.</summary>
    public ulong RetriedBy { get; init; }

    /// <summary>Earliest start of a retry, in Unix ms; 0 without a delay.</summary>
    public long NotBeforeUnixMs { get; init; }

    /// <summary>End of the rollback window, in Unix ms; 0 outside of it.</summary>
    public long RetainUntilUnixMs { get; init; }

    /// <summary>The source's current copy rate limit, including throttling; 0 if unknown.</summary>
    public long AllowedBytesPerSecond { get; init; }

    /// <summary>The source's estimate of the remaining copy time; null if unknown or not copying.</summary>
    public double? EtaSeconds { get; init; }

    /// <summary>Median relative error of past estimates; null before the first.</summary>
    public double? EtaError { get; init; }

    /// <summary>Time from the first copied byte until the digests matched, in ms; 0 until then.</summary>
    public long CopyMs { get; init; }

    /// <summary>The copy time estimated at 10 % progress, in ms; 0 without an estimate.</summary>
    public long PredictedCopyMs { get; init; }
}

/// <summary>Cluster-wide migration limits. Rates are in real time.</summary>
/// <param name="MaxConcurrentMoves">Concurrency slots in the cluster. A migration holds one from admission until it commits or aborts; migrations between the same two shards share one.</param>
/// <param name="NodeBytesPerSecond">Copy limit per node.</param>
/// <param name="ClusterBytesPerSecond">Copy limit of the whole cluster.</param>
/// <param name="ClientP99GuardMicros">Copying is throttled when the clients' p99 latency exceeds both this value and three times its baseline. 0 means 5 ms; one minute effectively disables throttling.</param>
/// <param name="RetainSeconds">The rollback window, in real seconds; 0 disables it.</param>
/// <param name="CutOverLimitMs">The longest time that a cut-over may block a segment before it is aborted.</param>
/// <param name="MaxNodeMoves">Concurrency slots per node, counted for the preferred leaders of source and target; 0 is no limit.</param>
/// <param name="BatchSegments">Segments that migrate concurrently between the same two shards. Each commits separately.</param>
/// <param name="CutOverAttempts">Total attempts at a move whose cut-over times out; 1 disables retries.</param>
public sealed record MigrationLimits(
    int MaxConcurrentMoves, long NodeBytesPerSecond, long ClusterBytesPerSecond, int ClientP99GuardMicros, int RetainSeconds, int CutOverLimitMs,
    int MaxNodeMoves = 0, int BatchSegments = 128, int CutOverAttempts = 4)
{
    /// <summary>The segments that our nodes copy at once between two shards while they have clients. Further ones would queue.</summary>
    public const int CopyingSegments = 8;

    /// <summary>4 places at once, 16 MB/s a node, 32 MB/s in all, the guard's own measure, 10 minutes of retention, 500 ms, 128 segments a batch, 4 attempts.</summary>
    public static readonly MigrationLimits Default = new(4, 16_000_000, 32_000_000, 0, 600, 500);
}

/// <summary>Asks the meta group to begin a migration. Safe to repeat: a known (PlanHash, MoveNumber) answers the existing migration, its last attempt.</summary>
public sealed record StartMigration(string PlanHash, int MoveNumber, SegmentId Segment, ShardId From, ShardId To, string By, string Reason)
{
    /// <summary>Null from callers that have not checked the target's load, and from older control planes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TargetLimits? Limits { get; init; }

    /// <summary>The longest stall of a Valkey or Redis source that a person has accepted; 0 if none has.</summary>
    [JsonIgnore]
    public double AcceptedStallMs { get; init; }
}

/// <summary>Asks the meta group to begin several migrations, so that they stand in its log together: a plan's hundred moves cost it little more than one.</summary>
public sealed record StartMigrations(ImmutableArray<StartMigration> Moves)
{
    /// <summary>Moves in one request at most.</summary>
    public const int Most = 256;
}

/// <summary>The answer to <see cref="StartMigrations"/>: one for each move, in their order.</summary>
public sealed record StartedMigrations(ImmutableArray<MetaAnswer> Answers);

/// <summary>Asks for a change of one migration. Reason goes to its log.</summary>
public sealed record ChangeMigration(string By, string Reason)
{
    /// <summary>Names the request, so that it may be repeated where its answer was lost: it is carried out once, and answered as the first time. Empty: each is a request of its own.</summary>
    public string RequestId { get; init => field = value ?? ""; } = "";
}

/// <summary>The answer to a request that changes the meta group.</summary>
/// <param name="Accepted">True when the entry is committed (or was committed before under the same id).</param>
/// <param name="MigrationId">The migration's id, where the request was about one.</param>
/// <param name="Error">Why it was refused: code of one word ("segment-under-way", "not-owner", "same-shard", "dead-node", "halted", "too-late", "unknown-migration", "limit", "not-retained", "over-comfort"); null when accepted.</param>
/// <param name="Detail">The same in a sentence that names the value and what to do.</param>
public sealed record MetaAnswer(bool Accepted, ulong MigrationId, string? Error, string? Detail);

/// <summary>Sent with status 421 by a node that does not lead the meta group.</summary>
/// <param name="Leader">The meta group's leader as far as this node knows; the absent node where it does not.</param>
/// <param name="AdminAddress">"host:port" of its admin port; empty where unknown.</param>
public sealed record NotMetaLeader(NodeId Leader, string AdminAddress);

/// <summary>Halts or resumes all migrations; resume restores exactly the former settings.</summary>
public sealed record SetHalt(bool Halted, string By, string Reason);

/// <summary>What the meta group knows, as one node has it.</summary>
public sealed record ClusterState(
    string ClusterId, ShardMap Map, ulong MapDigest, ImmutableArray<Member> Members, MigrationLimits Limits, bool Halted, string HaltedBy, NodeId MetaLeader)
{
    /// <summary>When migrations were halted, Unix milliseconds; 0 while they are not.</summary>
    public long HaltedAtMs { get; init; }

    /// <summary>Nodes that hold a replica of the meta group, ascending; empty while unknown.</summary>
    public ImmutableArray<NodeId> MetaReplicas { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Members that are being emptied, ascending.</summary>
    public ImmutableArray<NodeId> Draining { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Shards that go with the node that leads them as soon as they own nothing, ascending.</summary>
    public ImmutableArray<ShardId> Retiring { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Level of the commands that the meta group may write: what every member reads. 1 where the node does not say it.</summary>
    public int CommandLevel { get; init => field = Math.Max(1, value); } = 1;
}

/// <summary>One member as a node's gossip sees it.</summary>
/// <param name="State">"alive", "suspect", "dead" or "left".</param>
/// <param name="RoundTripMicros">Median measured round-trip time from the asked node; 0 while unknown.</param>
public sealed record GossipView(NodeId Node, string Name, string State, ulong Incarnation, ulong Epoch, ulong MapDigest, NodeUse Use, int RoundTripMicros);

/// <summary>A node's own view: <c>GET /v1/state</c>.</summary>
public sealed record NodeState(NodeId Node, string Name, ulong Boot, long UptimeSeconds, string Version, NodeStatus Status, ImmutableArray<GossipView> Gossip);
