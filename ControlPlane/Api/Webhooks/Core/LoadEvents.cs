using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Sharding.Incidents.Core;

namespace ShardConsole.ControlPlane.Api.Webhooks.Core;

/// <summary>The events for an overload that no plan helps, for a missed promise, and for capacity that runs out.</summary>
internal static class LoadEvents
{
    /// <summary>Those whose incident is not open yet, or has become more severe.</summary>
    public static IEnumerable<WebhookEvent> New(WebhookSight sight, IReadOnlyDictionary<string, OpenEvent> open, DateTimeOffset now) =>
        Current(sight, now).Where(e => !sight.IsSilenced(e.Subject))
            .Where(e => !(open.GetValueOrDefault(OpenEvents.KeyOf(e)!)?.Event.Severity >= e.Severity));

    /// <summary>Whether the condition of such an event holds; null if that is unknown.</summary>
    public static bool? Holds(WebhookEvent e, WebhookSight sight) =>
        (e.Kind == WebhookKinds.Overload ? sight.Overload is null : sight.Capacity is null) ? null
        : Current(sight, e.At).Any(current => OpenEvents.KeyOf(current) == OpenEvents.KeyOf(e));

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

        foreach (var missed in PlanConditions.OfPromises(sight.Missed))
        {
            yield return Of(missed, now) with { Plan = missed.Instance, Page = Urls.Plan(missed.Instance) };
        }

        foreach (var end in PlanConditions.OfGrowth(sight.Capacity))
        {
            yield return Of(end, now);
        }
    }

    // These events are named after their conditions.
    private static WebhookEvent Of(Condition condition, DateTimeOffset now) =>
        new(condition.Rule.Kind, now, condition.Title, condition.Evidence, "system", condition.Instance, "", condition.Page!.Url)
        {
            Severity = EventSeverity.Warning,
        };
}
