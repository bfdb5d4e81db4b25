using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>Predicted load of every segment, shard and node at one moment. Scores are mcore: the quantile of the sum that is judged, per step; the figure shown is the maximum over the steps.</summary>
/// <param name="MadeAt">Model time.</param>
/// <param name="Map">The map that was scored.</param>
/// <param name="Members">All members.</param>
/// <param name="Outlook">The demand per segment and step that the scores are sums of.</param>
/// <param name="ThresholdMillicores">Sharding threshold in force.</param>
/// <param name="ComfortZone">Comfort zone in force, ratio.</param>
/// <param name="SegmentScores">In the order of the segments. Only plans and pages need them.</param>
/// <param name="Shards">Ascending by id.</param>
/// <param name="Nodes">In the order of <paramref name="Members"/>.</param>
internal sealed record ScoreBoard(
    DateTimeOffset MadeAt, ShardMap Map, IReadOnlyList<MemberLoad> Members, Outlook Outlook, double ThresholdMillicores, double ComfortZone,
    Lazy<SegmentScore[]> SegmentScores, IReadOnlyList<ShardScore> Shards, IReadOnlyList<NodeScore> Nodes)
{
    /// <summary>When the forecast was made that the scores rest on, model time; null where they rest on measured load (<see cref="Reactive"/>).</summary>
    public DateTimeOffset? ForecastAt { get; init; }

    /// <summary>Quantile that is judged, 0.5..0.99; scores of measured load (<see cref="Reactive"/>) have no spread.</summary>
    public double Quantile { get; init; } = 0.9;

    public LoadField Field => Outlook.Field;

    public IReadOnlyList<SegmentScore> Segments => SegmentScores.Value;

    /// <summary>Why the scores rest on a <see cref="ReactiveEstimate"/>; null if they rest on a forecast.</summary>
    public ForecastGap? Reactive => Outlook.Gap;

    /// <summary>The names of the shards and nodes whose latest measurement exceeds their CPU limit.</summary>
    public IReadOnlySet<string> OverNow { get; init; } = new HashSet<string>();

    public bool IsOverNow => OverNow.Count > 0;

    /// <summary>The predicted use of memory, disk I/O and network, for the nodes that have a limit.</summary>
    public IReadOnlyList<ResourceCourse> Resources => Outlook.Resources;

    /// <summary><see cref="DemandEstimator.Foreseen"/>; null if no measurement has raised the outlook.</summary>
    public Lazy<Outlook>? Foreseen { get; init; }

    public MeasuredLoad Measured { get; init; } = new([], []);

    /// <summary>Null if these scores have neither a burst nor an assumed demand to leave out.</summary>
    public Lazy<ScoreBoard>? SustainedView { private get; init; }

    /// <summary>The scores of <see cref="DemandEstimator.Sustained"/>.</summary>
    public ScoreBoard Sustained() => SustainedView?.Value ?? this;

    /// <summary>Null if the outlook has no <see cref="Outlook.Likely"/>.</summary>
    public Lazy<ScoreBoard>? LikelyView { private get; init; }

    /// <summary>What people are shown: the likely load with its range. It crosses a limit only by <see cref="Likelihood"/>.</summary>
    public ScoreBoard Likely() => LikelyView?.Value ?? this;
}

/// <summary>Score of one segment for the node that leads it.</summary>
/// <param name="Now">Measured, mcore; NaN unknown.</param>
/// <param name="Peak">Maximum over the steps, mcore.</param>
/// <param name="Confidence">0..1: 1 − expected relative error at the peak, lowered where intervals did not hold or history is short.</param>
internal sealed record SegmentScore(SegmentId Segment, double Now, double Peak, DateTimeOffset PeakAt, double Confidence);

/// <summary>Score of what a shard leads.</summary>
/// <param name="PerStep">mcore per step of the field.</param>
/// <param name="CrossesAt">Start of the first step above the sharding threshold; null where there is none.</param>
/// <param name="MinutesOver">Minutes of the horizon above the threshold.</param>
internal sealed record ShardScore(
    ShardId Shard, double Now, IReadOnlyList<double> PerStep, double Peak, DateTimeOffset PeakAt, DateTimeOffset? CrossesAt, double MinutesOver,
    double Confidence)
{
    /// <summary>In millicores. Only <see cref="ScoreBoard.Likely"/> has one.</summary>
    public PeakRange? Range { get; init; }

    /// <summary>When the load score exceeds the limit, if no overload is likely. Only <see cref="ScoreBoard.Likely"/> has one.</summary>
    public DateTimeOffset? RiskAt { get; init; }
}

/// <summary>Score of what a node leads and follows, with what its process uses beside that.</summary>
/// <param name="BaseMillicores">What the process uses beside its segments as a rule (<see cref="NodeBase"/>); part of every step.</param>
/// <param name="PerStep">mcore per step of the field.</param>
/// <param name="PeakRatio">Peak ÷ CPU capacity; NaN where the capacity is not limited.</param>
/// <param name="CrossesAt">Start of the first step outside the comfort zone; null where there is none.</param>
/// <param name="MemoryHeadroomBytes">What one plan may add; NaN where unknown or not limited. For disk and network: comfort zone − present use, bytes a second.</param>
internal sealed record NodeScore(
    NodeId Node, double BaseMillicores, double Now, IReadOnlyList<double> PerStep, double Peak, double PeakRatio, DateTimeOffset PeakAt, DateTimeOffset? CrossesAt,
    double MinutesOver, double MemoryHeadroomBytes, double DiskHeadroom, double NetworkHeadroom, double Confidence)
{
    /// <summary>In millicores. Only <see cref="ScoreBoard.Likely"/> has one.</summary>
    public PeakRange? Range { get; init; }

    /// <summary>When the load score exceeds the limit, if no overload is likely. Only <see cref="ScoreBoard.Likely"/> has one.</summary>
    public DateTimeOffset? RiskAt { get; init; }
}
