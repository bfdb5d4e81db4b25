using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Webhooks.Core;

/// <summary>The events for an overload that no plan helps, for a missed promise, and for capacity that runs out.</summary>
internal static class LoadEvents
{
    /// <summary>Those whose incident is not open yet, or has become more severe.</summary>
    public static IEnumerable<WebhookEvent> New(WebhookSight sight, IReadOnlyDictionary<string, OpenIncident> open, DateTimeOffset now) =>
        Current(sight, now).Where(e => !(open.GetValueOrDefault(Incidents.KeyOf(e)!)?.Event.Severity >= e.Severity));

    /// <summary>Whether the condition of such an event holds; null if that is unknown.</summary>
    public static bool? Holds(WebhookEvent e, WebhookSight sight) =>
        (e.Kind == WebhookKinds.Overload ? sight.Overload is null : sight.Capacity is null) ? null
        : Current(sight, e.At).Any(current => Incidents.KeyOf(current) == Incidents.KeyOf(e));

    private static IEnumerable<WebhookEvent> Current(WebhookSight sight, DateTimeOffset now)
    {
        if (sight.Overload?.Unrelieved is { } overload)
        {
            yield return new WebhookEvent(
                WebhookKinds.Overload, now, $"No plan relieves {overload.Subject}", overload.Reason, "system", overload.Subject, "",
                Urls.Overview)
            {
                Severity = overload.IsSevere ? EventSeverity.Critical : EventSeverity.Warning,
            };
        }

        foreach (var (plan, promise) in sight.Missed ?? new Dictionary<string, PlanPromise>())
        {
            yield return new WebhookEvent(
                WebhookKinds.PromiseMissed, now, PromiseText.Title(plan), PromiseText.Of(promise), "system", plan, plan, Urls.Plan(plan))
            {
                Severity = EventSeverity.Warning,
            };
        }

        foreach (var end in (sight.Capacity?.RunsOut ?? []).Where(end => end.At is not null))
        {
            var resource = CapacityText.Of(end.Resource);
            yield return new WebhookEvent(
                WebhookKinds.CapacityRunsOut, now,
                FormattableString.Invariant($"The cluster runs out of {resource} on {end.At:yyyy-MM-dd}"),
                $"Its {sight.Capacity!.Nouns.Size(sight.Capacity.Present)} will then exceed the comfort zone. "
                    + $"Add {sight.Capacity.Nouns.Primaries} before that day.",
                "system", Show.Word(end.Resource), "", Urls.Capacity)
            {
                Severity = EventSeverity.Warning,
            };
        }
    }
}
