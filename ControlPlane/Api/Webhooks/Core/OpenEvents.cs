namespace ShardConsole.ControlPlane.Api.Webhooks.Core;

/// <summary>An event that was raised and has not ended. Persisted as JSON.</summary>
/// <param name="SentAt">When it was last raised or repeated.</param>
/// <param name="AbsentSince">Since when its condition has not held; null while it holds.</param>
internal sealed record OpenEvent(WebhookEvent Event, DateTimeOffset SentAt, DateTimeOffset? AbsentSince = null);

/// <summary>Follows lasting conditions from their first event to their resolution.</summary>
internal static class OpenEvents
{
    public static readonly TimeSpan RepeatEvery = TimeSpan.FromMinutes(10);

    private const int MostOpen = 1000;

    /// <summary>Events with the same key replace each other. Null for an event that has no end.</summary>
    public static string? KeyOf(WebhookEvent e) => e.Kind switch
    {
        _ when e.Incident is { IsEarlier: true } earlier => $"{e.Subject} {earlier.Condition} {earlier.Server}",
        WebhookKinds.PlanProposed or WebhookKinds.NodeLost or WebhookKinds.CapacityRunsOut or WebhookKinds.PromiseMissed
            or WebhookKinds.Incident or WebhookKinds.Overload => $"{e.Kind} {e.Subject}",
        WebhookKinds.SkillLost or WebhookKinds.CapacityShort => e.Kind,
        WebhookKinds.ClusterStatus when e.Severity != EventSeverity.Info => e.Kind,
        _ => null,
    };

    /// <summary>The events for one webhook. Of a kind that is new to it, it also gets the warnings that are still open.</summary>
    public static IEnumerable<WebhookEvent> For(string[] knownKinds, List<WebhookEvent> events, Dictionary<string, OpenEvent> open) =>
        open.Values.Select(one => one.Event).Where(e => e.Incident is not { IsEarlier: true })
            .Where(e => e.Severity != EventSeverity.Info && !knownKinds.Contains(e.Kind) && !events.Contains(e)).Concat(events);

    /// <summary>The new events, followed by the resolutions and repetitions that are due.</summary>
    /// <param name="holds">Whether an incident's condition holds now; null if that is unknown.</param>
    public static (List<WebhookEvent> Events, Dictionary<string, OpenEvent> Open) Track(
        IEnumerable<WebhookEvent> raised, IReadOnlyDictionary<string, OpenEvent> before, Func<WebhookEvent, bool?> holds,
        DateTimeOffset now)
    {
        var (events, open) = (new List<WebhookEvent>(), before.ToDictionary());
        foreach (var e in raised)
        {
            if (KeyOf(e) is not { } key || (open.Count >= MostOpen && !open.ContainsKey(key)))
            {
                events.Add(e);
                continue;
            }

            var old = open.GetValueOrDefault(key);
            var continues = old is not null && (old.Event.Subject, old.Event.Severity) == (e.Subject, e.Severity);
            var next = e with { Since = continues ? old!.Event.Since : e.At };
            open[key] = new OpenEvent(next, now);
            if (e.Incident is null)
            {
                events.AddRange(old is null || continues ? [next] : [Closed(old.Event, now), next]);
                continue;
            }

            // A pager ignores a new text of a known alert, so each revision is an alert of its own. It replaces that of its condition.
            events.Add(next);
            if (old is not null)
            {
                open[KeyOf(AsEarlier(old.Event))!] = old with { Event = AsEarlier(old.Event) };
            }

            events.AddRange(open.Remove(KeyOf(AsEarlier(e))!, out var replaced) ? [Closed(replaced.Event, now)] : []);
        }

        foreach (var (key, incident) in open.ToList())
        {
            var (e, absent) = (incident.Event,
                holds(incident.Event) switch { true => null, false => incident.AbsentSince ?? now, _ => incident.AbsentSince });
            var settling = WebhookKinds.RuleOf(e.Kind)?.Clear ?? TimeSpan.Zero;
            var isRepeated = now - incident.SentAt >= RepeatEvery;
            if (now - absent >= settling)
            {
                var hasOwnEnd = e.Kind is WebhookKinds.PlanProposed or WebhookKinds.ClusterStatus || e.Incident is { IsEarlier: true };
                events.Add(e with { At = now, Phase = hasOwnEnd ? EventPhase.Closed : EventPhase.Resolved });
                open.Remove(key);
                continue;
            }

            events.AddRange(isRepeated ? [e with { At = now, Phase = EventPhase.Repeated }] : []);
            open[key] = new OpenEvent(e, isRepeated ? now : incident.SentAt, absent);
        }

        return (events, open);
    }

    private static WebhookEvent Closed(WebhookEvent e, DateTimeOffset now) => e with { At = now, Phase = EventPhase.Closed };

    private static WebhookEvent AsEarlier(WebhookEvent e) => e with { Incident = e.Incident! with { IsEarlier = true } };
}
