using System.Collections.Immutable;
using System.Text.Json.Serialization;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>The move of one segment: an entry of the journal. Persisted as JSON: add fields, never rename one.</summary>
/// <param name="Slots">The segment's slots when the move was accepted. Their ownership decides how it ended.</param>
/// <param name="Log">The phases so far; never empty.</param>
internal sealed record SlotMove(
    ulong Id, string PlanHash, int Number, SegmentId Segment, SlotSet Slots, ShardId From, ShardId To, ImmutableArray<PhaseEntry> Log)
{
    public const string System = "ShardConsole";

    private const int MostLogEntries = 32;

    [JsonIgnore]
    public MigrationPhase Phase => Log[^1].Phase;

    [JsonIgnore]
    public bool IsQueued => Phase == MigrationPhase.Preparing;

    /// <summary>The move belongs to a job that has not ended.</summary>
    [JsonIgnore]
    public bool IsRunning => !IsQueued && !Phase.IsEnded();

    /// <summary>The latest job for this move; null before the first.</summary>
    public SlotJob? Job { get; init; }

    public int Attempt { get; init; } = 1;

    public bool Paused { get; init; }

    /// <summary>The move that this one reverts, or 0.</summary>
    public ulong Base { get; init; }

    /// <summary>The next attempt waits until then.</summary>
    public long NotBeforeUnixMs { get; init; }

    /// <summary>Measured just before the job; 0 until then.</summary>
    public long Keys { get; init; }

    /// <inheritdoc cref="Keys"/>
    public long Bytes { get; init; }

    /// <summary>The longest stall that a person has accepted; 0 if none has.</summary>
    public double AcceptedStallMs { get; init; }

    /// <summary>Another tool moved the slots back, and that has been reported.</summary>
    public bool Undone { get; init; }

    /// <summary>Not persisted, so a restart begins each wait anew.</summary>
    [JsonIgnore]
    public MoveProgress Progress { get; init; }

    /// <summary>The move in another phase.</summary>
    public SlotMove Enter(MigrationPhase phase, long unixMs, string reason, string by = System) => phase == Phase ? this : this with
    {
        Log = (Log.Length < MostLogEntries ? Log : Log.RemoveAt(1)).Add(new PhaseEntry(phase, unixMs, by, 0, reason)),
        Progress = default,
    };

    /// <summary>The move, ended without success. Plans read the reason from the Aborting entry.</summary>
    public SlotMove Abort(long unixMs, string reason, string by = System) =>
        Enter(MigrationPhase.Aborting, unixMs, reason, by).Enter(MigrationPhase.Aborted, unixMs, reason, by);
}

/// <param name="WaitingFor">Null if the move does not wait.</param>
/// <param name="BlockedSinceUnixMs">Since when a failed check has kept a queued move from starting; 0 if none does.</param>
/// <param name="QuietSinceUnixMs">Since when neither node has listed the job as running; 0 if one does.</param>
/// <param name="Copied">Ratio of the job's keys that are on the target.</param>
/// <param name="CopiedUnixMs">When that ratio last rose; 0 before it has.</param>
/// <param name="IsHeld">The gate keeps the queued move from starting.</param>
internal readonly record struct MoveProgress(
    string? WaitingFor = null, long BlockedSinceUnixMs = 0, long QuietSinceUnixMs = 0, double Copied = 0, long CopiedUnixMs = 0,
    bool IsHeld = false);

/// <summary>One migration command, for one or more moves between the same two shards. It is journaled before it is sent.</summary>
/// <param name="Slots">Those of all its moves. They identify the job in the servers' lists, since Valkey returns no id.</param>
/// <param name="Source">Node id of the source's primary at the start.</param>
/// <param name="Target">Node id of the target's primary at the start.</param>
/// <param name="Replicas">Node ids of the target's replicas at the start.</param>
internal sealed record SlotJob(
    MigrationDialect Dialect, SlotSet Slots, string Source, string Target, ImmutableArray<string> Replicas, long SentUnixMs, long Keys,
    long Bytes)
{
    /// <summary>The source had keys outside database 0. The target cannot count those until it owns the slots.</summary>
    public bool SpansDatabases { get; init; }

    /// <summary>Why the job is being cancelled; null if it is not.</summary>
    public JobStop? Stop { get; init; }

    /// <summary>When the target was first seen to own the slots; 0 before.</summary>
    public long HandedOverUnixMs { get; init; }

    /// <summary>The target's replication offset after the handover; null before.</summary>
    public long? Offset { get; init; }

    /// <summary>At the start; null in jobs of earlier versions, as is <see cref="TargetBefore"/>.</summary>
    public KeyActivity? SourceBefore { get; init; }

    public KeyActivity? TargetBefore { get; init; }

    /// <summary>The bytes that the operator allowed the target to evict, of which the job counts for <see cref="EvictsBytes"/>.</summary>
    public long MayEvict { get; init; }

    public long EvictsBytes { get; init; }

    /// <summary>The keys that the target has evicted since the start, for the job or for its clients' writes.</summary>
    public long Evicted { get; init; }

    /// <summary>Null in jobs of earlier versions.</summary>
    public MoveStall? Expected { get; init; }

    /// <summary>The copy rate that was expected of the source.</summary>
    public double BytesPerSecond { get; init; } = CopyRate.Usual;

    /// <summary>The source's mean round trip before the job. A saturated server keeps probes waiting without any move.</summary>
    public double UsualRoundTripMs { get; init; }

    /// <summary>The source's hold, or its longest silence around the handover; null if neither was measured.</summary>
    public double? StallMs { get; init; }

    /// <summary>Null if the source accepts writes during the job.</summary>
    public WriteHold? Hold { get; init; }

    /// <summary>Null while the job is tracked, and if the control plane stopped meanwhile.</summary>
    public JobReport? Report { get; init; }

    /// <summary>Null before the target has been counted.</summary>
    public KeyVerification? Verification { get; init; }

    /// <summary>Why the job halted all moves; null if it did not.</summary>
    public string? Harm { get; init; }
}

/// <param name="IsFailure">It counts as a failed attempt. A halt, or the cancellation of another move of the job, does not.</param>
internal sealed record JobStop(string Reason, bool IsFailure);
