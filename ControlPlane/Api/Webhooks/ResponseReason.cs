using System.Text;
using System.Text.RegularExpressions;

namespace ShardConsole.ControlPlane.Api.Webhooks;

/// <summary>The reason that a receiver gives in the body of an error response, such as Slack's "channel_is_archived".</summary>
internal static partial class ResponseReason
{
    private const int MaxBytes = 8192;
    private const int MinSecretLength = 6;

    /// <summary>One line of text, without the parts of the webhook's address; empty if the body gives no reason.</summary>
    public static async Task<string> ReadAsync(HttpResponseMessage response, Uri url, CancellationToken cancellation)
    {
        if (response.Content.Headers.ContentType?.MediaType == "text/html")
        {
            return "";
        }

        try
        {
            var buffer = new byte[MaxBytes];
            await using var body = await response.Content.ReadAsStreamAsync(cancellation);
            var length = await body.ReadAtLeastAsync(buffer, MaxBytes, throwOnEndOfStream: false, cancellation);
            var text = Blanks().Replace(Encoding.UTF8.GetString(buffer, 0, length), " ").Trim();

            // The path is often a secret, and many servers repeat it in a 404.
            return url.PathAndQuery.Split('/', '?', '&', '=').Where(part => part.Length >= MinSecretLength)
                .SelectMany(part => new[] { part, Uri.UnescapeDataString(part) })
                .Aggregate(text, (rest, part) => rest.Replace(part, "***", StringComparison.Ordinal));
        }
        catch (Exception e) when (e is IOException or HttpRequestException or OperationCanceledException)
        {
            // The status has arrived, and it alone decides about a retry.
            return "";
        }
    }

    [GeneratedRegex(@"[\s\p{C}]+")]
    private static partial Regex Blanks();
}
