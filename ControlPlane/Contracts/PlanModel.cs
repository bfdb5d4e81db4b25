using System.Text.Json.Serialization;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Balancing;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The state of a plan.</summary>
/// <remarks>Persisted, append-only, never renumber.</remarks>
internal enum PlanState : byte
{
    Proposed = 1,
    Approved = 2,
    Scheduled = 3,
    Running = 4,
    Done = 5,
    Rejected = 6,
    Stale = 7,
    Expired = 8,
    Halted = 9,
    Failed = 10,

    /// <summary>Shown as "Nothing to do": the planner looked and refused every move.</summary>
    NothingToDo = 11,
}

/// <summary>An entry in a plan's history.</summary>
internal sealed record PlanLogEntry(DateTimeOffset At, PlanState State, string By, string Reason);

/// <summary>A plan's summary. Its id is the plan's hash, whose first four digits are its short name.</summary>
/// <param name="Seconds">Estimated copy time under the current limits, in real seconds.</param>
/// <param name="MinutesOverBefore">Predicted minutes in which any shard or node exceeds its limit without the plan, until PlannedUntil.</param>
/// <param name="BalanceBefore">Imbalance without the plan: the peak utilisation of any node ÷ the peak of the average.</param>
/// <param name="Confidence">0..1.</param>
/// <param name="StartAt">When it starts (scheduled) or should start (suggested); model time.</param>
/// <param name="UsefulUntil">When the overload is predicted to start; null without one.</param>
/// <param name="MovesDone">Moves, leader transfers and replica replacements that completed.</param>
/// <param name="PolicyVerdict">Why a policy does or does not approve it, for people.</param>
internal sealed record PlanSummary(
    string Id, PlanState State, DateTimeOffset MadeAt, string Reason, int Moves, long Bytes, double Seconds,
    double BalanceBefore, double BalanceAfter, double MinutesOverBefore, double MinutesOverAfter, double Confidence,
    DateTimeOffset? StartAt, DateTimeOffset? UsefulUntil, string PolicyVerdict, int MovesDone, int MovesFailed, string? Drift)
{
    /// <summary>The end of the period that the plan's figures cover; null: the whole horizon.</summary>
    public DateTimeOffset? PlannedUntil { get; init; }

    /// <summary>What the planner found, the main one first, one for each cause. The reason is written from them.</summary>
    public IReadOnlyList<PlanFinding> Findings { get; init; } = [];

    /// <summary>The longest time for which a Valkey or Redis source is expected to stall, in ms; null if unknown.</summary>
    public double? ExpectedStallMs { get; init; }

    /// <summary>The stall or failover with which one of its moves paused rebalancing; otherwise null.</summary>
    public string? Harm { get; init; }

    /// <summary>The redirects or errors that began with its moves and did not fade; otherwise null.</summary>
    public ClientTrouble? ClientTrouble { get; init; }

    /// <summary>It is proposed, and needs no person: a policy will approve its moves when they are due.</summary>
    public bool LeftToPolicy { get; init; }

    /// <summary>What to know before approving it, such as an unknown memory limit, or an overload that a manual move causes.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The first sentence of the reason, or all of it.</summary>
    public string Headline { get => field ?? Reason; init; }

    /// <summary>The plan that replaced this one while it was proposed; otherwise null.</summary>
    public string? ReplacedBy { get; init; }

    /// <summary>The reason after its headline.</summary>
    internal string AfterHeadline => Reason[Math.Min(Headline.Length, Reason.Length)..].TrimStart();

    /// <summary>Number of leader transfers. They copy no data and run before the moves.</summary>
    public int Transfers { get; init; }

    /// <summary>Number of replica replacements.</summary>
    public int Replacements { get; init; }

    /// <summary>Set in a plan of kind "resize".</summary>
    public PlanResize? Resize { get; init; }

    /// <summary>The resize whose primaries this plan fills or drains; otherwise null.</summary>
    public string? PartOf { get; init; }

    /// <summary>The user or policy that approved, scheduled or rejected it; otherwise null.</summary>
    public string? DecidedBy { get; init; }

    /// <summary>Why its execution is on hold; otherwise null.</summary>
    public string? Held { get; init; }

    /// <summary>What it is waiting for; null while it makes progress, and once it has ended.</summary>
    public PlanWait? Wait { get; init; }

    /// <summary>Its actions that an operator cancelled. They count neither as done nor as failed.</summary>
    public int MovesCancelled { get; init; }

    /// <summary>The user who created it or requested its approval. Under two-person approval, another user must approve it.</summary>
    public string? RequestedBy { get; init; }

    /// <summary>Why it needs two-person approval; otherwise null.</summary>
    public string? FourEyes { get; init; }

    /// <summary>The plan that this one edits, recomputes or reverts.</summary>
    public string? MadeFrom { get; init; }

    /// <summary>"load"; "reactive", made from what is measured; "rebalance", low priority, for lasting imbalance or split co-access groups; "none", nothing to do; "manual", an operator's own move; "balance", evens out CPU and memory; "resize", adds or removes servers; "steering": transfers of leadership for the next five minutes; or "membership": for what a member brings or takes away, or to take a plan back. The last two promise nothing about the hours ahead.</summary>
    public string Kind { get; init; } = "load";

    /// <summary>"Too small: …" if an overload remained at planning time because of the cluster's size; otherwise null.</summary>
    public string? Sizing { get; init; }

    /// <summary>Predicted CPU peak of the busiest node with the plan, ratio of its capacity; null where unknown.</summary>
    public double? PeakAfter { get; init; }

    /// <summary>The measured results, to compare with balanceAfter, peakAfter and minutesOverAfter; null until the plan has ended.</summary>
    public PlanAftermath? Came { get; init; }

    /// <summary>Each node's promised and measured CPU; null until the plan starts, and if it promises no CPU load.</summary>
    public PlanPromise? Promise { get; init; }

    /// <summary>Its moves that were committed and then rolled back. They count neither as done nor as failed.</summary>
    public int MovesRolledBack { get; init; }

    /// <summary>The overload that it was made for was due before the plan started, or is due and the plan has not started.</summary>
    public bool Overdue { get; init; }

    /// <summary>When its next action will start, with freezes and windows allowed for; null if that is unknown, or once all have started. A proposed plan is taken to be approved for its suggested start.</summary>
    public DateTimeOffset? ExpectedStart { get => field ?? Eta?.Start; init; }

    /// <summary>When it will have run; null if that is unknown, for a resize, and once it has ended. Its figures count its effect only from then on.</summary>
    public DateTimeOffset? ExpectedEnd { get => field ?? Eta?.End; init; }

    /// <summary>The start of an overload that it would relieve, but that comes before it will have run; otherwise null.</summary>
    public DateTimeOffset? LateFor { get => field ?? Eta?.LateFor; init; }

    /// <summary>Null once it has ended.</summary>
    internal PlanEta? Eta { get; init; }

    /// <summary>When its peaks, imbalance and minutes over the limits were last recomputed; null if they are the original ones. Until a plan starts, they follow the forecast.</summary>
    public DateTimeOffset? ReassessedAt { get; init; }

    /// <summary>When its reason was last rewritten for newer load, while its moves stayed; null if it never was.</summary>
    public DateTimeOffset? RestatedAt { get; init; }

    /// <summary>The time of its reason.</summary>
    internal DateTimeOffset StatedAt => RestatedAt ?? MadeAt;

    /// <summary>Hash of the plan that this one reverts; otherwise null.</summary>
    public string? Reverts { get; init; }

    /// <summary>The moves of a revert whose target still retains its copy. If they start in the rollback window, they copy nothing.</summary>
    public int RetainedCopies { get; init; }

    /// <summary>As <see cref="Kind"/>, but tells "revert" and "co-locate" from other plans of kind "membership".</summary>
    public string Purpose { get => field ?? Kind; init; }

    /// <summary>The worst shards and nodes over their limits, without the plan or with it. The first is the plan's main reason.</summary>
    public IReadOnlyList<PlanHotSpot> HotSpots { get; init; } = [];

    /// <summary>Imbalance and time over the limits were predicted for it.</summary>
    internal bool HasPrediction => IsForLoad || Kind is PlanKinds.Manual or PlanKinds.Balance
        || (Reverts is not null && (HotSpots.Count > 0 || double.IsFinite(BalanceBefore)));

    /// <summary>Moves, leader transfers and replica replacements.</summary>
    internal int ActionCount => Moves + Transfers + Replacements;

    /// <summary>Its figures are upper bounds, not the likely load.</summary>
    internal bool IsForRisk => Findings is [{ Kind: FindingKind.Risk }, ..];

    /// <summary>It promises to bring down what is predicted.</summary>
    internal bool IsForLoad =>
        Kind is not (PlanKinds.Membership or PlanKinds.Manual or PlanKinds.Balance or PlanKinds.Resize or SteeringPlanner.Kind);

    /// <summary>What it is for is still to come, and can be held against what would be without it.</summary>
    internal bool IsAhead => IsForLoad && State is (PlanState.Proposed or PlanState.Approved or PlanState.Scheduled);

    /// <summary>It has ended, and what it has moved may be taken back.</summary>
    internal bool MayBeUndone => State is PlanState.Done or PlanState.Failed or PlanState.Halted && MovesDone > 0;
}

/// <summary>Predicted CPU peak of a node without and with the plan, ratio of capacity.</summary>
internal sealed record NodeEffect(NodeId Node, string Name, double Before, double After)
{
    /// <summary>Its predicted memory peak without the plan, ratio of its limit; null unless some node is running short of memory.</summary>
    public double? MemoryBefore { get; init; }

    /// <summary>The same with the plan.</summary>
    public double? MemoryAfter { get; init; }
}

/// <summary>A plan's move, with its migration once that has started.</summary>
internal sealed record PlanMove(Move Move, NodeId FromNode, NodeId ToNode, ulong MigrationId, MigrationPhase? Phase, string? Outcome)
{
    /// <summary>The segment's slots when the plan was made: "16-31 40".</summary>
    public string Slots { get; init; } = "";

    /// <summary>Its actual or scheduled start; null: with the plan.</summary>
    public DateTimeOffset? BeginsAt { get; init; }

    /// <summary>Its migrations that the cluster still lists, oldest first. There are several if a cut-over timed out and was retried.</summary>
    public IReadOnlyList<PlanAttempt> Attempts { get; init; } = [];
}

/// <summary>One attempt at a move. Why: the reason if it was aborted, otherwise null.</summary>
internal sealed record PlanAttempt(ulong Migration, MigrationPhase Phase, string? Why);

/// <summary>A plan's leader transfer, with node names. Outcome is null until it has ended.</summary>
internal sealed record PlanTransfer(LeaderTransfer Transfer, string FromName, string ToName, bool Begun, string? Outcome)
{
    /// <summary>Its actual or scheduled start, in model time; null: with the plan.</summary>
    public DateTimeOffset? BeginsAt { get; init; }
}

/// <summary>A leader transfer that the planner considered and rejected, with node names.</summary>
internal sealed record RefusedTransfer(ShardId Shard, string FromName, string ToName, string Reason);

/// <summary>A plan's replica replacement, with node names. Outcome is null until it has ended.</summary>
internal sealed record PlanReplacement(ReplicaReplacement Replacement, string FromName, string ToName, bool Begun, string? Outcome);

/// <summary>A replica replacement that the planner considered and rejected. ToName is null if the reason concerns the shard itself.</summary>
internal sealed record RefusedReplacement(ShardId Shard, string FromName, string? ToName, string Reason);

/// <summary>A plan in detail.</summary>
/// <param name="Etag">Changes with the plan's state. Send it in If-Match to approve or reject.</param>
internal sealed record PlanDetail(
    PlanSummary Summary, Plan Plan, string Etag, IReadOnlyList<PlanMove> Moves, IReadOnlyList<NodeEffect> Nodes, IReadOnlyList<Refusal> Refused, IReadOnlyList<PlanLogEntry> Log)
{
    /// <summary>Set while the plan would lower the redundancy of slots. It then needs an override before it can be approved.</summary>
    public FewerCopies? FewerCopies { get; init; }

    /// <summary>What the clients of its nodes saw before, during and after it; empty until it runs.</summary>
    public IReadOnlyList<ClientEffect> Clients { get; init; } = [];

    /// <summary>On a Valkey or Redis Cluster, the address of each shard's primary by the shard's name; otherwise null.</summary>
    public IReadOnlyDictionary<string, string>? Primaries { get; init; }

    /// <summary>Set in a plan of kind "balance".</summary>
    public Balance? Balance { get; init; }

    /// <summary>The full caches among its targets.</summary>
    public IReadOnlyList<PlanEviction> Evictions { get; init; } = [];

    /// <summary>Its leader transfers, which run before the moves.</summary>
    public IReadOnlyList<PlanTransfer> Transfers { get; init; } = [];

    /// <summary>Its replica replacements.</summary>
    public IReadOnlyList<PlanReplacement> Replacements { get; init; } = [];

    /// <summary>Replica replacements that the planner considered and rejected.</summary>
    public IReadOnlyList<RefusedReplacement> RefusedReplacements { get; init; } = [];

    /// <summary>Leader transfers that the planner considered and rejected.</summary>
    public IReadOnlyList<RefusedTransfer> RefusedTransfers { get; init; } = [];
}

/// <summary>A migration.</summary>
/// <param name="EtaSeconds">The source's estimate of the remaining copy time, in real seconds; NaN if unknown.</param>
/// <param name="EtaSpreadSeconds">The expected error of that estimate, from past migrations; NaN before the first.</param>
internal sealed record MigrationRow(
    MigrationStatus Status, string PlanId, NodeId FromNode, NodeId ToNode, double EtaSeconds, double EtaSpreadSeconds, string WhatIsNext, DateTimeOffset StartedAt, DateTimeOffset? EndedAt)
{
    /// <summary>Whether it is "running", "finished", "cancelled", "rolled-back", or "failed" (either of the last two). Anything else matches all.</summary>
    public bool IsIn(string? state) => state switch
    {
        "running" => !Status.Phase.IsEnded(),
        "finished" => Status.Phase == MigrationPhase.Done,
        "cancelled" => Status.Phase == MigrationPhase.Aborted,
        "rolled-back" => Status.Phase == MigrationPhase.RolledBack,
        "failed" => IsIn("cancelled") || IsIn("rolled-back"),
        _ => true,
    };

    /// <summary>Set while the meta leader is unreachable: phase and copied bytes come from gossip that is this many real seconds old.</summary>
    public double? GossipAgeSeconds { get; init; }

    /// <summary>Whether it is of a segment, a shard or a node whose name holds a text; true where there is no text.</summary>
    public bool IsOf(string? find, Func<NodeId, string> nameOf) => string.IsNullOrWhiteSpace(find)
        || new[] { Status.Segment.ToString(), Status.Slots ?? "", Status.From.ToString(), Status.To.ToString(), nameOf(FromNode), nameOf(ToNode) }.Any(n => n.Contains(find.Trim(), StringComparison.OrdinalIgnoreCase));
}

/// <summary>A sample of the total copy rate and the client latency.</summary>
/// <param name="At">Model time.</param>
/// <param name="ClientP99Ms">p99 service time over the preceding minute; NaN without traffic.</param>
internal sealed record MoveRate(DateTimeOffset At, double CopyBytesPerSecond, double ClientP99Ms);

/// <summary>An auto-approval policy. Off by default. The first matching policy approves a plan.</summary>
/// <param name="Kinds">Kinds of plan that it may approve ("load", "reactive", "membership", "rebalance", "resize"); null or empty: all but "rebalance".</param>
/// <param name="Window">The maintenance window in which every move of the plan must start; empty: any time.</param>
/// <param name="Actions">Allowed actions ("transfer", "move", "swap", "clump", "replica", "resize"); null or empty: all.</param>
internal sealed record AutoApplyPolicy(
    string Name, bool Enabled, int MaxMoves, long MaxBytes, double MinConfidence, double MinGainMinutes, IReadOnlyList<string>? Kinds = null, string Window = "",
    IReadOnlyList<string>? Actions = null)
{
    /// <summary>The most bytes that it approves within 24 hours; absent: no limit.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? MaxBytesPerDay { get; init; }
}

/// <summary>A query log import. State: "waiting", "running", "done", "failed", "cancelled".</summary>
internal sealed record ImportRow(
    long Id, string FileName, string State, long BytesRead, long BytesTotal, long Rows, long Rejected, IReadOnlyList<string> FirstRejected,
    DateTimeOffset? From, DateTimeOffset? To, string? Error, DateTimeOffset CreatedAt)
{
    /// <summary>Share of its history that is written while it runs, 0..1: begins when the whole file is read.</summary>
    [JsonIgnore]
    public double Written { get; init; }

    /// <summary>What was understood of the file: format, columns, time span, zone, keys, reads and writes. Null until it ends.</summary>
    public string? Summary { get; init; }

    /// <summary>What was assumed about the file.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Whether it came from Prometheus. It then has no file, and its split among the slots is estimated.</summary>
    public bool IsEstimated { get; init; }

    /// <summary>Progress, 0..1. The first half is reading the file, the second writing the history.</summary>
    public double Progress => State is "done" or "taken back" ? 1 : ((BytesTotal > 0 ? Math.Min(1, BytesRead / (double)BytesTotal) : 0) + Written) / 2;

    /// <summary>Whether the history was generated, in which case it has no file, bytes or rows.</summary>
    public bool IsGenerated => BytesTotal == 0 && !IsEstimated && State is ("done" or "taken back");
}

/// <summary>The result of a request. Code is null on success, otherwise an error code such as "stale", "not-found", "conflict", "invalid", "halted" or "unavailable".</summary>
internal sealed record Outcome(string? Code, string Detail, string? Id = null)
{
    /// <summary>Path of the operation, if the work continues asynchronously; otherwise null.</summary>
    public string? Operation { get; init; }

    /// <summary>Whether the request succeeded.</summary>
    public bool Done => Code is null;
}
