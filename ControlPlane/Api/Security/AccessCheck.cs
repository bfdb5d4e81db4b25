using System.Security.Claims;
using Microsoft.AspNetCore.Authentication.Cookies;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Security;

/// <summary>Holds REST to <see cref="AccessTable"/>, and refuses what another site's page sends with a person's cookie: changes, and listening at the hub.</summary>
internal static class AccessCheck
{
    private const string Prefix = "/api/v1";
    private const string Hubs = "/hubs";

    /// <summary>Adds it. Goes after authorization: who is not signed in was refused there.</summary>
    public static void Use(IApplicationBuilder app) => app.Use(async (http, next) =>
    {
        if (Refusal(http) is { } refusal)
        {
            await refusal.ExecuteAsync(http);
            return;
        }

        await next(http);
    });

    /// <summary>
    /// Refuses a key that is bound to areas what would lead out of them: whoever it adds, or whose password it sets, may use all areas of a role. Null: the caller is not bound.
    /// </summary>
    public static IResult? LeadsOut(HttpContext http) => AreasOf(http) is { Count: > 0 } areas
        ? Refusals.Problem(StatusCodes.Status403Forbidden, "scope", $"\"{http.User.Identity?.Name}\" is limited to {string.Join(", ", areas)}. A scoped key cannot create users or set roles or passwords, because users have no scope limits.")
        : null;

    /// <summary>The areas that the caller's key is bound to; none: all that its role may.</summary>
    public static IReadOnlyList<string> AreasOf(HttpContext http) => AreasOf(http.User);

    /// <inheritdoc cref="AreasOf(HttpContext)"/>
    public static IReadOnlyList<string> AreasOf(ClaimsPrincipal? caller) => [.. caller?.FindAll(ApiKeyHandler.ScopeClaim).Select(c => c.Value) ?? []];

    private static IResult? Refusal(HttpContext http)
    {
        if (http.Request.Path.StartsWithSegments(Hubs) && IsCrossSite(http))
        {
            return CrossSite();
        }

        if (!http.Request.Path.StartsWithSegments(Prefix) || http.GetEndpoint() is not RouteEndpoint { RoutePattern.RawText: { } pattern })
        {
            return null;
        }

        if (IsCrossSite(http))
        {
            return CrossSite();
        }

        var rule = AccessTable.Find(http.Request.Method, pattern);
        if (rule is { Role: null })
        {
            return null;
        }

        var name = http.User.Identity?.Name;
        if (rule?.Role is not { } role || !Roles.AtLeast(role).Any(http.User.IsInRole))
        {
            return Refusals.Problem(StatusCodes.Status403Forbidden, "forbidden", $"Permission denied for \"{name}\": {(rule is null ? "no role allows this request" : $"the role \"{rule.Role}\" is required")}.");
        }

        var scopes = AreasOf(http);
        return scopes.Count == 0 || scopes.Contains(rule.Scope) ? null
            : Refusals.Problem(StatusCodes.Status403Forbidden, "scope", $"\"{name}\" is limited to {string.Join(", ", scopes)}; the scope \"{rule.Scope}\" is required.");
    }

    private static IResult CrossSite() =>
        Refusals.Problem(StatusCodes.Status403Forbidden, "cross-site", "Cross-site requests cannot use the session cookie. Use an API key.");

    /// <summary>
    /// A change with a session's cookie that the browser says comes from elsewhere. The cookie is SameSite=Strict, so browsers do not send it then; this holds where one does.
    /// A program that sends no such header is not a browser that was tricked. Another port of this host is the same site to browsers: their rules for cookies alone would let its pages in.
    /// </summary>
    private static bool IsCrossSite(HttpContext http)
    {
        var request = http.Request;
        // What a GET answers the browser keeps from the other page. A WebSocket begins with a GET too, and is kept from nobody.
        var reads = HttpMethods.IsGet(request.Method) && !request.Path.StartsWithSegments(Hubs);
        if (reads || http.User.Identity?.AuthenticationType != CookieAuthenticationDefaults.AuthenticationScheme)
        {
            return false;
        }

        var site = request.Headers["Sec-Fetch-Site"].ToString();
        var origin = request.Headers.Origin.ToString();
        return site is "cross-site" or "same-site"
            || (origin.Length > 0 && !(Uri.TryCreate(origin, UriKind.Absolute, out var uri) && string.Equals(uri.Authority, request.Host.Value, StringComparison.OrdinalIgnoreCase)));
    }
}
