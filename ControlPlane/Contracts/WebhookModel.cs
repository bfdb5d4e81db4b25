using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>A webhook, without its secret and its URL's path.</summary>
/// <param name="Target">Scheme and host of its URL.</param>
/// <param name="Form">"json", "slack", "alertmanager" or "pagerduty".</param>
/// <param name="Events">The events that it receives.</param>
/// <param name="Waiting">Queued deliveries.</param>
/// <param name="Last">The latest attempted delivery; null before the first.</param>
internal sealed record WebhookView(
    long Id, string Name, string Target, [property: AllowedValues("json", "slack", "alertmanager", "pagerduty")] string Form,
    IReadOnlyList<string> Events, bool Enabled, string CreatedBy, DateTimeOffset CreatedAt, int Waiting, DeliveryView? Last);

/// <summary>One delivery. Times are real time.</summary>
/// <param name="State">"waiting", "delivered" or "failed".</param>
/// <param name="Status">HTTP status of the last attempt; 0 before the first, or without a response.</param>
/// <param name="Error">Why the last attempt failed; otherwise empty.</param>
/// <param name="NextAt">Time of the next attempt; null if there is none.</param>
internal sealed record DeliveryView(
    long Id, string Event, string Title, [property: AllowedValues("waiting", "delivered", "failed")] string State,
    int Attempts, int Status, string Error, DateTimeOffset CreatedAt, DateTimeOffset? TriedAt, DateTimeOffset? NextAt);

/// <summary>Creates or updates a webhook. In an update, null fields are unchanged.</summary>
/// <param name="RoutingKey">The integration key, for the form pagerduty. It is never returned.</param>
internal sealed record WebhookInput(
    string? Name = null, string? Url = null, string? Form = null, IReadOnlyList<string>? Events = null, bool? Enabled = null, string? RoutingKey = null) : IBody;

/// <summary>An answer that carries a secret for the only time.</summary>
internal sealed record WebhookSecret(Outcome Outcome, WebhookView? Webhook, string Secret);

/// <summary>What became of a test.</summary>
internal sealed record WebhookTest(Outcome Outcome, DeliveryView? Delivery);

/// <summary>Webhooks, for administrators.</summary>
internal interface IWebhookDesk
{
    /// <summary>All webhooks, by name.</summary>
    Task<IReadOnlyList<WebhookView>> ListAsync(CancellationToken cancellation);

    /// <summary>Adds one; its secret is answered once and never again.</summary>
    Task<WebhookSecret> AddAsync(WebhookInput input, string by, CancellationToken cancellation);

    /// <summary>Changes one; what is null stays. What waits goes to the new address.</summary>
    Task<Outcome> ChangeAsync(long id, WebhookInput input, string by, CancellationToken cancellation);

    /// <summary>Removes one with its deliveries.</summary>
    Task<Outcome> RemoveAsync(long id, string by, CancellationToken cancellation);

    /// <summary>Draws a new secret, in force at once; it is answered once and never again.</summary>
    Task<WebhookSecret> NewSecretAsync(long id, string by, CancellationToken cancellation);

    /// <summary>Sends a test now, once, beside what waits.</summary>
    Task<WebhookTest> TestAsync(long id, string by, CancellationToken cancellation);

    /// <summary>Deliveries of one, the newest first, older than that of id <paramref name="before"/> (0: from the newest).</summary>
    Task<IReadOnlyList<DeliveryView>> DeliveriesAsync(long id, long before, int limit, CancellationToken cancellation);
}
