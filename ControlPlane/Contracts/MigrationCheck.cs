using System.Text.Json.Serialization;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>What happens to a migration when a check fails or cannot be made.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<CheckConsequence>))]
internal enum CheckConsequence
{
    [JsonStringEnumMemberName("waits")]
    Waits,

    [JsonStringEnumMemberName("refused")]
    Refused,

    /// <summary>It is refused unless an operator has accepted fewer copies for its plan.</summary>
    [JsonStringEnumMemberName("needs-override")]
    NeedsOverride,

    [JsonStringEnumMemberName("cancelled")]
    Cancelled,

    [JsonStringEnumMemberName("not-confirmed")]
    NotConfirmed,

    /// <summary>It waits, and ends as not confirmed at the deadline.</summary>
    [JsonStringEnumMemberName("waits-to-confirm")]
    WaitsToConfirm,
}

/// <summary>A safety check of slot migrations, as it would end now.</summary>
/// <param name="Requirement">What has to hold.</param>
/// <param name="Objections">Why it fails for some pair of primaries; empty if it passes. Null if only a job can be checked.</param>
internal sealed record MigrationCheck(string Id, string Requirement, CheckConsequence Otherwise, IReadOnlyList<string>? Objections)
{
    /// <summary>Why it could not be made, although jobs may start; null if it was made.</summary>
    public string? NotChecked { get; init; }
}

/// <summary>The words of the console and the manual for a check.</summary>
internal static class CheckWords
{
    public static (string When, string Otherwise) Of(CheckConsequence consequence) => consequence switch
    {
        CheckConsequence.Waits => ("before", "waits"),
        CheckConsequence.Refused => ("before", "refused"),
        CheckConsequence.NeedsOverride => ("before", "needs an override"),
        CheckConsequence.Cancelled => ("during", "cancelled"),
        CheckConsequence.NotConfirmed => ("after", "not confirmed"),
        _ => ("after", "waits, then not confirmed"),
    };
}
