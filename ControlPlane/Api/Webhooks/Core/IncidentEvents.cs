using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.ControlPlane.Api.Webhooks.Core;

/// <summary>What an event says about its incident. Persisted as JSON.</summary>
internal sealed record IncidentReference(long Id, int Revision, string Condition, IReadOnlyList<string> Servers)
{
    /// <summary>
    /// The server that this revision is about; empty for the cluster. It is null in an event of version 0.4, which has to end with the
    /// labels and the key that it began with.
    /// </summary>
    public string? Server { get; init; }
}

/// <summary>Turns each announcement of an incident into one event.</summary>
internal static class IncidentEvents
{
    /// <summary>The announcements that were not sent yet.</summary>
    public static IEnumerable<WebhookEvent> New(
        IEnumerable<Incident> incidents, IReadOnlyDictionary<string, OpenEvent> sent, DateTimeOffset now) => incidents
        .Where(incident => incident.AnnouncedAt is not null).Select(incident => Of(incident, now))
        .Where(e => sent.GetValueOrDefault(OpenEvents.KeyOf(e)!)?.Event.Incident?.Revision != e.Incident!.Revision);

    private static WebhookEvent Of(Incident incident, DateTimeOffset now) => new(
        WebhookKinds.Incident, now, incident.Title, incident.Detail, "system", $"incident {incident.Id}", "", Urls.Incident(incident.Id))
    {
        Severity = incident.AnnouncedSeverity == IncidentSeverity.Critical ? EventSeverity.Critical : EventSeverity.Warning,
        Incident = new IncidentReference(incident.Id, incident.Revision, incident.Kind, incident.Servers)
        {
            Server = incident.Current.Where(c => c.Kind == incident.Kind).MaxBy(c => (!c.Silenced, c.Severity, c.JoinedAt))!.Subject,
        },
    };
}
