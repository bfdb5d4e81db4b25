using System.Net;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Api.Webhooks.Core;

/// <summary>What is wrong with a webhook, and how much of its address may be shown.</summary>
internal static class WebhookCheck
{
    public const string NeedsRoutingKey = "PagerDuty needs the integration key of an Events API v2 integration: 32 letters and digits.";

    private const int MaxName = 64;
    private const int MaxUrl = 2000;

    /// <summary>Problems by field; empty where it can be used.</summary>
    /// <param name="isNew">A new one needs every field; in a change what is null stays.</param>
    public static IReadOnlyDictionary<string, string[]> Problems(WebhookInput input, bool isNew)
    {
        var problems = new Dictionary<string, string[]>();
        if (input.Name is { } name ? name.Trim().Length is 0 or > MaxName : isNew)
        {
            problems["name"] = [$"The name must be 1 to {MaxName} characters."];
        }

        if (input.Url is { } url ? UrlProblem(url) is not null : isNew)
        {
            problems["url"] = [UrlProblem(input.Url ?? "")!];
        }

        if (input.Form is { } form && WebhookForms.All.All(known => known.Form != form))
        {
            problems["form"] = [$"\"{input.Form}\" is not a payload format. Use json, slack, alertmanager or pagerduty."];
        }

        if (input.RoutingKey is { } key ? key.Trim().Length is 0 or > MaxName || !key.Trim().All(char.IsAsciiLetterOrDigit) : isNew && input.Form == WebhookForms.PagerDuty)
        {
            problems["routingKey"] = [NeedsRoutingKey];
        }

        if (input.Events is { } events ? events.Count == 0 : isNew)
        {
            problems["events"] = [$"Specify at least one of {Kinds}."];
        }
        else if (input.Events?.FirstOrDefault(e => !WebhookKinds.IsKind(e)) is { } unknown)
        {
            problems["events"] = [$"\"{unknown}\" is not one of {Kinds}."];
        }

        return problems;
    }

    /// <summary>The address with everything after the host left out: the path of such addresses is often a secret by itself.</summary>
    public static string Shown(string url) => Uri.TryCreate(url, UriKind.Absolute, out var uri) ? $"{uri.Scheme}://{uri.Authority}{(uri.PathAndQuery.Length > 1 ? "/…" : "")}" : "";

    private static string Kinds => string.Join(", ", WebhookKinds.All.Select(k => k.Kind));

    private static string? UrlProblem(string url) =>
        url.Length > MaxUrl ? $"The URL has {url.Length} characters; the limit is {MaxUrl}."
        : !Uri.TryCreate(url.Trim(), UriKind.Absolute, out var uri) || uri.Scheme is not ("http" or "https") || uri.Host.Length == 0 ? "Invalid URL. Use https://host/path, or http:// within a trusted network."
        : uri.UserInfo.Length > 0 ? "The URL must not contain credentials. Authenticate deliveries by their signature."
        : IPAddress.TryParse(uri.DnsSafeHost, out var address) && OutboundHttp.IsLinkLocal(address) ? OutboundHttp.LinkLocal
        : null;
}
