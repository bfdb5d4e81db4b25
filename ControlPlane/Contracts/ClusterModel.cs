using System.Text.Json.Serialization;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning.Balancing;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>A summary of the cluster. Times are model time.</summary>
/// <param name="ClusterId">The cluster's id; empty before bootstrap.</param>
/// <param name="Name">Display name.</param>
/// <param name="Reachable">Nodes respond and every shard serves: the status is not "down".</param>
/// <param name="MetaLeader">Name of the node that leads the meta group; empty without one.</param>
/// <param name="ForecastAt">Time of the latest forecast; null before the first.</param>
/// <param name="PlanningReactive">Why planning uses current load instead of the forecast; null if it uses the forecast.</param>
/// <param name="CopyBytesPerSecond">Copy rate of all running migrations.</param>
/// <param name="Now">Model time.</param>
/// <param name="ClockFactor">Model seconds per real second.</param>
/// <param name="Demo">Whether the load is generated.</param>
internal sealed record ClusterSummary(
    string ClusterId, string Name, bool Reachable, string MetaLeader, ulong Epoch, bool Halted, string HaltedBy,
    DateTimeOffset? ForecastAt, string? PlanningReactive, int MovesRunning, int MovesWaiting, MigrationLimits Limits, double CopyBytesPerSecond,
    int PlansWaiting, DateTimeOffset Now, double ClockFactor, bool Demo)
{
    /// <summary>"ok"; "degraded": all keys are served, at a risk or with a critical incident; "down": some keys are not.</summary>
    [JsonRequired]
    public ClusterStatus Status { get; init; }

    /// <summary>Why the status is not "ok", in sentences; otherwise empty.</summary>
    public string StatusReason { get; init; } = "";

    /// <summary>The days of history that the latest forecast rests on; null if unknown. Under one day, it shows no daily pattern.</summary>
    public double? ForecastHistoryDays { get; init; }

    /// <summary>What to tell an operator while the forecast has less than a day of history; otherwise null.</summary>
    internal string? YoungForecast => ForecastHistoryDays is < 1 and var days
        ? $"The forecast rests on {Show.Duration(TimeSpan.FromMinutes(Math.Max(1, Math.Round(days * 1440))))} of history, so it cannot show daily peaks yet." : null;

    /// <summary>Members that do not respond.</summary>
    public int NodesDown { get; init; }

    /// <summary>Shards whose keys cannot be written: they have no leader, no quorum or no working primary.</summary>
    public int ShardsUnavailable { get; init; }

    /// <summary>Shards that serve with fewer working replicas than they should have.</summary>
    public int ShardsUnderReplicated { get; init; }

    /// <summary>When rebalancing was paused, in model time; null if it is not paused or the time is unknown.</summary>
    public DateTimeOffset? HaltedAt { get; init; }

    /// <summary>Whether the cluster is simulated.</summary>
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

    /// <summary>The titles of the open incidents. Warnings about load or clients leave the status ok.</summary>
    public IReadOnlyList<string> OpenIncidents { get; init; } = [];

    /// <summary>p99 service time over the last minute, in ms; NaN without traffic.</summary>
    public double ClientP99Ms { get; init; } = double.NaN;

    /// <summary>How unevenly the servers use their CPU and memory now.</summary>
    public Skew Skew { get; init; } = Skew.Unknown;

    /// <summary>Why the history's split among slots is only estimated; null if it is not.</summary>
    public string? HistoryEstimated { get; init; }

    /// <summary>Set while the cluster is starting: until then (real time), the status down opens no incident.</summary>
    public DateTimeOffset? StartingUntil { get; init; }

    internal bool IsStarting => StartingUntil is not null;

    internal bool HasPeers { get; init; }

    internal ClusterTerms Terms { get; init; } = ClusterTerms.OwnNodes;
}

/// <summary>A node's utilisation of one resource, as ratios of its capacity; NaN if unknown.</summary>
/// <param name="Peak">The likely maximum from now to the end of the planning horizon; NaN without a forecast.</param>
internal sealed record DimensionUse(string Name, double Now, double Peak, DateTimeOffset? PeakAt, double PeakAfterPlan, double ComfortZone)
{
    /// <summary>The peak of each step of the planning horizon, at the times in the node's cpuStarts; empty without a forecast.</summary>
    public IReadOnlyList<double> PerStep { get; init; } = [];

    /// <summary>The range of the CPU's peak. Its high end is the load score that plans allow for. Null without a forecast.</summary>
    public PeakRange? Range { get; init; }

    /// <summary>When the CPU may leave its comfort zone, if that is possible but not likely; otherwise null.</summary>
    public DateTimeOffset? RiskAt { get; init; }

    /// <summary>When memory is predicted to be full at its current growth; null if not within the horizon, and for other resources.</summary>
    public DateTimeOffset? FullAt { get; init; }

    /// <summary>The server evicts keys at its memory limit, so being full is no overload.</summary>
    public bool Evicts { get; init; }
}

/// <summary>A node.</summary>
/// <param name="Use">Current resource usage; all 0 while the node does not report.</param>
/// <param name="Dimensions">cpu, memory, disk, network, in this order.</param>
/// <param name="CpuPeaks">Likely CPU of its leaders and followers, in millicores, per step of the planning horizon; empty without a forecast.</param>
internal sealed record NodeRow(
    NodeId Id, string Name, string Zone, NodeHealth State, NodeCapacity Capacity, NodeUse Use, IReadOnlyList<DimensionUse> Dimensions,
    IReadOnlyList<ShardId> Leads, IReadOnlyList<ShardId> Follows, string Version, long ConnectedClients, IReadOnlyList<double> CpuPeaks,
    IReadOnlyDictionary<string, int> RoundTripMicros)
{
    /// <summary>The start time of each step.</summary>
    public IReadOnlyList<DateTimeOffset> CpuStarts { get; init; } = [];

    /// <summary>Predicted CPU per step with the pending or running plan; empty without one.</summary>
    public IReadOnlyList<double> CpuPeaksAfterPlan { get; init; } = [];

    /// <summary>Client address, "host:port"; empty if unknown.</summary>
    public string Address { get; init; } = "";

    /// <summary>Slots that it serves as leader or primary.</summary>
    public int SlotCount { get; init; }

    /// <summary>"primary", "replica" or "unknown"; null in a cluster without primaries.</summary>
    public string? Role { get; init; }

    /// <summary>Name of a replica's primary; otherwise null.</summary>
    public string? ReplicaOf { get; init; }

    /// <summary>The server's own node id, as in CLUSTER NODES; null for ShardConsole's own nodes.</summary>
    public string? ServerId { get; init; }

    /// <summary>Whether the node is draining.</summary>
    public bool Draining { get; init; }

    /// <summary>Which parts of the capacity the node has measured; null if none.</summary>
    public string? CapacityNote { get; init; }

    /// <summary>Every "host:port" of a Valkey or Redis server.</summary>
    internal IReadOnlyList<string> Aliases { get; init; } = [];

    internal bool IsPrimary => Role == "primary";
}

/// <summary>A shard. Load scores are in millicores.</summary>
/// <param name="Leader">The current leader; empty without one.</param>
/// <param name="Now">Measured load score of the last minute.</param>
/// <param name="Peak">The likely peak; NaN without a forecast.</param>
/// <param name="Threshold">The sharding threshold, in millicores.</param>
/// <param name="CrossesAt">When the load is first predicted to exceed the threshold; null if that is not likely.</param>
internal sealed record ShardRow(
    ShardId Id, NodeId Leader, NodeId PreferredLeader, IReadOnlyList<NodeId> Replicas, int Segments, long Keys, long DataBytes,
    double OpsPerSecond, double Now, double Peak, DateTimeOffset? PeakAt, double Threshold, DateTimeOffset? CrossesAt)
{
    /// <summary>When that overload ends, or the end of the horizon; null without one. The highest peak may come later.</summary>
    public DateTimeOffset? OverUntil { get; init; }

    /// <summary>The range of the peak. Its high end is the load score that plans allow for. Null without a forecast.</summary>
    public PeakRange? Range { get; init; }

    /// <summary>When the load may exceed the threshold, if that is possible but not likely; otherwise null.</summary>
    public DateTimeOffset? RiskAt { get; init; }

    /// <summary>The predicted peak with the latest pending or running plan; NaN without one.</summary>
    public double PeakAfterPlan { get; init; } = double.NaN;

    /// <summary>Slots that it owns.</summary>
    public int SlotCount { get; init; }

    /// <summary>"ok", "degraded" (under-replicated) or "down" (unavailable).</summary>
    public ClusterStatus Status { get; init; }

    internal IReadOnlyList<double> PerStepAfterPlan { get; init; } = [];
}

/// <summary>
/// An item that requires action. Kind: "outage", "data-loss", "alert", "plan", "late-plan", "promise", "hot-key", "node", "threshold",
/// "comfort", "memory", "integrity", "import", "event", "key".
/// </summary>
internal sealed record NeedsYou(string Kind, string Title, string Detail, string Link, string Action, DateTimeOffset? Until)
{
    /// <summary>Id of its incident; null for a plan or a notice.</summary>
    public long? Incident { get; init; }

    /// <summary>The server that it is mainly about; null for the cluster.</summary>
    public string? Server { get; init; }

    /// <summary>Id of the plan to approve; null for other kinds.</summary>
    public string? Plan { get; init; }

    /// <summary>Approving that plan moves nothing.</summary>
    public bool IsAdvice { get; init; }

    /// <summary>That plan's overload had begun, or was over, when the plan was made.</summary>
    internal bool IsUnpredicted { get; init; }

    /// <summary>That plan's suggested start, in model time; null: immediately.</summary>
    public DateTimeOffset? StartAt { get; init; }

    /// <summary>The end of the period that the plan's figures cover; null: the whole horizon.</summary>
    public DateTimeOffset? PlannedUntil { get; init; }
}

/// <summary>A measured series with its forecast, in the given unit. NaN is a gap. Forecast arrays have one value per forecast time.</summary>
internal sealed record LoadSeries(
    string Unit, IReadOnlyList<DateTimeOffset> Times, IReadOnlyList<double> Measured,
    IReadOnlyList<DateTimeOffset> ForecastTimes, IReadOnlyList<double> Q10, IReadOnlyList<double> Q50, IReadOnlyList<double> Q90)
{
    /// <summary>Further quantiles; empty if unavailable.</summary>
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

/// <summary>Load per shard and time step, as a ratio of the threshold; NaN: no data. The past is under the map of its time.</summary>
internal sealed record ShardStrips(
    IReadOnlyList<DateTimeOffset> Times, int FirstForecastColumn, IReadOnlyList<ShardId> Shards, IReadOnlyList<IReadOnlyList<double>> Rows)
{
    /// <summary>For each measured column, whether it shows load for which the shard map was not recorded and is assumed.</summary>
    public IReadOnlyList<bool> MapAssumed { get; init; } = [];

    /// <summary>The name of each shard's leader at the time of the overview, or of its last one.</summary>
    public IReadOnlyList<string> Leaders { get; init; } = [];
}

/// <summary>The data of the Overview page.</summary>
/// <param name="Balance">Forecast imbalance: the peak load of any node ÷ the peak of the average load, within the planning horizon; NaN without a forecast.</param>
/// <param name="BalanceAfterPlan">The imbalance with the latest pending or running plan; NaN without one.</param>
/// <param name="Skill">Forecast skill one hour ahead: 1 − error ÷ error of the previous-day baseline; NaN if unknown.</param>
internal sealed record Overview(
    double Balance, double BalanceAfterPlan, string PeakNode, double PeakRatio, DateTimeOffset? PeakAt, double OpsPerSecond, double ReadRatio,
    double BytesOutPerSecond, double ClientP99Ms, double Skill, LoadSeries Fleet, ShardStrips Strips, IReadOnlyList<NeedsYou> Needs)
{
    /// <summary>What allowing more would have brought; null if ShardConsole moves the cluster's slots.</summary>
    public SimulatedWeek? SimulatedWeek { get; init; }

    /// <summary>For a past time, the servers as recorded, the busiest first. Empty in a gap, and for the present.</summary>
    public IReadOnlyList<PastServer> Servers { get; init; } = [];

    /// <summary>For a past time, the incidents that were going on.</summary>
    public IReadOnlyList<Incident> Incidents { get; init; } = [];
}

/// <summary>A segment in detail.</summary>
internal sealed record SegmentDetail(
    SegmentId Id, int FirstSlot, int LastSlot, ShardId Shard, NodeId Leader, long Keys, long DataBytes, double ReadsPerSecond, double WritesPerSecond,
    double ScoreNow, double ScorePeak, DateTimeOffset? PeakAt, string Model, double ModelError, LoadSeries Series, IReadOnlyList<HotKeyView> HotKeys, string? PlacementReason)
{
    /// <summary>Its slots, as in CLUSTER NODES: "16-31 40". There may be gaps between the first and the last slot.</summary>
    public string Slots { get; init; } = "";

    /// <summary>Its likely peak; null without a forecast.</summary>
    internal SegmentScore? Likely { get; init; }
}

/// <summary>A key seen often in the sampled query log. Share is of the segment's samples, 0..1.</summary>
internal sealed record HotKey(string Key, double Share, long Samples);

/// <summary>A search result. Kind: "key", "tag", "prefix", "slot", "segment", "shard", "node", "plan", "page".</summary>
internal sealed record SearchHit(string Kind, string Title, string Detail, string Link);
