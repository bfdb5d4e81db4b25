using System.Text.Json.Serialization;

namespace ShardConsole.ControlPlane.Contracts;

/// <remarks>Persisted by name, append-only.</remarks>
[JsonConverter(typeof(JsonStringEnumConverter<ClientTroubleKind>))]
internal enum ClientTroubleKind
{
    /// <summary>Clients keep asking a former owner.</summary>
    [JsonStringEnumMemberName("redirects")]
    Redirects,

    [JsonStringEnumMemberName("errors")]
    Errors,
}

/// <summary>Redirects or errors that began with a plan's moves, and did not fade. Times are model time.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Node">The server with the largest rise.</param>
/// <param name="PerSecond">On all of the plan's servers, when it was found.</param>
/// <param name="UsualPerSecond">The same before the plan.</param>
internal sealed record ClientTrouble(ClientTroubleKind Kind, string Node, double PerSecond, double UsualPerSecond, DateTimeOffset FoundAt)
{
    /// <summary>The most frequent error code; null if it is unknown, and for redirects.</summary>
    public string? Code { get; init; }

    /// <summary>The client that gets most of the redirects; null if it is unknown, and for errors.</summary>
    public NamedClient? Client { get; init; }

    /// <summary>When it ended or was acknowledged; otherwise null.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    public string? AcknowledgedBy { get; init; }

    /// <summary>No policy approves or starts a move.</summary>
    public bool HoldsPolicies => EndedAt is null;

    /// <summary>The figures, and what follows from them.</summary>
    public string Summary => ClientTroubleText.Of(this);
}

/// <summary>A plan whose <see cref="ClientTrouble"/> holds back policies.</summary>
internal sealed record PolicyHold(string Plan, ClientTrouble Trouble)
{
    /// <summary>As a clause.</summary>
    public string Reason => $"clients have had {Show.Word(Trouble.Kind)} since plan {Plan[..4]}";
}
