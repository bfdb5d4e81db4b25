using System.Text;
using ShardConsole.ControlPlane.Api.Webhooks.Core;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Api.Webhooks;

/// <summary>What came of one attempt.</summary>
/// <param name="Status">HTTP status; 0 where no answer came.</param>
/// <param name="Error">Empty where it was taken. Never holds the address.</param>
internal sealed record Attempt(int Status, string Error, TimeSpan? RetryAfter)
{
    /// <summary>Whether it was taken.</summary>
    public bool Taken => Error.Length == 0;
}

/// <summary>Sends one delivery once. Redirections are not followed: what is signed for one address is not for another.</summary>
/// <param name="listening">The address that the console listens on, for links while no public one is set.</param>
internal sealed class WebhookSender(
    HttpMessageHandler handler, WebhookVault vault, WebhookOptions options, string cluster, TimeProvider time, Func<string>? listening = null) : IDisposable
{
    private readonly HttpClient client = new(handler, disposeHandler: true) { Timeout = Timeout.InfiniteTimeSpan };

    /// <summary>Of words that the receiver may have chosen, characters that are kept: they reach the audit, which forgets nothing.</summary>
    private const int MaxWords = 100;

    /// <summary>The handler that is used outside of tests.</summary>
    public static HttpMessageHandler NewHandler() => OutboundHttp.NewHandler();

    /// <summary>One attempt. It throws nothing but the cancellation of its caller.</summary>
    public async Task<Attempt> SendAsync(WebhookRow webhook, WebhookDeliveryRow delivery, CancellationToken cancellation)
    {
        if (vault.TryUnprotect(webhook.Url) is not { } url || vault.TryUnprotect(webhook.Secret) is not { } secret)
        {
            return new Attempt(0, "The URL and secret cannot be decrypted, because the data folder's keys have changed. Enter the URL again and rotate the secret.", null);
        }

        var site = options.PublicUrl.Length > 0 || webhook.Form == WebhookBody.JsonForm ? options.PublicUrl : listening?.Invoke() ?? "";
        var body = WebhookBody.Of(webhook.Form, WebhookStore.EventOf(delivery), delivery.Id, cluster, site, WebhookForms.RoutingKey(url), time.GetUtcNow());
        using var request = new HttpRequestMessage(HttpMethod.Post, WebhookForms.Target(webhook.Form, url)) { Content = new StringContent(body, Encoding.UTF8, "application/json") };
        request.Headers.TryAddWithoutValidation("User-Agent", "ShardConsole");
        request.Headers.TryAddWithoutValidation("X-ShardConsole-Event", delivery.Kind);
        request.Headers.TryAddWithoutValidation("X-ShardConsole-Delivery", delivery.Id.ToString(System.Globalization.CultureInfo.InvariantCulture));
        request.Headers.TryAddWithoutValidation(WebhookSignature.Header, WebhookSignature.Of(secret, time.GetUtcNow(), body));
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(options.TimeoutSeconds), time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, limit.Token);
        try
        {
            using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, either.Token);
            var status = (int)response.StatusCode;
            var after = response.Headers.RetryAfter is { } asked ? asked.Delta ?? (asked.Date - time.GetUtcNow()) : null;
            if (response.IsSuccessStatusCode)
            {
                return new Attempt(status, "", null);
            }

            var reason = await ResponseReason.ReadAsync(response, request.RequestUri!, either.Token);
            return new Attempt(status, $"The receiver returned {status} {Shortened(response.ReasonPhrase ?? "")}{(reason.Length > 0 ? $": {Shortened(reason)}" : ".")}", after);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return new Attempt(0, $"The receiver did not respond within {options.TimeoutSeconds:0.#} s (Webhooks:TimeoutSeconds).", null);
        }
        catch (HttpRequestException e)
        {
            return new Attempt(0, $"The receiver is unreachable: {e.HttpRequestError} ({Shortened(e.InnerException?.Message ?? e.Message)}).", null);
        }
    }

    private static string Shortened(string words) => words.Length > MaxWords ? words[..MaxWords] + "…" : words;

    /// <inheritdoc/>
    public void Dispose() => client.Dispose();
}
