using System.Text.Json.Serialization;

namespace ShardConsole.Shared.Contracts;

/// <summary>How a job on Valkey or Redis was verified: by the keys in all of its slots, counted on both sides of the handover.</summary>
/// <param name="ExplainedKeys">The part of the difference that writes, expiry and eviction between the two counts explain.</param>
public sealed record KeyVerification(long SourceKeys, long TargetKeys, long ExplainedKeys)
{
    /// <summary>For how long the source's writes were held, in ms; null if it accepted writes during the job.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? HeldMs { get; init; }

    /// <summary>No difference is left unexplained.</summary>
    public bool Passed => Math.Abs(TargetKeys - SourceKeys) <= ExplainedKeys;
}
