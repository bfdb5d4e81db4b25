using System.Text.Json.Serialization;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Life of a plan. Persisted, append-only, never renumber.</summary>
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

/// <summary>One row of a plan's life.</summary>
internal sealed record PlanLogEntry(DateTimeOffset At, PlanState State, string By, string Reason);

/// <summary>A plan in a list. Id is the plan's hash; its first four digits are the short name.</summary>
/// <param name="Seconds">How long its copying takes under the limits in force now, real seconds.</param>
/// <param name="MinutesOverBefore">Predicted shard-minutes over the threshold within the planning horizon without the plan.</param>
/// <param name="BalanceBefore">Highest use of a node ÷ highest mean use of all nodes, without the plan.</param>
/// <param name="Confidence">0..1.</param>
/// <param name="StartAt">When it starts (scheduled) or should start (suggested); model time.</param>
/// <param name="UsefulUntil">When the predicted crossing comes; null where there is none.</param>
/// <param name="MovesDone">Moves, transfers of leadership and replacements of replicas that ended as planned.</param>
/// <param name="PolicyVerdict">Why a policy does or does not approve it, for people.</param>
internal sealed record PlanSummary(
    string Id, PlanState State, DateTimeOffset MadeAt, string Reason, int Moves, long Bytes, double Seconds,
    double BalanceBefore, double BalanceAfter, double MinutesOverBefore, double MinutesOverAfter, double Confidence,
    DateTimeOffset? StartAt, DateTimeOffset? UsefulUntil, string PolicyVerdict, int MovesDone, int MovesFailed, string? Drift)
{
    /// <summary>Until when it was planned: what it promises is of that time. Null: of the whole horizon.</summary>
    public DateTimeOffset? PlannedUntil { get; init; }

    /// <summary>Its transfers of leadership; they copy nothing and are carried out before the moves.</summary>
    public int Transfers { get; init; }

    /// <summary>Its replacements of replicas.</summary>
    public int Replacements { get; init; }

    /// <summary>Who approved, scheduled or rejected it: a person or a policy; null before.</summary>
    public string? DecidedBy { get; init; }

    /// <summary>Why its rollout waits ("node n2 is lost"); null while it does not.</summary>
    public string? Held { get; init; }

    /// <summary>The person who made it or asked for its approval; with <see cref="FourEyes"/> another one has to approve.</summary>
    public string? RequestedBy { get; init; }

    /// <summary>Why it needs two people; null where one is enough.</summary>
    public string? FourEyes { get; init; }

    /// <summary>The plan that this one was made from by an edit or a refresh, or that it takes back.</summary>
    public string? MadeFrom { get; init; }

    /// <summary>"load"; "reactive", made from what is measured; "rebalance", low priority, for lasting imbalance or split co-access groups; "none", nothing to do; "steering": transfers of leadership for the next five minutes; or "membership": for what a member brings or takes away, or to take a plan back. The last two promise nothing about the hours ahead.</summary>
    public string Kind { get; init; } = "load";

    /// <summary>"Too small: …" or "Too large: …", with figures, where the whole cluster was so for its forecast when this was made; null where the size fits.</summary>
    public string? Sizing { get; init; }

    /// <summary>Predicted CPU peak of the busiest node with the plan, ratio of its capacity; null where unknown.</summary>
    public double? PeakAfter { get; init; }

    /// <summary>What was measured within a day after it had ended, until the next plan did; null before. To be held against BalanceAfter, PeakAfter and MinutesOverAfter.</summary>
    public PlanAftermath? Came { get; init; }

    /// <summary>Its moves that were committed and then rolled back. They count neither as done nor as failed.</summary>
    public int MovesRolledBack { get; init; }

    /// <summary>The overload that it was made for was due before the plan started, or is due and the plan has not started.</summary>
    public bool Overdue { get; init; }

    /// <summary>When MinutesOverBefore and MinutesOverAfter of an overdue plan were last recomputed; null if they are the original ones.</summary>
    public DateTimeOffset? ReassessedAt { get; init; }

    /// <summary>Hash of the plan that this one reverts; otherwise null.</summary>
    public string? Reverts { get; init; }

    /// <summary>As <see cref="Kind"/>, but tells "revert" and "co-locate" from other plans of kind "membership".</summary>
    public string Purpose { get => field ?? Kind; init; }

    /// <summary>The worst shards and nodes over their limits, without the plan or with it. The first is the plan's main reason.</summary>
    public IReadOnlyList<PlanHotSpot> HotSpots { get; init; } = [];

    /// <summary>Imbalance and time over the limits were predicted for it.</summary>
    internal bool HasPrediction => IsForLoad || (Reverts is not null && (HotSpots.Count > 0 || double.IsFinite(BalanceBefore)));

    /// <summary>Moves, leader transfers and replica replacements.</summary>
    internal int ActionCount => Moves + Transfers + Replacements;

    /// <summary>It promises to bring down what is predicted.</summary>
    internal bool IsForLoad => Kind is not (PlanKinds.Membership or SteeringPlanner.Kind);

    /// <summary>What it is for is still to come, and can be held against what would be without it.</summary>
    internal bool IsAhead => IsForLoad && State is (PlanState.Proposed or PlanState.Approved or PlanState.Scheduled);

    /// <summary>It has ended, and what it has moved may be taken back.</summary>
    internal bool MayBeUndone => State is PlanState.Done or PlanState.Failed or PlanState.Halted && MovesDone > 0;
}

/// <summary>Predicted CPU peak of a node without and with the plan, ratio of capacity.</summary>
internal sealed record NodeEffect(NodeId Node, string Name, double Before, double After);

/// <summary>A move of a plan with its migration, where that has begun.</summary>
internal sealed record PlanMove(Move Move, NodeId FromNode, NodeId ToNode, ulong MigrationId, MigrationPhase? Phase, string? Outcome)
{
    /// <summary>The segment's slots when the plan was made: "16-31 40".</summary>
    public string Slots { get; init; } = "";

    /// <summary>When it began, or is to begin by itself; null: with the plan.</summary>
    public DateTimeOffset? BeginsAt { get; init; }

    /// <summary>The migrations that were begun for it and that the cluster still knows, the first one first. More than one where a cut-over took too long and the cluster tried again.</summary>
    public IReadOnlyList<PlanAttempt> Attempts { get; init; } = [];
}

/// <summary>One attempt at a move. Why: why it was taken back; null where it was not.</summary>
internal sealed record PlanAttempt(ulong Migration, MigrationPhase Phase, string? Why);

/// <summary>A transfer of leadership of a plan with the names of its nodes. Outcome: how it ended; null before.</summary>
internal sealed record PlanTransfer(LeaderTransfer Transfer, string FromName, string ToName, bool Begun, string? Outcome)
{
    /// <summary>When it began or is to begin, model time; null: with the plan.</summary>
    public DateTimeOffset? BeginsAt { get; init; }
}

/// <summary>A transfer of leadership that was looked at and not taken, with the names of its nodes.</summary>
internal sealed record RefusedTransfer(ShardId Shard, string FromName, string ToName, string Reason);

/// <summary>A replacement of a replica with the names of its nodes. Outcome: how it ended; null before.</summary>
internal sealed record PlanReplacement(ReplicaReplacement Replacement, string FromName, string ToName, bool Begun, string? Outcome);

/// <summary>A replacement that was looked at and not taken, with the names of its nodes. ToName: null where it is about the shard itself.</summary>
internal sealed record RefusedReplacement(ShardId Shard, string FromName, string? ToName, string Reason);

/// <summary>A whole plan.</summary>
/// <param name="Etag">Changes with the state; approve and reject quote it (If-Match).</param>
internal sealed record PlanDetail(
    PlanSummary Summary, Plan Plan, string Etag, IReadOnlyList<PlanMove> Moves, IReadOnlyList<NodeEffect> Nodes, IReadOnlyList<Refusal> Refused, IReadOnlyList<PlanLogEntry> Log)
{
    /// <summary>Its transfers of leadership; they are carried out before the moves.</summary>
    public IReadOnlyList<PlanTransfer> Transfers { get; init; } = [];

    /// <summary>Its replacements of replicas.</summary>
    public IReadOnlyList<PlanReplacement> Replacements { get; init; } = [];

    /// <summary>Replacements that were looked at and not taken.</summary>
    public IReadOnlyList<RefusedReplacement> RefusedReplacements { get; init; } = [];

    /// <summary>Transfers of leadership that were looked at and not taken.</summary>
    public IReadOnlyList<RefusedTransfer> RefusedTransfers { get; init; } = [];
}

/// <summary>A migration as the console shows it.</summary>
/// <param name="EtaSeconds">Real seconds until the copy is complete, as its source foresees it; NaN while unknown.</param>
/// <param name="EtaSpreadSeconds">By how much past predictions of this kind were off, for this one; NaN before the first.</param>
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
        || new[] { Status.Segment.ToString(), Status.From.ToString(), Status.To.ToString(), nameOf(FromNode), nameOf(ToNode) }.Any(n => n.Contains(find.Trim(), StringComparison.OrdinalIgnoreCase));
}

/// <summary>What all moves copied, and how clients were served, at a moment of the last minutes.</summary>
/// <param name="At">Model time.</param>
/// <param name="ClientP99Ms">99th percentile of service time over the minute before; NaN while nothing was served.</param>
internal sealed record MoveRate(DateTimeOffset At, double CopyBytesPerSecond, double ClientP99Ms);

/// <summary>A named rule that approves plans by itself. Off by default; the first one that approves counts.</summary>
/// <param name="Kinds">Kinds of plan that it may approve ("load", "reactive", "membership", "rebalance"); null or empty: all but "rebalance".</param>
/// <param name="Window">Name of the maintenance window in which alone its plans may move anything: each move's own start has to lie in it; empty: always.</param>
/// <param name="Actions">Kinds of action that its plans may be made of ("transfer", "move", "swap", "clump", "replica"); null or empty: all.</param>
internal sealed record AutoApplyPolicy(
    string Name, bool Enabled, int MaxMoves, long MaxBytes, double MinConfidence, double MinGainMinutes, IReadOnlyList<string>? Kinds = null, string Window = "",
    IReadOnlyList<string>? Actions = null);

/// <summary>State of an import of a historical query log. State: "waiting", "running", "done", "failed", "cancelled".</summary>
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

    /// <summary>How far it is, 0..1: one half is reading the file, the other writing its history.</summary>
    public double Progress => State is "done" or "taken back" ? 1 : ((BytesTotal > 0 ? Math.Min(1, BytesRead / (double)BytesTotal) : 0) + Written) / 2;

    /// <summary>Made by the program itself: no file was read for it, so it has neither bytes nor rows. (A file without bytes is refused.)</summary>
    public bool IsGenerated => BytesTotal == 0 && State is ("done" or "taken back");
}

/// <summary>The outcome of something asked for. Code is one word for programs ("stale", "not-found", "conflict", "invalid", "halted", "unavailable", or a MetaAnswer's); null when it was done.</summary>
internal sealed record Outcome(string? Code, string Detail, string? Id = null)
{
    /// <summary>Path of the operation that does it, where that takes long; null where it is done.</summary>
    public string? Operation { get; init; }

    /// <summary>Whether it was done.</summary>
    public bool Done => Code is null;
}
