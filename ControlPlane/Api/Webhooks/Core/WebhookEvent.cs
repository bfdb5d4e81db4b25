using System.Text.Json.Serialization;

namespace ShardConsole.ControlPlane.Api.Webhooks.Core;

/// <summary>Persisted and sent by name. The names are those of PagerDuty and of common Alertmanager routes.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<EventSeverity>))]
internal enum EventSeverity
{
    Info,
    Warning,
    Critical,
}

/// <summary>Where an event stands in its incident. Persisted by name.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<EventPhase>))]
internal enum EventPhase
{
    Raised,

    /// <summary>It still holds. Alertmanager ends an alert that is not repeated.</summary>
    Repeated,

    Resolved,

    /// <summary>It is over or superseded, and another event tells people so. Only pagers need this one.</summary>
    Closed,
}

/// <summary>Something that webhooks tell of. Kept as JSON with each delivery.</summary>
/// <param name="Kind">One of <see cref="WebhookKinds.All"/>, or "test".</param>
/// <param name="At">Real time.</param>
/// <param name="Title">One sentence for people.</param>
/// <param name="Detail">Why, or with which values; may be empty. Never a secret.</param>
/// <param name="By">Person, key, policy or "system".</param>
/// <param name="Subject">What it happened to: a plan's hash, "move 3", a node's name.</param>
/// <param name="Plan">Hash of the plan that it belongs to; empty where it belongs to none.</param>
/// <param name="Page">The console's page that shows it, a path.</param>
internal sealed record WebhookEvent(string Kind, DateTimeOffset At, string Title, string Detail, string By, string Subject, string Plan, string Page)
{
    public EventSeverity Severity { get; init; }

    public EventPhase Phase { get; init; }

    /// <summary>When its incident began; null for an event that has no end.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>Set for the kind "incident".</summary>
    public IncidentReference? Incident { get; init; }
}
