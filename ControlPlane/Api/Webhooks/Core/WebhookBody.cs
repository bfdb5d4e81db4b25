using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Webhooks.Core;

/// <summary>The body of a delivery. It is the same for each attempt, except for the end of Alertmanager's alert.</summary>
internal static partial class WebhookBody
{
    /// <summary>All fields, for programs.</summary>
    public const string JsonForm = "json";

    /// <summary>{"text": …} as Slack and what is compatible with it take it.</summary>
    public const string SlackForm = "slack";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The body.</summary>
    /// <param name="delivery">Number of the delivery: the same at each attempt, for receivers that must not act twice.</param>
    /// <param name="cluster">Name of the cluster, for people.</param>
    /// <param name="site">Address of the console; empty where it is not known, then pages are paths.</param>
    public static string Of(string form, WebhookEvent e, long delivery, string cluster, string site, string routingKey = "", DateTimeOffset sentAt = default)
    {
        var (link, isResolved) = (site.TrimEnd('/') + Urls.Rooted(e.Page), e.Phase == EventPhase.Resolved);
        return JsonSerializer.Serialize(
            form switch
            {
                SlackForm => new { text = Text(e, cluster, site.Length > 0 ? link : "") },
                WebhookForms.Alertmanager => PagerBodies.Alertmanager(e, cluster, link, sentAt),
                WebhookForms.PagerDuty => PagerBodies.PagerDuty(e, cluster, link, routingKey),
                _ => new
                {
                    id = delivery, @event = isResolved ? WebhookKinds.Resolved : e.Kind, at = e.At, cluster, title = TitleOf(e), detail = e.Detail, by = e.By,
                    subject = e.Subject, plan = e.Plan.Length > 0 ? e.Plan : null, link, severity = Show.Word(e.Severity),
                    incident = e.Since is null ? null : PagerBodies.IncidentId(e, cluster), resolves = isResolved ? e.Kind : null,
                    incidentId = e.Incident?.Id, condition = e.Incident?.Lead ?? e.Incident?.Condition, servers = e.Incident?.Servers,
                },
            },
            Json);
    }

    /// <summary>The title, marked if the incident is over or repeated.</summary>
    public static string TitleOf(WebhookEvent e) => e.Phase == EventPhase.Raised ? e.Title : $"{e.Phase}: {e.Title}";

    private static string Text(WebhookEvent e, string cluster, string link)
    {
        var text = new StringBuilder().Append('*').Append(Escaped(TitleOf(e))).Append("* · ").Append(Escaped(cluster));
        if (e.By.Length > 0)
        {
            text.Append(" · ").Append(Escaped(e.By));
        }

        if (e is { Phase: EventPhase.Raised, Severity: not EventSeverity.Info })
        {
            text.Append(" · ").Append(Show.Word(e.Severity));
        }

        if (e.Detail.Length > 0 && e.Phase == EventPhase.Raised)
        {
            text.Append('\n').Append(Escaped(Markup().Replace(e.Detail, "`$0`")));
        }

        return link.Length > 0 ? text.Append("\n<").Append(link).Append("|Open in ShardConsole>").ToString() : text.ToString();
    }

    // Outside code, Slack shows the ":100:" of a key as an emoji, and takes its stars for bold text. A time of day is safe.
    [GeneratedRegex(@"(?<!\S)(?!\d\d:\d\d:\d\d)(?=\S*(:[\w+-]+:|\*))\S*[^\s.,;]")]
    private static partial Regex Markup();

    // Slack's own three: without them a reason could forge links and mentions.
    private static string Escaped(string text) =>
        text.Replace("&", "&amp;", StringComparison.Ordinal).Replace("<", "&lt;", StringComparison.Ordinal).Replace(">", "&gt;", StringComparison.Ordinal);
}
