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

    /// <summary>The kind of the condition in the title. In an event of version 0.4, <see cref="Condition"/> has it.</summary>
    public string? Lead { get; init; }

    /// <summary>A later revision is about something else. A pager keeps this one while what it announced holds.</summary>
    public bool IsEarlier { get; init; }

    public bool HoldsIn(Incident open) => open.Id == Id && (!IsEarlier || open.Active.Any(c => c.Kind == Condition && c.Subject == Server));
}

/// <summary>Turns each announcement of an incident into one event.</summary>
internal static class IncidentEvents
{
    /// <summary>The announcements that were not sent yet.</summary>
    public static IEnumerable<WebhookEvent> New(
        IEnumerable<Incident> incidents, IReadOnlyDictionary<string, OpenEvent> sent, DateTimeOffset now) => incidents
        .Where(incident => incident.AnnouncedAt is not null).Select(incident => Of(incident, now))
        .Where(e => sent.GetValueOrDefault(OpenEvents.KeyOf(e)!)?.Event.Incident?.Revision != e.Incident!.Revision);

    private static WebhookEvent Of(Incident incident, DateTimeOffset now)
    {
        // The message leads with its news, unless something more severe holds.
        var news = incident.Active.FirstOrDefault(c => c.Key == incident.AnnouncedKey) ?? incident.Lead;
        var lead = news.Severity < incident.Lead.Severity ? incident.Lead : news;
        var title = IncidentText.Title(lead.Title, lead.Subject, incident.Current.Select(condition => condition.Subject));
        var (detail, subject) = (IncidentText.Detail(incident, lead), $"incident {incident.Id}");
        return new WebhookEvent(WebhookKinds.Incident, now, title, detail, "system", subject, "", Urls.Incident(incident.Id))
        {
            Severity = incident.AnnouncedSeverity == IncidentSeverity.Critical ? EventSeverity.Critical : EventSeverity.Warning,
            Incident = new(incident.Id, incident.Revision, news.Kind, incident.Servers) { Server = news.Subject, Lead = lead.Kind },
        };
    }
}
