using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Hosting.Standby;

/// <summary>The responses of an instance that can neither serve nor forward a request.</summary>
internal static class Unavailable
{
    private const string RetrySeconds = "2";

    /// <summary>503: the request was not executed, and may be repeated.</summary>
    public static Task WriteAsync(HttpContext http, string reason)
    {
        http.Response.Headers.RetryAfter = RetrySeconds;
        if (HttpMethods.IsGet(http.Request.Method))
        {
            // A browser reloads the page by itself.
            http.Response.Headers["Refresh"] = RetrySeconds;
        }

        return WriteAsync(http, StatusCodes.Status503ServiceUnavailable, "unavailable", $"{reason} Try again in a few seconds.");
    }

    /// <summary>502: a change reached the active instance, and its response was lost.</summary>
    public static Task WriteUnknownAsync(HttpContext http) => WriteAsync(
        http, StatusCodes.Status502BadGateway, "unknown",
        "The active control plane instance did not respond. The change may or may not have been made: check before you repeat it.");

    private static Task WriteAsync(HttpContext http, int status, string code, string detail)
    {
        var (response, path) = (http.Response, http.Request.Path.Value ?? "");
        (response.StatusCode, response.Headers.CacheControl, response.Headers.XContentTypeOptions) = (status, "no-store", "nosniff");
        if (path.Contains("/api/", StringComparison.OrdinalIgnoreCase) || path.EndsWith(AdminRoutes.LoadIntake, StringComparison.Ordinal))
        {
            var problem = new { type = Refusals.TypeOf(code), title = Refusals.TitleOf(status), status, detail, code };
            return response.WriteAsJsonAsync(problem, System.Text.Json.JsonSerializerOptions.Web, "application/problem+json");
        }

        response.ContentType = "text/plain; charset=utf-8";
        return response.WriteAsync(detail);
    }
}
