using System.Text.Json.Serialization;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Whether a plan kept its promise.</summary>
/// <remarks>Persisted by name, append-only.</remarks>
[JsonConverter(typeof(JsonStringEnumConverter<PromiseVerdict>))]
internal enum PromiseVerdict
{
    /// <summary>The plan is running, the load has not settled, or the peak has not come yet.</summary>
    [JsonStringEnumMemberName("pending")]
    Pending,

    [JsonStringEnumMemberName("kept")]
    Kept,

    [JsonStringEnumMemberName("missed")]
    Missed,

    /// <summary>There is no evidence either way, or more demand than was planned for keeps a node overloaded.</summary>
    [JsonStringEnumMemberName("unknown")]
    Unknown,
}

/// <summary>How a node missed a plan's promise.</summary>
/// <remarks>Persisted by name, append-only.</remarks>
[JsonConverter(typeof(JsonStringEnumConverter<PromiseMiss>))]
internal enum PromiseMiss
{
    /// <summary>The plan was to offload the node, and it stayed above its comfort zone.</summary>
    [JsonStringEnumMemberName("not-relieved")]
    NotRelieved,

    /// <summary>The node took load, and ended above its comfort zone and far above its promise.</summary>
    [JsonStringEnumMemberName("above-promise")]
    AbovePromise,
}

/// <summary>A node's CPU after a plan, as ratios of its capacity.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Promised">The peak that the plan predicted.</param>
/// <param name="Expected">The promise at the measured demand: the traffic of that moment, at the cost that it had before the plan.</param>
/// <param name="Miss">Null if the node kept the promise, or the plan did not involve it.</param>
internal sealed record NodePromise(NodeId Node, string Name, double Promised, double Expected, double Measured, PromiseMiss? Miss)
{
    /// <summary>The expected figure is far above the measured one, so requests cost less than before, and it proves nothing.</summary>
    public bool IsImplausible { get; init; }

    /// <summary>The plan involved the node, and it is above its comfort zone.</summary>
    public bool IsOverloaded { get; init; }
}

/// <summary>A plan's promise beside the measurement. Times are model time.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
internal sealed record PlanPromise(PromiseVerdict Verdict)
{
    /// <summary>The time of the miss, or else of the highest demand after the plan; null before the first measurement.</summary>
    public DateTimeOffset? MeasuredAt { get; init; }

    /// <summary>The nodes that the plan involved first, and at most 50.</summary>
    public IReadOnlyList<NodePromise> Nodes { get; init; } = [];

    /// <summary>When a miss stopped holding back policies; otherwise null.</summary>
    public DateTimeOffset? ClearedAt { get; init; }

    /// <summary>The user who acknowledged the miss, or approved a later plan for the node; null if the cause changed.</summary>
    public string? ClearedBy { get; init; }

    /// <summary>No policy approves a plan for the nodes that missed the promise.</summary>
    public bool HoldsPolicies => Verdict == PromiseVerdict.Missed && ClearedAt is null;
}

/// <summary>The plans that missed their promise and hold back policies.</summary>
internal interface IPromises
{
    /// <summary>By plan id; null until the plans were first read.</summary>
    IReadOnlyDictionary<string, PlanPromise>? Missed { get; }

    /// <summary>Records that a person has reviewed a miss, so that policies may approve plans for its nodes again.</summary>
    Task<Outcome> AcknowledgeAsync(string id, Actor by, string reason, CancellationToken cancellation);
}
