using System.Text.Json.Serialization;

namespace ShardConsole.Shared.Contracts;

/// <summary>The role of a replica in its shard. The names are on the wire: never rename one.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<ReplicaRole>))]
public enum ReplicaRole
{
    /// <summary>The node has not reported it.</summary>
    [JsonStringEnumMemberName("unknown")]
    Unknown,

    [JsonStringEnumMemberName("follower")]
    Follower,

    /// <summary>In an election, or elected and not serving yet.</summary>
    [JsonStringEnumMemberName("candidate")]
    Candidate,

    [JsonStringEnumMemberName("leader")]
    Leader,
}
