namespace ShardConsole.ControlPlane.Api.Security;

/// <summary>Headers of every answer: nothing but this host's own scripts, styles, fonts and images; no framing, no sniffing.</summary>
internal static class SecurityHeaders
{
    /// <summary>One of the two style elements that are allowed: two colours in the mark of the API page, which its package draws.</summary>
    private const string ApiMark = "'sha256-RL3ie0nH+Lzz2YNqQN83mnU0J1ot4QL7b99vMdIX99w='";

    /// <summary>The other one: with it the graphs of the jobs' dashboard notice that their place has another size.</summary>
    private const string JobsGraphs = "'sha256-z7zcnw/4WalZqx+PrNaRnoeLz/G9WXuFqV1WCJ129sg='";

    // MudBlazor sets style attributes, hence 'unsafe-inline' for these; its theme, which it would write as an element, is css/library.css. Browsers that do not know style-src-attr take style-src.
    private const string Policy =
        $"default-src 'self'; script-src 'self'; style-src 'self' {ApiMark} {JobsGraphs}; style-src-attr 'unsafe-inline'; img-src 'self' data:; font-src 'self'; connect-src 'self'; "
        + "object-src 'none'; frame-ancestors 'none'; base-uri 'self'; form-action 'self'";

    /// <summary>Adds the headers.</summary>
    public static void Use(IApplicationBuilder app) => app.Use((context, next) =>
    {
        var headers = context.Response.Headers;
        headers.ContentSecurityPolicy = Policy;
        headers.XContentTypeOptions = "nosniff";
        headers.XFrameOptions = "DENY";
        headers["Referrer-Policy"] = "same-origin";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        headers["Permissions-Policy"] = "camera=(), geolocation=(), microphone=()";
        if (context.Request.Path.StartsWithSegments("/api"))
        {
            // What has an ETag says something else later: it may be kept, and is asked for again.
            headers.CacheControl = "no-store";
        }

        if (context.Request.IsHttps)
        {
            // Browsers heed it for names, not for addresses: a console that is tried on 127.0.0.1 stays reachable over http.
            headers.StrictTransportSecurity = "max-age=15552000";
            headers["Cross-Origin-Opener-Policy"] = "same-origin";
        }

        return next(context);
    });
}
