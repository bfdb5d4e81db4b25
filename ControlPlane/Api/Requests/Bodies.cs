using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Balancing;

namespace ShardConsole.ControlPlane.Api.Requests;

/// <summary>A request to run the planner.</summary>
/// <param name="Segments">The segments that may move. Default: all.</param>
/// <param name="Together">Whether to bring the segments together in one shard, regardless of load. Default: false.</param>
internal sealed record MakePlanBody(IReadOnlyList<int>? Segments, bool? Together = null) : IBody;

/// <summary>A manual move. It takes the union of the four lists, and each slot takes its whole segment along.</summary>
/// <param name="Tags">Hash tags, with or without their braces.</param>
/// <param name="To">A shard (s-07), a node's name, a primary's address or id, or "best". Default: "best".</param>
/// <param name="Pin">Whether to pin the segments once they have moved. Default: false.</param>
/// <param name="Reason">Recorded in the audit log; up to 1000 characters.</param>
internal sealed record MoveBody(
    IReadOnlyList<int>? Segments, IReadOnlyList<int>? Slots, IReadOnlyList<string>? Keys, IReadOnlyList<string>? Tags, string? To,
    bool? Pin, string? Reason) : IBody;

/// <summary>A request to even out the cluster.</summary>
/// <param name="By">The resources to even out. Default: both.</param>
/// <param name="Reason">Recorded in the audit log; up to 1000 characters.</param>
internal sealed record RebalanceBody(IReadOnlyList<BalancedResource>? By, string? Reason) : IBody;

/// <summary>Approves a plan.</summary>
/// <param name="StartAt">Start time, in model time and in the future. Default: now.</param>
/// <param name="Reason">Recorded in the audit log; up to 1000 characters.</param>
internal sealed record ApproveBody(DateTimeOffset? StartAt, string? Reason) : IBody;

/// <summary>Schedules a plan.</summary>
/// <param name="StartAt">Start time, in model time and in the future. Required with "at", and not allowed otherwise.</param>
/// <param name="Reason">Recorded in the audit log; up to 1000 characters.</param>
/// <param name="When">"now", "at" (default), "window" (the next maintenance window) or "lowest-load" (at the lowest forecast load).</param>
internal sealed record ScheduleBody(DateTimeOffset? StartAt, string? Reason, string? When = null) : IBody;

/// <summary>The reason for an action.</summary>
/// <param name="Reason">Required. Recorded in the audit log; 1 to 1000 characters.</param>
internal sealed record ReasonBody(string? Reason) : IBody;

/// <summary>Updates migration limits. Omitted fields are unchanged.</summary>
internal sealed record LimitsBody(
    int? MaxConcurrentMoves, long? NodeBytesPerSecond, long? ClusterBytesPerSecond, int? ClientP99GuardMicros, int? RetainSeconds, int? CutOverLimitMs,
    int? MaxNodeMoves, int? BatchSegments, int? CutOverAttempts) : IBody;

/// <summary>An auto-approval policy. All fields are required except name, kinds and actions (default: all), window (default: any time) and maxBytesPerDay (default: no limit).</summary>
/// <param name="Name">Optional. Must match the name in the URL.</param>
internal sealed record PolicyBody(
    bool? Enabled, int? MaxMoves, long? MaxBytes, double? MinConfidence, double? MinGainMinutes, IReadOnlyList<string>? Kinds = null, string? Window = null,
    IReadOnlyList<string>? Actions = null, string? Name = null, long? MaxBytesPerDay = null) : IBody;

/// <summary>A placement rule that every plan must follow.</summary>
/// <param name="Kind">pin, exclude, apart or together.</param>
/// <param name="Enabled">Default: true.</param>
/// <param name="Segments">The segments of a pin, apart or together constraint.</param>
/// <param name="Nodes">The nodes of an exclude constraint: names, addresses or ids.</param>
/// <param name="Why">The reason, recorded in the audit log; up to 500 characters.</param>
/// <param name="Name">Optional. Must match the name in the URL.</param>
/// <param name="Bindings">Optional: the bindings of a response, sent back. Without them, the stored ones stay.</param>
internal sealed record ConstraintBody(ConstraintKind? Kind, bool? Enabled, IReadOnlyList<int>? Segments, IReadOnlyList<string>? Nodes, string? Why, string? Name = null, IReadOnlyList<string>? Tags = null,
    IReadOnlyList<NodeBinding>? Bindings = null) : IBody;

/// <summary>Edits a plan. List either the moves to drop or the moves to keep.</summary>
/// <param name="Drop">Numbers of the moves to drop.</param>
/// <param name="Keep">Numbers of the moves to keep. Default: all.</param>
/// <param name="Reason">Recorded in the audit log; up to 1000 characters.</param>
internal sealed record EditPlanBody(IReadOnlyList<int>? Drop, IReadOnlyList<int>? Keep, string? Reason) : IBody;

/// <summary>A calendar event. Name, rule and minutes are required.</summary>
/// <param name="Zone">IANA time zone. Default: UTC.</param>
/// <param name="Scope">Default: "all".</param>
/// <param name="Factor">The load multiplier. Default: learnt from past occurrences.</param>
internal sealed record EventBody(string? Name, string? Rule, double? Minutes, string? Zone = null, string? Scope = null, double? Factor = null) : IBody;

/// <summary>Replays history with changed parameters. Omitted ones keep their current values.</summary>
/// <param name="Days">Days to replay, 1..28. Default: 7.</param>
/// <param name="ThresholdMillicores">Sharding threshold, in millicores.</param>
/// <param name="ComfortZone">Comfort zone, 0.05..1.</param>
/// <param name="Quantile">Forecast quantile to plan for, 0.5..0.99.</param>
/// <param name="HorizonHours">Planning horizon, 1..48 h.</param>
/// <param name="Traffic">Traffic multiplier, 0.1..10.</param>
/// <param name="MovesAtOnce">Concurrent migrations, 1..64.</param>
/// <param name="ClusterBytesPerSecond">Cluster-wide copy rate limit.</param>
/// <param name="Without">Names of the nodes to remove.</param>
/// <param name="Added">Number of nodes to add, 0..64.</param>
/// <param name="Pinned">Segments that must not move.</param>
/// <param name="Foresight">Also simulate planning with perfect foresight.</param>
/// <param name="Plan">Also simulate the moves of this plan.</param>
internal sealed record WhatIfBody(
    int? Days, double? ThresholdMillicores, double? ComfortZone, double? Quantile, double? HorizonHours, double? Traffic, int? MovesAtOnce, long? ClusterBytesPerSecond, IReadOnlyList<string>? Without, int? Added,
    IReadOnlyList<int>? Pinned, bool? Foresight, string? Plan) : IBody
{
    /// <summary>The change that is asked for.</summary>
    public WhatIfChange Change() => new()
    {
        Days = Days ?? 7, ThresholdMillicores = ThresholdMillicores, ComfortZone = ComfortZone, Quantile = Quantile, HorizonHours = HorizonHours, Traffic = Traffic ?? 1, MovesAtOnce = MovesAtOnce,
        ClusterBytesPerSecond = ClusterBytesPerSecond, Without = Without ?? [], Added = Added ?? 0, Pinned = Pinned ?? [], Foresight = Foresight ?? false, Plan = Plan,
    };
}
