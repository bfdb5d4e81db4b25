using System.Text.Json.Serialization;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Whether a node is up.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<NodeHealth>))]
internal enum NodeHealth
{
    /// <summary>The node responded or reported recently.</summary>
    [JsonStringEnumMemberName("alive")]
    Alive,

    /// <summary>The node is silent, but no other node has declared it dead.</summary>
    [JsonStringEnumMemberName("suspect")]
    Suspect,

    /// <summary>Another node has declared it dead.</summary>
    [JsonStringEnumMemberName("dead")]
    Dead,

    /// <summary>No reachable node has information about it.</summary>
    [JsonStringEnumMemberName("unknown")]
    Unknown,
}
