namespace ShardConsole.ControlPlane.Api.Webhooks.Core;

/// <summary>The payload formats, and which events each one receives.</summary>
internal static class WebhookForms
{
    public const string Alertmanager = "alertmanager", PagerDuty = "pagerduty";

    public static readonly IReadOnlyList<(string Form, string Name, string Hint)> All =
    [
        (WebhookBody.JsonForm, "JSON", "all fields"), (WebhookBody.SlackForm, "Slack", "also for Mattermost and others"),
        (Alertmanager, "Alertmanager", "alerts for its API v2"), (PagerDuty, "PagerDuty", "Events API v2"),
    ];

    public static bool IsPager(string form) => form is Alertmanager or PagerDuty;

    /// <summary>A JSON webhook gets resolutions only on request, since its program may not know them.</summary>
    public static bool Receives(string form, IReadOnlyCollection<string> kinds, WebhookEvent e) => kinds.Contains(e.Kind) && e.Phase switch
    {
        EventPhase.Repeated => form == Alertmanager,
        EventPhase.Closed => IsPager(form),
        EventPhase.Resolved => form != WebhookBody.JsonForm || kinds.Contains(WebhookKinds.Resolved),
        _ => !(IsPager(form) && e is { Kind: WebhookKinds.ClusterStatus, Severity: EventSeverity.Info }),
    };

    /// <summary>The routing key is stored as the fragment of the encrypted URL, which HTTP never sends.</summary>
    public static string Stored(string url, string routingKey) => url.Split('#')[0] + (routingKey.Length > 0 ? $"#{routingKey}" : "");

    public static string RoutingKey(string stored) => stored.Split('#', 2) is [_, var key] ? key : "";

    /// <summary>The URL to post to. The base URL of an Alertmanager is completed.</summary>
    public static string Target(string form, string stored) => stored.Split('#')[0] is var url && form == Alertmanager
        && new UriBuilder(url) is var parts && !parts.Path.TrimEnd('/').EndsWith("/alerts", StringComparison.Ordinal)
        ? new UriBuilder(url) { Path = $"{parts.Path.TrimEnd('/')}/api/v2/alerts" }.Uri.AbsoluteUri : url;
}
