using System.Net;
using System.Text.Json.Nodes;
using ShardConsole.ControlPlane.Api.Webhooks.Core;

namespace ShardConsole.Unit.ControlPlane.Api.Webhooks;

/// <summary>A receiver of each format, named by the host. Like a real pager, it ignores a new text of an alert that it knows.</summary>
internal sealed class PagerModel(TimeProvider time) : HttpMessageHandler
{
    private readonly Lock gate = new();

    public bool IsDown { get; set; }

    /// <summary>Its response while it is down.</summary>
    public Func<HttpResponseMessage> Refusal { get; set; } = () => new(HttpStatusCode.ServiceUnavailable);

    /// <summary>What has reached a person.</summary>
    public List<Notification> Notifications { get; } = [];

    public IEnumerable<Notification> Firing(string form) => Notifications.Where(n => n.Form == form && n.EndsAt > time.GetUtcNow());

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (IsDown)
        {
            return Refusal();
        }

        var (form, text) = (request.RequestUri!.Host.Split('.')[0], await request.Content!.ReadAsStringAsync(cancellationToken));
        var (identity, endsAt) = Read(form, JsonNode.Parse(text)!);
        lock (gate)
        {
            var known = Firing(form).Where(alert => alert.Identity == identity).ToList();
            known.ForEach(alert => alert.EndsAt = endsAt);
            if (endsAt > time.GetUtcNow() && (known.Count == 0 || !WebhookForms.IsPager(form)))
            {
                Notifications.Add(new Notification(form, identity, text, time.GetUtcNow()) { EndsAt = endsAt });
            }
        }

        return new HttpResponseMessage(HttpStatusCode.OK);
    }

    private static (string Identity, DateTimeOffset EndsAt) Read(string form, JsonNode body)
    {
        static DateTimeOffset End(bool isResolved) => isResolved ? DateTimeOffset.MinValue : DateTimeOffset.MaxValue;
        return form switch
        {
            "alertmanager" => ($"{body[0]!["labels"]}", (DateTimeOffset)body[0]!["endsAt"]!),
            "pagerduty" => ($"{body["dedup_key"]}", End($"{body["event_action"]}" == "resolve")),
            "slack" => ($"{body["text"]}".Split('\n')[^1], End($"{body["text"]}".StartsWith("*Resolved", StringComparison.Ordinal))),
            _ => ($"{body["subject"]}", End($"{body["event"]}" == "resolved")),
        };
    }

    internal sealed record Notification(string Form, string Identity, string Text, DateTimeOffset At)
    {
        public DateTimeOffset EndsAt { get; set; }

        public bool Names(string server) =>
            Text.Contains(server, StringComparison.Ordinal) && Text.Contains("critical", StringComparison.Ordinal);
    }
}
