using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>What the global bar shows. Times are model time.</summary>
/// <param name="ClusterId">Identity; empty before the cluster was founded.</param>
/// <param name="Name">Name for people.</param>
/// <param name="Reachable">Nodes respond and every shard serves: the status is not "down".</param>
/// <param name="MetaLeader">Name of the node that leads the meta group; empty without one.</param>
/// <param name="ForecastAt">When the newest forecast was made; null before the first.</param>
/// <param name="PlanningReactive">Why planning is reactive ("the forecast is worse than repeating yesterday", "the forecast is 25 minutes old, limit 15"); null when it is predictive.</param>
/// <param name="CopyBytesPerSecond">Copy rate of all running migrations.</param>
/// <param name="Now">Model time.</param>
/// <param name="ClockFactor">Model seconds per real second.</param>
/// <param name="Demo">Load is generated.</param>
internal sealed record ClusterSummary(
    string ClusterId, string Name, bool Reachable, string MetaLeader, ulong Epoch, bool Halted, string HaltedBy,
    DateTimeOffset? ForecastAt, string? PlanningReactive, int MovesRunning, int MovesWaiting, MigrationLimits Limits, double CopyBytesPerSecond,
    int PlansWaiting, DateTimeOffset Now, double ClockFactor, bool Demo)
{
    /// <summary>"ok"; "degraded": every key is served, but a node or a replica is missing; "down": some or all keys are not served.</summary>
    public ClusterStatus Status { get; init; }

    /// <summary>Why the status is not "ok", in sentences; otherwise empty.</summary>
    public string StatusReason { get; init; } = "";

    /// <summary>Members that do not respond.</summary>
    public int NodesDown { get; init; }

    /// <summary>Shards whose keys cannot be written: they have no leader, no quorum or no working primary.</summary>
    public int ShardsUnavailable { get; init; }

    /// <summary>Shards that serve with fewer working replicas than they should have.</summary>
    public int ShardsUnderReplicated { get; init; }

    /// <summary>When moves were halted, model time; null while they are not, or where it is not known.</summary>
    public DateTimeOffset? HaltedAt { get; init; }

    /// <summary>The fleet exists on paper only: a game day.</summary>
    public bool Simulated => !Capabilities.ServesClients;

    /// <summary>What the cluster can measure and how it moves data.</summary>
    public FleetCapabilities Capabilities { get; init; } = FleetCapabilities.All;

    /// <summary>Which optional operations it supports.</summary>
    public FleetControls Controls { get; init; } = FleetControls.OwnNodes;

    /// <summary>Why plans are advice that an operator carries out with other tools; null if ShardConsole executes them.</summary>
    public string? AdviceOnly { get; init; }

    /// <summary>Why the load of some segments is estimated; null if all of it is measured.</summary>
    public string? LoadEstimated { get; init; }

    /// <summary>Why hot keys are unknown, apart from samples of a MONITOR window or an import; null if they are tracked.</summary>
    public string? HotKeysUnknown { get; init; }

    /// <summary>Problems of the cluster that need an operator.</summary>
    public IReadOnlyList<FleetAlert> Alerts { get; init; } = [];

    /// <summary>99th percentile of service time over the last minute, ms; NaN while nothing is served.</summary>
    public double ClientP99Ms { get; init; } = double.NaN;
}

/// <summary>One dimension of a node. Use and peaks are ratios of the capacity; NaN where unknown.</summary>
/// <param name="Peak">Highest from now to the end of the planning horizon, at least <paramref name="Now"/>; NaN where nothing is predicted.</param>
internal sealed record DimensionUse(string Name, double Now, double Peak, DateTimeOffset? PeakAt, double PeakAfterPlan, double ComfortZone)
{
    /// <summary>The same per step of the planning horizon, whose starts are <see cref="NodeRow.CpuStarts"/>; empty where nothing is predicted.</summary>
    public IReadOnlyList<double> PerStep { get; init; } = [];
}

/// <summary>A node as the console shows it.</summary>
/// <param name="Use">What it uses now; all 0 while it is not heard of.</param>
/// <param name="Dimensions">cpu, memory, disk, network, in this order.</param>
/// <param name="CpuPeaks">Predicted CPU (the quantile that is judged of the sum of what it leads and follows), mcore, one value per step of the planning horizon; empty without forecast.</param>
internal sealed record NodeRow(
    NodeId Id, string Name, string Zone, NodeHealth State, NodeCapacity Capacity, NodeUse Use, IReadOnlyList<DimensionUse> Dimensions,
    IReadOnlyList<ShardId> Leads, IReadOnlyList<ShardId> Follows, string Version, long ConnectedClients, IReadOnlyList<double> CpuPeaks,
    IReadOnlyDictionary<string, int> RoundTripMicros)
{
    /// <summary>Start of each step of <see cref="CpuPeaks"/>.</summary>
    public IReadOnlyList<DateTimeOffset> CpuStarts { get; init; } = [];

    /// <summary>As <see cref="CpuPeaks"/>, with the plan that waits or runs; empty without one.</summary>
    public IReadOnlyList<double> CpuPeaksAfterPlan { get; init; } = [];

    /// <summary>Where clients reach it, "host:port"; empty while unknown.</summary>
    public string Address { get; init; } = "";

    /// <summary>Slots that it serves as leader or primary.</summary>
    public int SlotCount { get; init; }

    /// <summary>"primary", "replica" or "unknown"; null in a cluster without primaries.</summary>
    public string? Role { get; init; }

    /// <summary>Name of a replica's primary; otherwise null.</summary>
    public string? ReplicaOf { get; init; }

    /// <summary>The server's own node id, as in CLUSTER NODES; null for ShardConsole's own nodes.</summary>
    public string? ServerId { get; init; }

    /// <summary>It is being emptied.</summary>
    public bool Draining { get; init; }

    /// <summary>Which parts of the capacity the node has measured; null if none.</summary>
    public string? CapacityNote { get; init; }

    internal bool IsPrimary => Role == "primary";
}

/// <summary>A shard as the console shows it. Scores in mcore.</summary>
/// <param name="Leader">The node that leads now; the absent node while none does.</param>
/// <param name="Now">Measured load score of the last minute.</param>
/// <param name="Peak">Predicted load score (maximum over the steps), NaN without forecast.</param>
/// <param name="Threshold">The sharding threshold, mcore.</param>
/// <param name="CrossesAt">First step at which the score passes the threshold; null where it never does.</param>
internal sealed record ShardRow(
    ShardId Id, NodeId Leader, NodeId PreferredLeader, IReadOnlyList<NodeId> Replicas, int Segments, long Keys, long DataBytes,
    double OpsPerSecond, double Now, double Peak, DateTimeOffset? PeakAt, double Threshold, DateTimeOffset? CrossesAt)
{
    /// <summary>When the score is below the threshold again after that, or the horizon ends; the peak may come later. Null where it never passes it.</summary>
    public DateTimeOffset? OverUntil { get; init; }

    /// <summary>As the peak, with the newest plan that waits or runs; NaN without one.</summary>
    public double PeakAfterPlan { get; init; } = double.NaN;

    /// <summary>Slots that it owns.</summary>
    public int SlotCount { get; init; }

    /// <summary>"ok", "degraded" (under-replicated) or "down" (unavailable).</summary>
    public ClusterStatus Status { get; init; }
}

/// <summary>Something that waits for a person. Kind: "outage", "alert", "plan", "hot-key", "node", "threshold", "integrity", "import", "event", "key".</summary>
internal sealed record NeedsYou(string Kind, string Title, string Detail, string Link, string Action, DateTimeOffset? Until)
{
    /// <summary>Hash of the plan that may be approved; null for anything else.</summary>
    public string? Plan { get; init; }

    /// <summary>When that plan should start, model time; null: at once.</summary>
    public DateTimeOffset? StartAt { get; init; }

    /// <summary>Until when it was planned: what its detail promises is of that time. Null: of the whole horizon.</summary>
    public DateTimeOffset? PlannedUntil { get; init; }
}

/// <summary>A series with its forecast. Values in the unit named; measured NaN = gap. Forecast arrays have one value per ForecastTimes.</summary>
internal sealed record LoadSeries(
    string Unit, IReadOnlyList<DateTimeOffset> Times, IReadOnlyList<double> Measured,
    IReadOnlyList<DateTimeOffset> ForecastTimes, IReadOnlyList<double> Q10, IReadOnlyList<double> Q50, IReadOnlyList<double> Q90)
{
    /// <summary>The other quantiles; empty where only those above are known.</summary>
    public IReadOnlyList<double> Q05 { get; init; } = [];

    /// <inheritdoc cref="Q05"/>
    public IReadOnlyList<double> Q25 { get; init; } = [];

    /// <inheritdoc cref="Q05"/>
    public IReadOnlyList<double> Q75 { get; init; } = [];

    /// <inheritdoc cref="Q05"/>
    public IReadOnlyList<double> Q95 { get; init; } = [];

    /// <summary>One segment's load with its forecast.</summary>
    /// <param name="forecast">Null: none was made yet, or it knows no such segment.</param>
    public static LoadSeries Of(string unit, int segment, ForecastFrame? forecast, SegmentMatrix past)
    {
        double[] Own(IReadOnlyList<float[]>? rows) => [.. (rows ?? []).Select(r => (double)r[segment])];
        return new LoadSeries(unit, past.Starts, Own(past.Values), forecast?.Starts ?? [], Own(forecast?.Q10), Own(forecast?.Q50), Own(forecast?.Q90))
        {
            Q05 = Own(forecast?.Q05), Q25 = Own(forecast?.Q25), Q75 = Own(forecast?.Q75), Q95 = Own(forecast?.Q95),
        };
    }
}

/// <summary>Shards × time: value / threshold, NaN = no data.</summary>
internal sealed record ShardStrips(IReadOnlyList<DateTimeOffset> Times, int FirstForecastColumn, IReadOnlyList<ShardId> Shards, IReadOnlyList<IReadOnlyList<double>> Rows);

/// <summary>Everything of the Overview page.</summary>
/// <param name="Balance">Highest load of a node ÷ highest mean load of all nodes, within the planning horizon; NaN without forecast.</param>
/// <param name="BalanceAfterPlan">The same after the newest plan that waits or runs; NaN where there is none.</param>
/// <param name="Skill">1 − error ÷ error of repeating yesterday, one hour ahead; NaN while unknown.</param>
internal sealed record Overview(
    double Balance, double BalanceAfterPlan, string PeakNode, double PeakRatio, DateTimeOffset? PeakAt, double OpsPerSecond, double ReadRatio,
    double BytesOutPerSecond, double ClientP99Ms, double Skill, LoadSeries Fleet, ShardStrips Strips, IReadOnlyList<NeedsYou> Needs);

/// <summary>One segment, for its drawer.</summary>
internal sealed record SegmentDetail(
    SegmentId Id, int FirstSlot, int LastSlot, ShardId Shard, NodeId Leader, long Keys, long DataBytes, double ReadsPerSecond, double WritesPerSecond,
    double ScoreNow, double ScorePeak, DateTimeOffset? PeakAt, string Model, double ModelError, LoadSeries Series, IReadOnlyList<HotKeyView> HotKeys, string? PlacementReason)
{
    /// <summary>Its slots, as in CLUSTER NODES: "16-31 40". There may be gaps between the first and the last slot.</summary>
    public string Slots { get; init; } = "";
}

/// <summary>A key seen often in the sampled query log. Share is of the segment's samples, 0..1.</summary>
internal sealed record HotKey(string Key, double Share, long Samples);

/// <summary>Where a search leads. Kind: "key", "slot", "segment", "shard", "node", "plan", "page".</summary>
internal sealed record SearchHit(string Kind, string Title, string Detail, string Link);
