using System.Text.Json.Serialization;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>What the planner found.</summary>
/// <remarks>Persisted by name, append-only.</remarks>
[JsonConverter(typeof(JsonStringEnumConverter<FindingKind>))]
internal enum FindingKind
{
    /// <summary>A shard or node exceeds its limit, without the plan or with it.</summary>
    [JsonStringEnumMemberName("overload")]
    Overload,

    /// <summary>A node uses 95 % or more of its CPU. The values are its estimated demand.</summary>
    [JsonStringEnumMemberName("saturation")]
    Saturation,

    /// <summary>One segment alone exceeds the sharding threshold, so no move can end the overload.</summary>
    [JsonStringEnumMemberName("hot-segment")]
    HotSegment,

    /// <summary>Nothing exceeds its limit; this subject comes closest.</summary>
    [JsonStringEnumMemberName("busiest")]
    Busiest,

    /// <summary>The busiest node's CPU utilisation; the limit is the average.</summary>
    [JsonStringEnumMemberName("imbalance")]
    Imbalance,

    /// <summary>Co-accesses a second between shards.</summary>
    [JsonStringEnumMemberName("split-groups")]
    SplitGroups,

    /// <summary>
    /// The segments of a shard or node exceeded its limit in the last seven days. The values are the highest of those days.
    /// </summary>
    [JsonStringEnumMemberName("past-overload")]
    PastOverload,

    /// <summary>The load score of a shard or node exceeds its limit, but no overload is likely. The values are load scores.</summary>
    [JsonStringEnumMemberName("risk")]
    Risk,
}

/// <summary>What a finding rests on.</summary>
/// <remarks>Persisted by name, append-only.</remarks>
[JsonConverter(typeof(JsonStringEnumConverter<FindingBasis>))]
internal enum FindingBasis
{
    [JsonStringEnumMemberName("forecast")]
    Forecast,

    [JsonStringEnumMemberName("measured")]
    Measured,

    [JsonStringEnumMemberName("history")]
    History,
}

/// <summary>How often a level was exceeded.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Level">In the unit of its finding.</param>
/// <param name="OfDays">The days of history, at most 7.</param>
internal sealed record Recurrence(double Level, int Days, int OfDays);

/// <summary>What a finding is about.</summary>
/// <remarks>Persisted by name, append-only.</remarks>
[JsonConverter(typeof(JsonStringEnumConverter<SubjectKind>))]
internal enum SubjectKind
{
    [JsonStringEnumMemberName("node")]
    Node,

    [JsonStringEnumMemberName("shard")]
    Shard,

    [JsonStringEnumMemberName("segment")]
    Segment,

    [JsonStringEnumMemberName("cluster")]
    Cluster,
}

/// <summary>The resource that a finding measures.</summary>
/// <remarks>Persisted by name, append-only.</remarks>
[JsonConverter(typeof(JsonStringEnumConverter<FindingResource>))]
internal enum FindingResource
{
    [JsonStringEnumMemberName("cpu")]
    Cpu,

    [JsonStringEnumMemberName("memory")]
    Memory,

    [JsonStringEnumMemberName("disk")]
    Disk,

    [JsonStringEnumMemberName("network")]
    Network,
}

/// <summary>
/// One cause that the planner found, and what the plan makes of it. Values are ratios of capacity for a node, and millicores for a shard
/// or segment.
/// </summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Subject">The name of the node or shard, or the segment's number; empty for the cluster.</param>
/// <param name="At">When the limit is first exceeded, in model time; the time of the peak if it never is.</param>
/// <param name="Limit">The comfort zone or the sharding threshold.</param>
/// <param name="Before">The peak without the plan.</param>
/// <param name="After">The peak with the plan.</param>
internal sealed record PlanFinding(
    FindingKind Kind, SubjectKind SubjectKind, string Subject, FindingResource Resource, DateTimeOffset At, DateTimeOffset PeakAt,
    double Limit, double Before, double After, FindingBasis Basis)
{
    /// <summary>When the node's memory is predicted to be full without the plan; otherwise null.</summary>
    public DateTimeOffset? FullAt { get; init; }

    /// <summary>A node's present CPU utilisation, where the finding rests on it or begins now. The other values are estimates.</summary>
    public double? Measured { get; init; }

    /// <summary>The range of a predicted peak without the plan; null for other findings.</summary>
    public PeakRange? Range { get; init; }

    /// <summary>The likely peak of a risk, without the plan; null for other findings.</summary>
    public double? Likely { get; init; }

    /// <summary>Set for a past overload.</summary>
    public Recurrence? Recurrence { get; init; }

    /// <summary>The values are the load that a saturated node serves, and its demand may be higher.</summary>
    public bool IsLowerBound { get; init; }

    /// <summary>Whether the main finding is an overload of the last days or a risk, so that none is measured or predicted.</summary>
    public static bool IsPrecaution(IReadOnlyList<PlanFinding> findings) =>
        findings is [{ Basis: FindingBasis.History } or { Kind: FindingKind.Risk }, ..];
}
