using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>A shard's predicted peak without and with the plan.</summary>
internal sealed record ShardEffect(ShardId Shard, double BeforeMillicores, double AfterMillicores);

/// <summary>A node's predicted CPU peak without and with the plan, as a ratio of its capacity; NaN if it has none.</summary>
internal sealed record NodeRatioEffect(NodeId Node, double Before, double After)
{
    /// <summary>The same for its memory; null unless some node is running short of memory.</summary>
    public (double Before, double After)? Memory { get; init; }

    /// <summary>The capacity in millicores that the ratios refer to; 0 if unknown.</summary>
    public double Capacity { get; init; }
}

/// <summary>A leader transfer that was considered and not taken, and why.</summary>
internal sealed record TransferRefusal(ShardId Shard, NodeId From, NodeId To, string Reason);

/// <summary>Why there is no plan.</summary>
internal enum NoPlan
{
    NoOverload,

    /// <summary>A score exceeds its limit, but the load is not likely to.</summary>
    Unlikely,

    NoMoveHelps,

    /// <summary>The best moves lower no peak by five points, or ease less overload than the minimum benefit.</summary>
    BenefitTooSmall,

    /// <summary>The best plan would not yet have saved its price.</summary>
    Unpaid,
}

/// <summary>Why one move or transfer is made.</summary>
/// <param name="Source">The shard or node that it offloads most urgently.</param>
/// <param name="Share">The share of the source's load that it takes off.</param>
/// <param name="Target">The peak of the shard or node that takes the load.</param>
/// <param name="MakesRoomFor">The number of the action that it makes room for; null if its own source needs it.</param>
/// <param name="Constraint">The constraint that makes it move together with others; otherwise null.</param>
internal sealed record ActionCause(PlanFinding Source, double Share, PlanFinding Target, int? MakesRoomFor, string? Constraint)
{
    /// <summary>Set if distance or disk I/O chose the target.</summary>
    public TargetChoice? Choice { get; init; }
}

/// <summary>What a planner found.</summary>
/// <param name="Plan">Null if there is nothing to do. Its reasons are empty until they are written from the findings.</param>
/// <param name="Reactive">Why it rests on measured load; null if it rests on a forecast.</param>
/// <param name="Figures">Without a plan, before and after are equal.</param>
/// <param name="Shards">In the order of the map.</param>
/// <param name="Nodes">In the order of the members.</param>
internal sealed record PlanningResult(
    Plan? Plan, ForecastGap? Reactive, PlanFigures Figures, IReadOnlyList<ShardEffect> Shards, IReadOnlyList<NodeRatioEffect> Nodes)
{
    /// <summary>The main one first. One cause is one finding, however many limits it exceeds.</summary>
    public IReadOnlyList<PlanFinding> Findings { get; init; } = [];

    /// <summary>One for each action, in the order of their numbers.</summary>
    public IReadOnlyList<ActionCause> Causes { get; init; } = [];

    /// <summary>Set if there is no plan.</summary>
    public NoPlan? NoPlan { get; init; }

    /// <summary>There is no plan yet, because the load of the last one ended soon after its moves.</summary>
    public bool IsBackingOff { get; init; }

    /// <summary>There is no plan, and some primary could take slots only with the operator's consent to evict.</summary>
    public bool HasFullCaches { get; init; }

    /// <summary>Why there is a plan or none; empty until it is written from the findings.</summary>
    public string Reason { get; init; } = "";

    /// <summary>The first sentence of the reason; null if it is not written separately.</summary>
    public string? Headline { get; init; }

    /// <summary>Segments of hot spots that stay, and why.</summary>
    public IReadOnlyList<Refusal> Refusals { get; init; } = [];

    public IReadOnlyList<TransferRefusal> TransferRefusals { get; init; } = [];

    /// <summary>The end of the time that the figures cover; null for the whole horizon.</summary>
    public DateTimeOffset? PlannedUntil { get; init; }

    public PlanBasis Basis { get; init; } = PlanBasis.Forecast;

    /// <summary>The harm that a plan for load saves, less its price, in slow seconds.</summary>
    public double Value { get; init; }

    /// <summary>The number of candidates that the search tried.</summary>
    public int Evaluations { get; init; }

    /// <summary>Set if an overload remains because the cluster is too small. The planner itself leaves it null.</summary>
    public Shortage? Shortage { get; init; }
}

/// <summary>A cluster has too few nodes for any placement.</summary>
/// <param name="Needed">At the peak; primaries if <paramref name="HasPrimaries"/>.</param>
/// <param name="Resource">What it is shortest of; null for CPU.</param>
internal sealed record Shortage(int Needed, int Up, bool HasPrimaries, DateTimeOffset At, NodeResource? Resource);

/// <summary>A plan in numbers, over the time that it is planned for.</summary>
/// <param name="Moves">Leader transfers are not counted.</param>
/// <param name="BalanceBefore">The highest utilisation of any node ÷ the highest average; NaN without load.</param>
/// <param name="MinutesOverBefore">The minutes in which any shard or node exceeds its limit.</param>
/// <param name="GainMinutes">The minutes of overload that the plan ends, or eases by at least five points.</param>
/// <param name="Confidence">0..1.</param>
/// <param name="CrossesAt">When the first limit that the plan relieves is exceeded; null if there is none.</param>
/// <param name="LatestStart">The last start with which the plan is done by then. Null without a plan.</param>
/// <param name="SuggestedStart">The start of its first action. Null without a plan.</param>
internal sealed record PlanFigures(
    int Moves, long Bytes, double BalanceBefore, double BalanceAfter, double MinutesOverBefore, double MinutesOverAfter, double GainMinutes,
    double Confidence, DateTimeOffset? CrossesAt, DateTimeOffset? LatestStart, DateTimeOffset? SuggestedStart);
