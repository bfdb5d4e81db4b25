using System.Net;
using System.Text.Json.Nodes;
using ShardConsole.ControlPlane.Api.Webhooks.Core;

namespace ShardConsole.Bench;

/// <summary>A request that the webhook received.</summary>
/// <param name="Topic">The kind of its condition or event, and its title.</param>
internal sealed record Message(double At, string Incident, string Topic, string Text, bool IsResolution);

/// <summary>A webhook with the console's default events.</summary>
internal sealed class WebhookReceiver(Journal journal) : IDisposable
{
    private const string IncidentEvent = "incident";

    private readonly HttpListener listener = new() { Prefixes = { $"http://127.0.0.1:{Peer.FreePorts(1)[0]}/" } };
    private readonly HashSet<string?> deliveries = [];

    public async Task SubscribeAsync(ConsoleClient console)
    {
        Task AddAsync(IEnumerable<string> events) =>
            console.PostAsync("/api/v1/webhooks", new { name = "bench", url = listener.Prefixes.Single(), form = "json", events });
        listener.Start();
        try
        {
            await AddAsync([IncidentEvent, WebhookKinds.Resolved]);
        }
        catch (InvalidOperationException e) when (e.Message.Contains("is not one of", StringComparison.Ordinal))
        {
            journal.Note("this control plane has no incidents, so its default is every event");
            await AddAsync(WebhookKinds.All.Select(kind => kind.Kind).Except([IncidentEvent]));
        }
    }

    public async Task RunAsync(CancellationToken cancellation)
    {
        while (true)
        {
            var context = await listener.GetContextAsync().WaitAsync(cancellation);
            var body = (await JsonNode.ParseAsync(context.Request.InputStream, cancellationToken: cancellation))!;
            if (deliveries.Add(context.Request.Headers["X-ShardConsole-Delivery"]))
            {
                var topic = $"{body["condition"] ?? body["event"]}: {body["title"]}";
                var isResolution = $"{body["event"]}" == WebhookKinds.Resolved;
                var incident = $"{body["incidentId"] ?? body["incident"]}";
                var message = new Message(journal.Now, incident, topic, body.ToJsonString(), isResolution);
                journal.Note($"message {incident} ({(isResolution ? "resolved" : body["severity"])}) {topic} | {body["detail"]}");
                journal.Current.Messages.Enqueue(message);
            }

            context.Response.Close();
        }
    }

    public void Dispose() => listener.Close();
}
