using System.Text.Json.Serialization;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>How a node's load is divided among its slots.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<LoadSplit>))]
internal enum LoadSplit
{
    /// <summary>By the node's own counters of each slot or segment.</summary>
    [JsonStringEnumMemberName("counters")]
    Counters,

    /// <summary>The same, but some clients pipeline, and a few more polls have to show which. No plan for load rests on it yet.</summary>
    [JsonStringEnumMemberName("learning")]
    Learning,

    /// <summary>By the requests of a recent MONITOR window.</summary>
    [JsonStringEnumMemberName("sample")]
    Sample,

    /// <summary>By key counts or an old sample. Only the node's total is known, so no plan for load rests on it.</summary>
    [JsonStringEnumMemberName("guess")]
    Guess,
}
