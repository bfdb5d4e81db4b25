using System.Text.Json.Serialization;

namespace ShardConsole.ControlPlane.Api.OpenApi;

/// <summary>The body of every error: problem details (RFC 9457).</summary>
/// <param name="Type">"urn:shardconsole:problem:" followed by the code.</param>
/// <param name="Detail">What went wrong, and how to fix it.</param>
/// <param name="Code">A stable code for programs, such as "invalid" or "not-found".</param>
internal sealed record Problem(string Type, string Title, int Status, string Detail, string Code)
{
    /// <summary>The errors of an invalid request, by field or parameter.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, string[]>? Errors { get; init; }

    /// <summary>The request's trace id.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TraceId { get; init; }
}
