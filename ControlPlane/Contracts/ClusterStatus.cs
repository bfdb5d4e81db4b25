using System.Text.Json.Serialization;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The health of a cluster or of one shard.</summary>
/// <remarks>The names are in REST, webhooks, metrics and the database: never rename one.</remarks>
[JsonConverter(typeof(JsonStringEnumConverter<ClusterStatus>))]
internal enum ClusterStatus
{
    /// <summary>Every key is served with full redundancy.</summary>
    [JsonStringEnumMemberName("ok")]
    Ok,

    /// <summary>Every key is served, but a node or a replica is missing.</summary>
    [JsonStringEnumMemberName("degraded")]
    Degraded,

    /// <summary>Some or all keys are not served, or no node responds.</summary>
    [JsonStringEnumMemberName("down")]
    Down,
}
