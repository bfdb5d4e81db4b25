using System.Collections.Immutable;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>A move that runs or waits to run. It counts as done.</summary>
internal sealed record MoveUnderWay(SegmentId Segment, ShardId From, ShardId To)
{
    /// <summary>The new owner serves it already; it stays there for as long as the former one keeps its copy.</summary>
    public bool HasArrived { get; init; }
}

/// <summary>A move that ended: its segment rests for the cool-down and does not go straight back.</summary>
internal sealed record PastMove(SegmentId Segment, ShardId From, ShardId To, DateTimeOffset EndedAt)
{
    /// <summary>It was cancelled or failed, so the segment is still at its source. It rests all the same: what stood against the move may still do.</summary>
    public bool WasCancelled { get; init; }

    /// <summary>Its plan was for an overload that no forecast showed.</summary>
    public bool AnsweredMeasuredLoad { get; init; }
}

/// <summary>A transfer of leadership that is approved and not made yet. It counts as made.</summary>
internal sealed record TransferUnderWay(ShardId Shard, NodeId To);

/// <summary>Why leadership was transferred. That decides how long it rests.</summary>
internal enum TransferCause
{
    /// <summary>A plan for measured load: the shard rests for the cool-down, and is not led by the former node again for the longer one.</summary>
    Measured,

    /// <summary>A plan on a forecast: the same, unless overload is measured (<see cref="PlanningInput.ForMeasuredLoad"/>).</summary>
    Forecast,

    /// <summary>Steering: it was for some minutes, and keeps no other plan from anything, which would have to copy data instead.</summary>
    Steering,
}

/// <summary>A transfer of leadership that was made.</summary>
internal sealed record PastTransfer(ShardId Shard, NodeId From, NodeId To, DateTimeOffset EndedAt, TransferCause Cause = TransferCause.Measured);

/// <summary>A time in which nothing may begin; <paramref name="End"/> is exclusive.</summary>
internal readonly record struct FrozenTime(DateTimeOffset Start, DateTimeOffset End);

/// <summary>A key that most of a segment's requests ask for.</summary>
/// <param name="Share">Of the requests that were sampled, ratio.</param>
internal sealed record HotKeyOf(SegmentId Segment, string Key, double Share);

/// <summary>Two segments that are used together, and how often, times a second.</summary>
internal sealed record SegmentLink(SegmentId One, SegmentId Other, double PerSecond);

/// <summary>What a plan is made from. Times are model time.</summary>
/// <param name="Now">When the plan is made.</param>
/// <param name="Scores">Newest scores; their map is the map planned on.</param>
/// <param name="SegmentBytes">Bytes of keys and values per segment; its length is the segment count.</param>
internal sealed record PlanningInput(DateTimeOffset Now, ScoreBoard Scores, IReadOnlyList<long> SegmentBytes)
{
    /// <summary>Whether a plan answers load that is measured now: there is no forecast, or something exceeds its limit.</summary>
    public bool AnswersMeasuredLoad => Scores.Reactive is not null || Scores.IsOverNow;

    /// <summary>
    /// The plan relieves full nodes by measured load, whatever is predicted. It may move a segment on during its cooldown or its rollback
    /// window, but never back.
    /// </summary>
    public bool IsUrgent { get; init; }

    /// <summary>With them, measured load is weighed by its age. Null for a requested plan, which takes that load to last an hour.</summary>
    public EpisodeLog? Episodes { get; init; }

    /// <summary>The CPU demand of the last days, see <see cref="PastLoad"/>; null if it is unknown.</summary>
    public LoadField? History { get; init; }

    /// <summary>When a person last answered the past with a decision on a plan. Earlier overloads are no reason for another.</summary>
    public DateTimeOffset DismissedAt { get; init; }

    /// <summary>Multiplies the price of moves, while a policy's daily budget is running out.</summary>
    public double Scarcity { get; init; } = 1;

    /// <summary>A predicted overload with less confidence is no reason for a move.</summary>
    public double MinConfidence { get; init; }

    /// <summary>Moves that run or wait in approved plans.</summary>
    public IReadOnlyList<MoveUnderWay> UnderWay { get; init; } = [];

    /// <summary>Moves that ended within the longer cool-down.</summary>
    public IReadOnlyList<PastMove> Past { get; init; } = [];

    /// <summary>Transfers of leadership in approved plans that are not made yet.</summary>
    public IReadOnlyList<TransferUnderWay> TransfersUnderWay { get; init; } = [];

    /// <summary>Transfers of leadership within the longer cool-down.</summary>
    public IReadOnlyList<PastTransfer> PastTransfers { get; init; } = [];

    /// <summary>Shards whose replicas are being changed: their leadership is decided there.</summary>
    public IReadOnlySet<ShardId> ReplicasChanging { get; init; } = new HashSet<ShardId>();

    /// <summary>Leadership stays where it is: what carries the plan out can only move segments.</summary>
    public bool LeadersStay { get; init; }

    /// <summary>The plan is one of leader balancing. No person reads it first, so it takes no node over its limit.</summary>
    public bool BalancesLeaders { get; init; }

    /// <summary>Segments that must stay where they are.</summary>
    public IReadOnlySet<SegmentId> Pinned { get; init; } = new HashSet<SegmentId>();

    /// <summary>The names of the shards and nodes that this plan is for; null for all.</summary>
    public IReadOnlySet<string>? Sources { get; init; }

    /// <summary>The most bytes that a node may receive, where that is less than its memory allows.</summary>
    public IReadOnlyDictionary<NodeId, double> MaxIncomingBytes { get; init; } = new Dictionary<NodeId, double>();

    /// <summary>What moving each segment would cost its source. Empty for our nodes; a segment of unknown size is missing.</summary>
    public IReadOnlyDictionary<SegmentId, MoveStall> Stalls { get; init; } = ImmutableDictionary<SegmentId, MoveStall>.Empty;

    /// <summary>Why the engine's checks would refuse to move a segment to a shard.</summary>
    public IReadOnlyDictionary<(SegmentId Segment, ShardId To), string> RefusedTargets { get; init; } =
        ImmutableDictionary<(SegmentId, ShardId), string>.Empty;

    /// <summary>The plan is for a policy to approve, so it moves nothing whose stall needs a person.</summary>
    public bool IsUnattended { get; init; }

    /// <summary>Why the engine's checks would refuse any move from one shard to another; null if they would not.</summary>
    public Func<ShardId, ShardId, string?>? EngineRefusal { get; init; }

    /// <summary>Nodes that must take nothing on (draining, say).</summary>
    public IReadOnlySet<NodeId> Excluded { get; init; } = new HashSet<NodeId>();

    /// <summary>What operators have forbidden; kept like what is pinned and excluded, and named in the reasons.</summary>
    public IReadOnlyList<PlanConstraint> Constraints { get; init; } = [];

    /// <summary>Times in which nothing may begin, ascending: starts are put before or after them.</summary>
    public IReadOnlyList<FrozenTime> Frozen { get; init; } = [];

    /// <summary>Overload from this time on is left to a scale-out.</summary>
    public DateTimeOffset Until { get; init; } = DateTimeOffset.MaxValue;

    /// <summary>Overload that is predicted from this time on is left to a later plan.</summary>
    public DateTimeOffset PlannedUntil { get; init; } = DateTimeOffset.MaxValue;

    /// <summary>Only these segments may move; null: all.</summary>
    public IReadOnlySet<SegmentId>? Only { get; init; }

    /// <summary>Measured round-trip times, microseconds; missing pairs count by zone.</summary>
    public IReadOnlyDictionary<(NodeId From, NodeId To), int> RoundTripMicros { get; init; } = new Dictionary<(NodeId From, NodeId To), int>();

    /// <summary>Segments that are used together; each pair once. Among equally good moves the one that cuts least wins.</summary>
    public IReadOnlyList<SegmentLink> Links { get; init; } = [];

    /// <summary>Keys that heat a segment which no shard may carry; named where the segment is.</summary>
    public IReadOnlyList<HotKeyOf> HotKeys { get; init; } = [];

    /// <summary>Moves that run at once in the cluster, at least 1.</summary>
    public int MovesAtOnce { get; init; } = 4;

    /// <summary>Moves that one node leads the source or the target of at once, at least 1.</summary>
    public int MovesPerNode { get; init; } = 1;

    /// <summary>Copy rate of the whole cluster, bytes per real second; null: no limit beside that of the nodes.</summary>
    public double? ClusterBytesPerSecond { get; init; }

    /// <summary>What one node may copy in a real second; null: as fast as the options expect.</summary>
    public double? NodeBytesPerSecond { get; init; }

    /// <summary>Model seconds per real second: copying is real time, forecasts are model time.</summary>
    public double ClockFactor { get; init; } = 1;

    /// <summary>
    /// The same for a plan that answers measured load. Leadership that went somewhere on a forecast does not rest then, or a wrong forecast would use up the quickest answer to what
    /// really comes. After that answer it rests as usual, so it cannot go to and fro.
    /// </summary>
    public PlanningInput ForMeasuredLoad() => this with { PastTransfers = [.. PastTransfers.Where(t => t.Cause != TransferCause.Forecast)] };

    /// <summary>The same for relieving full nodes.</summary>
    public PlanningInput ForFullNodes() => ForMeasuredLoad() with
    {
        IsUrgent = true,
        UnderWay = [.. UnderWay.Where(move => !move.HasArrived || Scores.Map.OwnerOf(move.Segment) != move.To)],
    };

    /// <summary>The same for a person who asks for a plan: measured load lasts, and no earlier decision holds a plan back.</summary>
    public PlanningInput ForRequest() => this with { Episodes = null, DismissedAt = default };

    /// <summary>The same as a plan on this basis saw it.</summary>
    public PlanningInput For(PlanBasis basis)
    {
        var input = basis.IsRequested ? ForRequest() : this;
        if (basis.IsUrgent)
        {
            return input.ForFullNodes();
        }

        return basis.IsMeasured ? input.ForMeasuredLoad() : input;
    }

    /// <summary>Whether the history is long enough to justify a plan for which no overload is due.</summary>
    public bool HasEnoughHistory(PlanningOptions options) =>
        options.RebalanceAfterHours > 0 && History?.Spans.Sum(span => span.TotalHours) >= Math.Min(options.RebalanceAfterHours, 24 * (PastLoad.Days - 1));
}
