using ShardConsole.Shared.Security;

namespace ShardConsole.ControlPlane.Api.Security;

/// <summary>
/// Marks every cookie Secure if the browser uses HTTPS, also behind a proxy that --trusted-proxies does not name. These headers need no
/// trust, because a caller who forges them only restricts their own cookie.
/// </summary>
internal static class SecureCookies
{
    public static void Use(IApplicationBuilder app) => app.UseCookiePolicy(new CookiePolicyOptions
    {
        OnAppendCookie = cookie => cookie.CookieOptions.Secure |= UsesHttps(cookie.Context.Request),
        OnDeleteCookie = cookie => cookie.CookieOptions.Secure |= UsesHttps(cookie.Context.Request),
    });

    private static bool UsesHttps(HttpRequest request)
    {
        bool Has(string header, string text) => request.Headers[header].ToString().Contains(text, StringComparison.OrdinalIgnoreCase);
        if (request.IsHttps || Has("X-Forwarded-Proto", "https") || Has("Forwarded", "proto=https") || Has("Origin", "https://"))
        {
            return true;
        }

        // For a proxy that adds no header: browsers send fetch metadata only over HTTPS, or to their own machine.
        var host = request.Host.Host;
        return request.Headers.ContainsKey("Sec-Fetch-Site")
            && !Loopback.Contains(host) && !host.EndsWith(".localhost", StringComparison.OrdinalIgnoreCase);
    }
}
