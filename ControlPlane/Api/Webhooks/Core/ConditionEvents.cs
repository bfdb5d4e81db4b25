using System.Globalization;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Sharding.Incidents.Core;

namespace ShardConsole.ControlPlane.Api.Webhooks.Core;

/// <summary>The events that stand for one condition each. Each is raised once, and holds while its condition does.</summary>
internal sealed class ConditionEvents(WebhookSight sight, WebhookOptions options, DateTimeOffset now)
{
    public IEnumerable<WebhookEvent> New(IReadOnlyDictionary<string, OpenEvent> open) =>
        Current().Where(e => !sight.IsSilenced(e.Subject) && IsNews(e, open.GetValueOrDefault(OpenEvents.KeyOf(e)!)?.Event));

    /// <summary>Null if that is unknown.</summary>
    public bool? Holds(WebhookEvent e) => e.Kind switch
    {
        // The duration of a condition begins anew after a restart.
        WebhookKinds.NodeLost => sight.Away.Contains(e.Subject),

        // A skill that hovers around the margin is one event.
        WebhookKinds.SkillLost => sight.Skill is { } skill && double.IsFinite(skill) ? skill <= 0 : null,
        WebhookKinds.Overload when sight.Overload is null => null,
        WebhookKinds.PromiseMissed when sight.Missed is null => null,
        WebhookKinds.CapacityShort or WebhookKinds.CapacityRunsOut when sight.Capacity is null => null,
        _ => Current().Any(current => OpenEvents.KeyOf(current) == OpenEvents.KeyOf(e)),
    };

    private bool IsNews(WebhookEvent e, WebhookEvent? sent)
    {
        if (sent is null || e.Severity > sent.Severity)
        {
            return true;
        }

        // A lasting shortage is repeated daily, and at once if it grows.
        return e.Kind == WebhookKinds.CapacityShort
            && (sight.Capacity!.PeakNeed > int.Parse(sent.Subject, CultureInfo.InvariantCulture) || now >= sent.At.AddDays(1));
    }

    private IEnumerable<WebhookEvent> Current()
    {
        foreach (var node in sight.Away.Distinct().Where(node => sight.DownFor(node).TotalSeconds >= options.NodeLostSeconds))
        {
            var detail = $"The node has not responded since {now - sight.DownFor(node):u}.";
            yield return Warning(WebhookKinds.NodeLost, $"Node {node} is down", detail, node, Urls.Node(node));
        }

        if (AdvisoryConditions.IsSkillLost(sight.Skill, options.SkillMargin))
        {
            var detail = $"One hour ahead, its error exceeds that of the previous-day baseline (skill {Show.Ratio(sight.Skill!.Value)}).";
            yield return Warning(WebhookKinds.SkillLost, "The forecast is worse than the baseline", detail, "forecast", Urls.Quality);
        }

        if (PlanConditions.OfShortage(sight.Capacity) is { } shortage)
        {
            yield return Of(shortage) with { Detail = shortage.Cause, Subject = $"{sight.Capacity!.PeakNeed}" };
        }

        if (sight.Overload?.Unrelieved is { } load)
        {
            var e = Warning(WebhookKinds.Overload, $"No plan relieves {load.Subject}", load.Reason, load.Subject, Urls.Overview);
            yield return load.IsSevere ? e with { Severity = EventSeverity.Critical } : e;
        }

        foreach (var missed in PlanConditions.OfPromises(sight.Missed))
        {
            yield return Of(missed) with { Plan = missed.Instance, Page = Urls.Plan(missed.Instance) };
        }

        foreach (var end in PlanConditions.OfGrowth(sight.Capacity))
        {
            yield return Of(end);
        }
    }

    private WebhookEvent Of(Condition condition) =>
        Warning(condition.Rule.Kind, condition.Title, condition.Evidence, condition.Instance, condition.Page!.Url);

    private WebhookEvent Warning(string kind, string title, string detail, string subject, string page) =>
        new(kind, now, title, detail, "system", subject, "", page) { Severity = EventSeverity.Warning };
}
