using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Webhooks.Core;

/// <summary>The payloads of Alertmanager's API v2 and of PagerDuty's Events API v2.</summary>
internal static class PagerBodies
{
    private const int MaxSummary = 1024;

    // An open incident survives five missed repetitions, such as those of a restart.
    private static readonly TimeSpan IncidentLasts = 6 * OpenEvents.RepeatEvery, NoticeLasts = TimeSpan.FromMinutes(15);

    /// <param name="sentAt">An alert that has ended when it arrives notifies nobody, so its end counts from each attempt.</param>
    public static object Alertmanager(WebhookEvent e, string cluster, string link, DateTimeOffset sentAt) => new[]
    {
        new
        {
            labels = new Dictionary<string, string>
            {
                ["alertname"] = "ShardConsole" + CultureInfo.InvariantCulture.TextInfo.ToTitleCase(e.Kind)
                    .Replace("-", "", StringComparison.Ordinal),
                ["severity"] = Show.Word(e.Severity),
                ["cluster"] = cluster,
                ["subject"] = e.Subject,
                ["plan"] = e.Plan,
            }.Concat(LabelsOf(e.Incident)).Where(label => label.Value.Length > 0).ToDictionary(),
            annotations = new { summary = e.Title, description = e.Detail },
            startsAt = e.Since ?? e.At,
            endsAt = IsOver(e) ? e.At : (sentAt > e.At ? sentAt : e.At) + (e.Since is null ? NoticeLasts : IncidentLasts),
            generatorURL = link,
        },
    };

    public static object PagerDuty(WebhookEvent e, string cluster, string link, string routingKey) => new
    {
        routing_key = routingKey,
        event_action = IsOver(e) ? "resolve" : "trigger",
        dedup_key = IncidentId(e, cluster) + (e.Incident is { Server: not null, Revision: > 1 and var revision } ? $"-{revision}" : ""),
        payload = new
        {
            summary = string.Concat($"{cluster}: {e.Title}".Take(MaxSummary)),
            source = cluster,
            severity = Show.Word(e.Severity),
            timestamp = e.At,
            component = e.Subject,
            @class = e.Kind,
            custom_details = new { detail = e.Detail, by = e.By, condition = e.Incident?.Condition, server = e.Incident?.Server },
        },
        client = "ShardConsole",
        client_url = link,
        links = new[] { new { href = link, text = "Open in ShardConsole" } },
    };

    /// <summary>The same for all events of one incident, and different for any other.</summary>
    public static string IncidentId(WebhookEvent e, string cluster) => Convert.ToHexStringLower(
        SHA256.HashData(Encoding.UTF8.GetBytes($"{cluster}\n{e.Kind}\n{e.Subject}\n{e.Plan}\n{(e.Since ?? e.At).UtcTicks}"))[..16]);

    private static Dictionary<string, string> LabelsOf(IncidentReference? incident) => incident?.Server is { } server
        ? new() { ["condition"] = incident.Condition, ["server"] = server, ["revision"] = $"{incident.Revision}" } : [];

    private static bool IsOver(WebhookEvent e) => e.Phase is EventPhase.Resolved or EventPhase.Closed;
}
