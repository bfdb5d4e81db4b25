using System.Text.Json.Serialization;

namespace ShardConsole.Shared.Contracts;

/// <summary>A condition of a running node that needs an operator. It lasts as long as its cause.</summary>
/// <param name="Title">Names the kind, and reads well before "on n2": "Disk full". Constant while the condition lasts.</param>
/// <param name="Detail">The values and the remedy.</param>
/// <param name="IsFault">The node's replicas cannot take writes, so they do not count toward a quorum.</param>
public sealed record NodeProblem(string Title, string Detail, bool IsFault = false)
{
    /// <summary>The title for a Raft group without a leader. It is on the wire, so never rename it.</summary>
    public const string NoQuorum = "No quorum";

    /// <summary>The title for a node that holds the only copy of some writes. It is on the wire, so never rename it.</summary>
    public const string LostWrites = "Acknowledged writes remain only";

    /// <summary>What it means for the cluster's status. A fault degrades it at least.</summary>
    public Impact Impact { get; init; }

    /// <summary>Its row in the control plane's table of conditions, for a server that is polled. Never on the wire.</summary>
    [JsonIgnore]
    public string? Kind { get; init; }

    /// <summary>No failure in another shard can have caused it. Never on the wire.</summary>
    [JsonIgnore]
    public bool IsLocal { get; init; }
}

/// <summary>What a problem means for clients.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<Impact>))]
public enum Impact
{
    [JsonStringEnumMemberName("none")]
    None,

    /// <summary>Some requests fail, or one more failure would cause an outage.</summary>
    [JsonStringEnumMemberName("degraded")]
    Degraded,

    /// <summary>Some keys cannot be read or written.</summary>
    [JsonStringEnumMemberName("outage")]
    Outage,
}
